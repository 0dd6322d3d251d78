package io.engramdb.node.server;

import static io.engramdb.node.server.EncryptedFiles.KEY_A;
import static io.engramdb.node.server.EncryptedFiles.KEY_B;
import static io.engramdb.node.server.EncryptedFiles.containing;
import static io.engramdb.node.server.EncryptedFiles.contents;
import static io.engramdb.node.server.EncryptedFiles.idOf;
import static io.engramdb.node.server.EncryptedFiles.storedId;
import static io.engramdb.node.server.EncryptedFiles.writeKeys;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encryption at rest on real nodes, logs and disks. */
@Tag("cluster")
class EncryptionTest {
  private static final String SECRET = "a-stored-secret";

  @TempDir Path root;

  private static void awaitOn(LoneNode node, String key) throws IOException {
    RatisLogCluster.await(
        "key " + idOf(key),
        () -> {
          Map<String, String> info = assertDoesNotThrow(() -> node.info("encryption"));
          return "on".equals(info.get("encryption_state"))
              && idOf(key).equals(info.get("encryption_needed_keys"));
        });
  }

  private static void awaitOn(List<TestNode> members, String key) {
    for (TestNode each : members) {
      each.await("INFO encryption", "encryption_state:on\r\nencryption_active_key:" + idOf(key));
    }
  }

  @Test
  void newNodeWritesNoPlaintext() throws Exception {
    Path data = root.resolve("data");
    String keys = writeKeys(root.resolve("keys"), KEY_A).toString();
    try (LoneNode node =
        new LoneNode(
            data,
            "--data-key-file",
            keys,
            "--snapshot-store",
            "file:" + data + "/store",
            "--enable-debug-command",
            "yes")) {
      node.client.ask("SET first " + SECRET);
      node.finalSnapshot().make();
      node.client.ask("SETRANGE large 600000 " + SECRET);
      node.client.ask("EVAL \"redis.call('set','split',redis.call('get','large'))\" 0");
      node.archive().flush().get();
      assertEquals("+OK", node.client.ask("DEBUG RELOAD").replace("|", "").strip());
      assertTrue(node.client.ask("GETRANGE split 600000 -1").contains(SECRET));
      awaitOn(node, KEY_A);
    }
    assertEquals(List.of(), containing(data, SECRET));
    assertEquals(List.of(), containing(data, "feature-version"));
  }

  @Test
  void storedFormsOpenOnlyWithTheirKeyAndRefusalsChangeNothing() throws Exception {
    Path data = root.resolve("data");
    EncryptedFiles.unpackFixture(data);
    Files.writeString(data.resolve("snapshots/unfinished.tmp"), "");
    String file = root.resolve("keys").toString();
    assertRefused(data, "no data-key-file is given");
    assertRefused(data, "there is no key file", "--data-key-file", file);
    writeKeys(Path.of(file), KEY_A.substring(1));
    assertRefused(data, "is no key file", "--data-key-file", file);
    writeKeys(Path.of(file), KEY_B);
    assertRefused(data, "encrypted with key " + idOf(KEY_A), "--data-key-file", file);
    Files.delete(data.resolve("log/encryption"));
    assertRefused(data, ".rdb is encrypted with key");
    Files.move(data.resolve("snapshots"), root.resolve("away"));
    assertRefused(data, "of the log in", "--data-key-file", file);
    Files.move(root.resolve("away"), data.resolve("snapshots"));

    writeKeys(Path.of(file), KEY_B, KEY_A);
    try (LoneNode node = new LoneNode(data, "--data-key-file", file)) {
      assertTrue(node.client.ask("GET in-snapshot").contains("first-secret"));
      assertTrue(node.client.ask("GET in-log").contains("second-secret"));
    }
  }

  private static void assertRefused(Path data, String cause, String... flags) throws IOException {
    Map<Path, String> before = contents(data);
    Exception e = assertThrows(IOException.class, () -> new LoneNode(data, flags).close());
    assertTrue(String.valueOf(e.getMessage()).contains(cause), e.getMessage());
    assertEquals(before, contents(data));
  }

  @Test
  @Tag("long")
  void idleNodeReplacesItsPlaintextAndSurvivesTheLossOfItsKeyFile() throws Exception {
    Path data = root.resolve("data");
    Path keys = writeKeys(root.resolve("keys"), KEY_A);
    String store = "file:" + data + "/store";
    String[] flags = {
      "--snapshot-store", store, "--snapshot-log-size", "0", "--data-key-file", keys.toString()
    };
    try (LoneNode node = new LoneNode(data, Arrays.copyOf(flags, 4))) {
      node.client.ask("SET k " + SECRET);
      node.finalSnapshot().make();
      node.archive().flush().get();
      node.client.ask("SET unarchived " + SECRET);
    }
    Files.writeString(data.resolve("snapshots/0000000000000000001-1.rdb"), SECRET);
    Files.writeString(
        Files.createDirectories(data.resolve("log/set-aside/damaged-1")).resolve("log_0-1"),
        SECRET);
    try (LoneNode node = new LoneNode(data, flags)) {
      awaitOn(node, KEY_A);
      assertEquals(List.of(), containing(data, SECRET));
      node.client.ask("SET later " + SECRET);

      Files.delete(keys);
      node.await("encryption", info -> "0".equals(info.get("encryption_key_file_ok")));
      node.client.ask("SET meanwhile " + SECRET);
      writeKeys(keys, KEY_B);
      node.await("encryption", info -> idOf(KEY_A).equals(info.get("encryption_missing_keys")));
      awaitOn(node, KEY_B);
    }
    assertEquals(List.of(), containing(data, storedId(KEY_A)));
    try (LoneNode node = new LoneNode(data, flags);
        SnapshotStore backups = SnapshotStore.open(StoreUrl.parse(store).withDataKey(keys))) {
      assertTrue(node.client.ask("DBSIZE").startsWith(":4"));
      assertEquals(1, backups.verify(backups.list("manual/").getFirst()).keys());
    }
  }

  @Test
  @Tag("long")
  void shardSwitchesOnAndRotatesOnlyWhenAllMembersHaveTheKey() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> all = cluster.addShard("0-16383", 4);
      List<TestNode> servers = all.subList(0, 3);
      TestNode snapshotter = all.get(2);
      snapshotter.role = "snapshotter";
      all.get(3).role = "log-voter";
      for (TestNode each : all) {
        each.start();
      }
      write(servers, "plain");
      for (TestNode each : all.subList(0, 2)) {
        restart(each, KEY_A);
      }
      all.get(0).await("INFO encryption", "encryption_waiting_for:n2\r");
      assertTrue(all.get(0).ask("INFO encryption").contains("active_key:none"));
      restart(snapshotter, KEY_A);
      awaitOn(servers, KEY_A);
      write(servers, "first");
      assertEquals(List.of(), containing(root, SECRET));

      // The voter misses the whole rotation, and the snapshotter its beginning.
      all.get(3).stop();
      writeKeys(keysOf(all.get(0)), KEY_B, KEY_A);
      writeKeys(keysOf(all.get(1)), KEY_B, KEY_A);
      all.get(0).await("INFO encryption", "waiting_for:n2\r");
      assertTrue(all.get(0).ask("INFO encryption").contains("active_key:" + idOf(KEY_A)));
      writeKeys(keysOf(snapshotter), KEY_B, KEY_A);
      all.get(0).await("INFO encryption", "needed_keys:" + idOf(KEY_B) + "\r");
      all.get(0).await("INFO encryption", "waiting_for:n3\r");
      all.get(3).start("log-create no");
      awaitOn(servers, KEY_B);
      assertEquals(List.of(), containing(root, storedId(KEY_A)));
      for (TestNode each : servers) {
        restart(each, KEY_B);
      }
      write(servers, "second");
      assertTrue(TestCluster.awaitPrimary(servers).ask("DBSIZE").startsWith(":3"));
    }
  }

  @Test
  @Tag("long")
  void memberWithoutTheKeyStopsAndRecoversWithIt() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> all = cluster.addShard("0-16383", 3);
      for (TestNode each : all) {
        each.start("data-key-file " + writeKeys(keysOf(each), KEY_A));
      }
      write(all, "first");
      TestNode primary = TestCluster.awaitPrimary(all);
      TestNode keyless = cluster.addJoining(primary, "data");
      keyless.start();
      keyless.awaitFailure("no data-key-file is given");
      keyless.stop();
      assertThrows(MissingKeyException.class, keyless::start);

      // The others lose the old key, so they cannot wait for a member that is down.
      TestNode down = all.get((all.indexOf(primary) + 1) % all.size());
      List<TestNode> running = all.stream().filter(each -> each != down).toList();
      down.stop();
      for (TestNode each : running) {
        writeKeys(keysOf(each), KEY_B);
      }
      primary.await("INFO encryption", "active_key:" + idOf(KEY_B));
      write(running, "second");
      restart(down, KEY_A);
      down.awaitFailure("with key " + idOf(KEY_B));
      restart(down, KEY_B, KEY_A);
      RatisLogCluster.await(
          "its recovery",
          () -> {
            down.maintain();
            return down.ask("INFO encryption").contains("needed_keys:" + idOf(KEY_B) + "\r");
          });
      down.await("DBSIZE", ":2");
      assertEquals(List.of(), containing(root, SECRET));
    }
  }

  private Path keysOf(TestNode node) {
    return root.resolve(node.name + ".keys");
  }

  private void restart(TestNode node, String... keys) throws Exception {
    node.stop();
    node.start("log-create no", "data-key-file " + writeKeys(keysOf(node), keys));
  }

  private static void write(List<TestNode> members, String key) {
    RatisLogCluster.await(
        "a write",
        () -> TestCluster.awaitPrimary(members).ask("SET " + key + " " + SECRET).contains("OK"));
  }
}
