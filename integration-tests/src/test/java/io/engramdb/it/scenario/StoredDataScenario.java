package io.engramdb.it.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the data that a released build stored; {@code stored-data/write-fixture} wrote it. */
@Tag("cluster")
class StoredDataScenario {
  private static final String FIXTURE =
      "integration-tests/src/test/resources/stored-data/023cf1c.tar.gz";
  private static final int FIXTURE_PORT = 9730;
  private static final ClusterOptions OPTIONS = ClusterOptions.plain().withReplicas(1);

  /** Everything was written twice: before the snapshots, and after them into the log only. */
  private static final List<String> PREFIXES = List.of("snapshot", "log");

  private static final String EXPECTED =
      """
      GET @:counter = 42
      PTTL @:counter = -1
      GET @:expiring = value
      PEXPIRETIME @:expiring = 7258118400000
      GETRANGE @:large 70000 -1 = end
      EXISTS @:deleted = 0
      BITPOS @:bitmap 1 = 100
      PFCOUNT @:hll = 3
      GEOSEARCH @:geo FROMLONLAT 13.4 52.5 BYRADIUS 1 m = berlin
      LRANGE @:list 0 -1 = a 2 c
      SORT_RO @:intset = 1 2 3
      SORT_RO @:set ALPHA = a b
      ZRANGE @:zset 0 -1 WITHSCORES = a -inf b 1.5
      HGETALL @:hash = a 1 b two
      HMGET @:fields a b = 1 2
      HPEXPIRETIME @:fields FIELDS 2 a b = 7258118400000 -1
      XRANGE @:stream - + = 1-1 a 1 2-1 b 2
      XPENDING @:stream group = 1 1-1 1-1 consumer 1
      XREADGROUP GROUP group other STREAMS @:stream > = @:stream 2-1 b 2
      GET @:transaction = ab
      FCALL @ 0 = @
      """;

  @TempDir Path root;

  @BeforeEach
  void unpack() {
    String archive = Settings.root().resolve(FIXTURE).toString();
    Command.run(Cluster.CLI_LIMIT, "tar", "-xzf", archive, "-C", root.toString()).orFail();
  }

  @Test
  void shardedDirectoryOpens() throws Exception {
    assertDirectoryOpens("sharded");
  }

  @Test
  @Tag("long")
  void standaloneDirectoryOpens() throws Exception {
    assertDirectoryOpens("standalone");
  }

  private void assertDirectoryOpens(String mode) throws Exception {
    Path directory = root.resolve(mode).resolve("cluster");
    Path settings = directory.resolve("cluster.json");
    Files.writeString(settings, Files.readString(settings).replace("@ROOT@", root.toString()));
    try (Cluster cluster = Cluster.reopen(directory, FIXTURE_PORT, OPTIONS)) {
      cluster.awaitHealthy();
      for (String prefix : PREFIXES) {
        try (RespClient client = cluster.connectPrimary()) {
          assertValues(client, prefix);
          if (mode.equals("standalone")) {
            assertOtherDatabase(client, prefix);
          }
          assertScriptAndUser(client, prefix);
        }
      }
      // A node that rejects its snapshot would recover the same values from the log.
      for (String node : List.of("node-a", "node-b")) {
        String log = Files.readString(directory.resolve(node).resolve("engram.log"));
        assertTrue(log.contains(" is loaded: "), log);
      }
    }
  }

  @Test
  void encryptedSnapshotAndArchiveRestore() throws IOException {
    String store = "file:%1$s/store?key-file=%1$s/test-key".formatted(root.resolve("standalone"));
    ClusterOptions options =
        OPTIONS.withoutClusterMode().with("--restore", store, "--to-time", "newest");
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connectPrimary()) {
      for (String prefix : PREFIXES) {
        assertValues(client, prefix);
        assertOtherDatabase(client, prefix);
      }
    }
  }

  private static void assertValues(RespClient client, String prefix) throws IOException {
    for (String line : EXPECTED.replace("@", prefix).lines().toList()) {
      String[] sides = line.split(" = ", 2);
      assertEquals(sides[1], call(client, sides[0]), sides[0]);
    }
    assertEquals(19, client.call("KEYS", prefix + ":*").items().size());
    assertEquals("a\0b\r\n", call(client, "GET " + prefix + ":string"));
    assertEquals(series(3000, i -> "e" + i), call(client, "LRANGE " + prefix + ":large-list 0 -1"));
    assertEquals(
        Set.of(series(600, i -> "e" + i).split(" ", -1)),
        Set.copyOf(client.call("SMEMBERS", prefix + ":large-set").texts()));
    assertEquals(
        series(600, i -> (2 * i) + " " + (2 * i - 1)),
        call(client, "ZRANGE " + prefix + ":large-zset 0 -1 WITHSCORES"));
    assertEquals(
        series(600, i -> "" + (2 * i)),
        call(client, "HMGET " + prefix + ":large-hash " + series(600, i -> "" + (2 * i - 1))));
  }

  private static void assertOtherDatabase(RespClient client, String prefix) throws IOException {
    client.call("SELECT", "3").orFail();
    assertEquals("three", call(client, "GET " + prefix + ":database"));
    client.call("SELECT", "0").orFail();
  }

  private static void assertScriptAndUser(RespClient client, String prefix) throws Exception {
    byte[] script = ("return '" + prefix + "'").getBytes(UTF_8);
    String sha = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(script));
    assertEquals(prefix, call(client, "EVALSHA " + sha + " 0"));
    assertTrue(call(client, "AUTH " + prefix + " wrong").startsWith("WRONGPASS"));
    assertEquals("OK", call(client, "AUTH " + prefix + " secret"));
    assertEquals("42", call(client, "GET " + prefix + ":counter"));
    assertTrue(call(client, "GET other").startsWith("NOPERM"));
    assertTrue(call(client, "DEL " + prefix + ":counter").startsWith("NOPERM"));
  }

  private static String series(int count, IntFunction<String> element) {
    return IntStream.rangeClosed(1, count).mapToObj(element).collect(joining(" "));
  }

  private static String call(RespClient client, String command) throws IOException {
    return flatten(client.call(command.split(" ", -1)));
  }

  private static String flatten(Reply reply) {
    return reply instanceof Reply.Many
        ? reply.items().stream().map(StoredDataScenario::flatten).collect(joining(" "))
        : reply.text();
  }
}
