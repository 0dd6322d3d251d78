package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.orchestration.hosts.BundleDirectory;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What servers read from the output of {@code engram bundle}. */
@NullMarked
class BundleCommandTest {
  private static final String HOSTS = "db1=a db2=b db3=c ";

  private final Path root;

  BundleCommandTest(@TempDir Path temp) {
    root = temp.resolve("my bundles");
  }

  @Test
  void hostsOfAZoneDivideTheShards() throws Exception {
    succeed(
        HOSTS
            + "[fd00::4]=a --shards 3 --heap 256m --endpoint-port 6300 --snapshot-store"
            + " s3://backups/shop --user shop --password ä\"#\\ --set masterauth=#ä\"\\");
    assertEquals(List.of("shard-1-node-a", "shard-3-node-a"), values("db1", "node-name"));
    assertEquals(List.of("6300", "0"), values("db1", "endpoint-port"));
    assertEquals("ENGRAM_HEAP=512m\n", Files.readString(root.resolve("db1/engram.env")));
    Configuration second = members("fd00::4").getFirst();
    assertEquals(members("db2").get(1).members(), second.members());
    assertEquals(SlotSet.share(1, 3).toString(), second.text("cluster-slots"));
    assertEquals("s3://backups/shop/shard-2", second.text("snapshot-store"));
    assertEquals("#ä\"\\", second.text("masterauth"));
    assertTrue(second.text("user").contains("shop on #" + Sha256.hex("ä\"#\\")));
    assertFalse(second.flag("log-create"));
    for (String secret : List.of("password", "ca.key", "db1/node.key")) {
      assertEquals(
          "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(secret))));
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 1792016384", "0mb, 1792016384", "4gb, 1073741800"})
  void aFlashTierLeavesLessOfTheHeapToData(String flashSize, String maxMemory) throws Exception {
    succeed(HOSTS + "--heap 2g --set flash-size=" + flashSize);
    assertEquals(List.of(maxMemory), values("db1", "maxmemory"));
  }

  @Test
  void laterRunsKeepIdentitiesAndSecrets() throws Exception {
    succeed(HOSTS + "--set maxclients=7 --set lua-time-limit=9");
    Configuration before = members("db3").getFirst();
    String authority = Files.readString(root.resolve("ca.crt"));
    for (int i = 0; i < 2; i++) {
      succeed("--replace db3=db4 --shards 2 --unset busy-reply-threshold");
    }
    for (String name : List.of("cluster-id", "shard-id", "node-name", "user", "maxclients")) {
      assertEquals(before.text(name), values("db4", name).getFirst());
    }
    assertEquals(List.of("0-16383", ""), values("db4", "cluster-slots"));
    assertEquals(List.of("5000", "5000"), values("db4", "busy-reply-threshold"));
    assertEquals(authority, Files.readString(root.resolve("db4/ca.crt")));
    assertFalse(Files.exists(root.resolve("db3")));
  }

  @Test
  void theDataKeyReachesEveryHostAndIsNeverLost(@TempDir Path keys) throws Exception {
    Path key = keys.resolve("key");
    refuse(HOSTS + "--data-key-file " + key, "there is no key file");
    assertFalse(Files.exists(root));
    String first = "a".repeat(64) + "\n";
    Files.writeString(key, first);
    succeed(HOSTS + "--shards 2 --data-key-file " + key);
    succeed("--replace db3=db4");
    Path carried = root.resolve("db4/data.key");
    assertEquals(first, Files.readString(carried));
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(carried)));
    assertEquals(carried.toString(), values("db4", "data-key-file").getLast());

    String second = "b".repeat(64) + "\n";
    Files.writeString(key, second);
    refuse("--data-key-file " + key, "holds none of the keys");
    refuse("--set data-key-file=/etc/key", "excludes");
    Files.writeString(key, second + first);
    succeed("--data-key-file " + key);
    assertEquals(second + first, Files.readString(carried));
    Files.delete(root.resolve("data.key"));
    refuse("", "is missing");
  }

  @Test
  void renewalExtendsAnAuthorityThatWouldExpireFirst() throws IOException {
    succeed(HOSTS);
    String key = Files.readString(root.resolve("ca.key"));
    Instant later = Instant.now().plus(Duration.ofDays(9 * 365));
    new BundleDirectory(root)
        .write(
            new BundleDirectory.Request(List.of(), Map.of(), same -> same, null, null, null),
            later);
    for (String file : List.of("ca.crt", "db1/ca.crt", "db3/node.crt")) {
      assertTrue(
          CertificateAuthority.expiry(Files.readString(root.resolve(file)))
              .isAfter(later.plus(Duration.ofDays(4 * 365))));
    }
    assertEquals(key, Files.readString(root.resolve("ca.key")));
  }

  @Test
  void readsAPlanOfFormat1() throws Exception {
    Files.writeString(
        Files.createDirectory(root).resolve("hosts.json"),
        """
        {"format":1,"id":"cccccccccccccccccccccccccccccccccccccccc","initialShards":1,
         "settings":{"shards":1,"heap":"1g","port":7000,"metricsPort":9100,"adminPort":9400,
           "endpointPort":0,"sentinelPort":0,"user":"default","directives":{}},
         "hosts":[{"address":"db1","zone":"z","shards":[0]},{"address":"db2","zone":"y","shards":[0]},
           {"address":"db3","zone":"x","shards":[0]}]}
        """);
    succeed("");
    assertEquals(List.of("node-c"), values("db3", "node-name"));
    assertEquals(List.of("63530f5a645500d2ecc7b6cdfbbd0313f456bd85"), values("db3", "shard-id"));
  }

  @ParameterizedTest
  @CsvSource({
    "db3=b, 3 to 9 zones",
    "db3, not HOST=ZONE",
    "DB2=c, listed twice",
    "../x=c, not a host",
    "db3:6379=c, not a host",
    "10.0.0.256=c, not a host",
    "db3=c db4=c, no shard",
    "db3=c --shards 2 --endpoint-port 6380, overlap",
    "db3=c --set LOG-CREATE=yes, the bundle sets it",
    "db3=c --set election-timeout-min-ms=900, must be less"
  })
  void aRefusedClusterWritesNothing(String arguments, String error) {
    refuse("db1=a db2=b " + arguments, error);
    assertFalse(Files.exists(root));
  }

  @Test
  void aRefusedChangeKeepsThePlan() throws IOException {
    succeed(HOSTS + "--shards 2");
    String plan = Files.readString(root.resolve("hosts.json"));
    refuse("--shards 1", "cannot fall");
    refuse("--port 7000", "cannot change");
    refuse("db4=d", "zones must stay");
    refuse("--replace db1=db2", "already");
    Files.delete(root.resolve("ca.crt"));
    refuse("--shards 3", "is missing");
    assertEquals(plan, Files.readString(root.resolve("hosts.json")));
  }

  private void succeed(String arguments) {
    CommandRun run = run(arguments);
    assertEquals(0, run.code(), run.err());
  }

  private void refuse(String arguments, String error) {
    CommandRun run = run(arguments);
    assertEquals(ExitCode.USAGE, run.code(), run.err());
    assertTrue(run.err().contains(error), run.err());
  }

  private CommandRun run(String arguments) {
    return CommandRun.of(
        Stream.concat(Stream.of("bundle", "--dir=" + root), Stream.of(arguments.split(" ", -1)))
            .filter(word -> !word.isEmpty())
            .toArray(String[]::new));
  }

  private List<Configuration> members(String host) throws ConfigException {
    return new BundleFiles(root.resolve(host)).load(root);
  }

  private List<String> values(String host, String name) throws ConfigException {
    return members(host).stream().map(member -> member.text(name)).toList();
  }
}
