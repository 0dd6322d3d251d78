package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.ClusterSeed;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What a new cluster begins with when it is given files of other servers. */
class ClusterSeedTest {
  private static final String LIBRARY = "#!lua name=mylib\nredis.register_function('f',%s)";

  @TempDir Path temp;
  private final StringWriter said = new StringWriter();

  private interface Content {
    void to(RdbWriter writer) throws IOException;
  }

  private Path file(String name, Content content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
    writer.header(writer.version());
    content.to(writer);
    writer.end();
    return Files.write(temp.resolve(name), out.toByteArray());
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static void string(RdbWriter to, int database, String key) throws IOException {
    to.string(new RdbKey(database, ascii(key), RdbKey.NO_EXPIRY), ascii("value"));
  }

  private static void library(RdbWriter to, String code) throws IOException {
    to.function(ascii(LIBRARY.formatted(code)));
  }

  private ClusterSeed seed(ModulePolicy modules, String... flags) {
    DownCommand command = new DownCommand();
    new CommandLine(command).setOut(new PrintWriter(said, true));
    UpOptions options = new CommandLineOptions(flags).options;
    ClusterDirectory files = new ClusterDirectory(temp.resolve("cluster"));
    return new ClusterSeed(
        files, ClusterPlan.create(options.forNewCluster()), modules, command.output);
  }

  /** The options of {@code engram up} as it would get them. */
  private static final class CommandLineOptions {
    final UpOptions options;

    CommandLineOptions(String... flags) {
      UpCommand up = new UpCommand();
      new CommandLine(up).parseArgs(flags);
      options = up.options;
    }
  }

  @Test
  void eachShardGetsTheKeysOfItsSlots() throws IOException, CliException {
    Path rdb =
        file(
            "keys.rdb",
            to -> {
              for (int i = 0; i < 100; i++) {
                string(to, 0, "key" + i);
              }
            });
    seed(ModulePolicy.FAIL, "--shards", "2", "--replicas", "0").plant(List.of(rdb));
    // key0 to key99: counted by their slots, below 8192 and above.
    assertTrue(said.toString().contains("for shard-1: 50 keys"), said.toString());
    assertTrue(said.toString().contains("for shard-2: 50 keys"), said.toString());
    assertTrue(Files.exists(temp.resolve("cluster/shard-2-node-a/snapshots")));
  }

  @Test
  void eachFurtherDatabaseGoesWholeToTheShardOfItsSlot() throws IOException {
    Path rdb =
        file(
            "databases.rdb",
            to -> {
              for (int i = 0; i < 30; i++) {
                string(to, i < 10 ? 1 : 2, "key" + i);
              }
            });
    seed(ModulePolicy.FAIL, "--shards", "2", "--replicas", "0").plant(List.of(rdb));
    assertTrue(said.toString().contains("shard-1: 20 keys, for shard-2: 10 keys"), said::toString);
  }

  private String refused(ClusterSeed seed, Path... files) {
    String message =
        assertThrows(AdminException.class, () -> seed.plant(List.of(files))).getMessage();
    assertEquals(1, message.lines().count(), message);
    assertFalse(Files.exists(temp.resolve("cluster/node-a")), "something is left");
    return message;
  }

  /** Of a backup with a file for each shard the slots are apart, the functions the same. */
  @Test
  void theFilesOfAllShardsBecomeOne() throws Exception {
    Path one =
        file(
            "one.rdb",
            to -> {
              library(to, "1");
              string(to, 0, "{a}1");
              string(to, 0, "{a}2");
            });
    Path two =
        file(
            "two.rdb",
            to -> {
              library(to, "1");
              string(to, 0, "{b}1");
            });
    // The same slot, and other keys.
    Path three = file("three.rdb", to -> string(to, 0, "{b}2"));
    seed(ModulePolicy.FAIL).plant(List.of(one, two, three));
    assertTrue(said.toString().contains("4 keys, 1 function libraries"), said::toString);
    for (String node : List.of("node-a", "node-b", "node-c")) {
      String store = "file:" + temp.resolve("cluster").resolve(node).resolve("snapshots");
      CommandRun verify = CommandRun.of("snapshot", "verify", store);
      assertTrue(verify.out().contains("ok, 4 keys"), verify::toString);
    }
  }

  @Test
  void whatTwoFilesHoldDifferentlyIsRefused() throws Exception {
    Path one =
        file(
            "one.rdb",
            to -> {
              library(to, "1");
              string(to, 0, "same");
            });
    Path two = file("two.rdb", to -> string(to, 0, "same"));
    String message = refused(seed(ModulePolicy.FAIL), one, two);
    assertTrue(message.contains("two.rdb: ") && message.contains("was there before"), message);
    assertTrue(message.contains("same"), message);
    Path three = file("three.rdb", to -> library(to, "2"));
    message = refused(seed(ModulePolicy.FAIL), one, three);
    assertTrue(message.contains("mylib") && message.contains("different code"), message);
  }

  @Test
  void keysOfManyDatabasesNeedAsMany() throws Exception {
    Path file =
        file(
            "many.rdb",
            to -> {
              string(to, 0, "a");
              string(to, 40, "b");
            });
    assertTrue(
        refused(seed(ModulePolicy.FAIL), file).contains("--cluster-enabled no --databases 41"));
    String message = refused(seed(ModulePolicy.FAIL, "--cluster-enabled", "no"), file);
    assertTrue(message.contains("would have 16") && message.contains("--databases 41"), message);
    seed(ModulePolicy.FAIL, "--cluster-enabled", "no", "--databases", "41").plant(List.of(file));
    assertTrue(said.toString().contains("2 keys"), said::toString);
  }

  @Test
  void keysOfModulesAreLeftOutOnlyOnRequest() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(ascii("REDIS0011"));
    out.writeBytes(new byte[] {(byte) 0xFE, 0});
    for (String key : List.of("m1", "m2")) {
      // A value of module "AAAAAAAAB": its id in 64 bits, one number, the end.
      out.writeBytes(new byte[] {7, 2});
      out.writeBytes(ascii(key));
      out.writeBytes(new byte[] {(byte) 0x81, 0, 0, 0, 0, 0, 0, 4, 1, 2, 5, 0});
    }
    out.writeBytes(new byte[] {0, 1, 'k', 1, 'v', (byte) 0xFF, 0, 0, 0, 0, 0, 0, 0, 0});
    Path file = Files.write(temp.resolve("modules.rdb"), out.toByteArray());
    String message = refused(seed(ModulePolicy.FAIL), file);
    assertTrue(message.contains("AAAAAAAAB") && message.contains("--skip-modules"), message);
    seed(ModulePolicy.SKIP).plant(List.of(file));
    assertTrue(
        said.toString()
            .contains("1 keys; left out because only modules understand them: 2 keys of AAAAAAAAB"),
        said::toString);
  }
}
