package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.PlainExport;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hash field TTLs travel between a real Valkey 9 and Engram. */
@Timeout(120)
@NullMarked
@Tag("cluster")
class ValkeyExchangeTest {
  private static final String EXPIRY_MS = "4102444800123";

  @TempDir Path temp;

  private StockRedis valkey(String... flags) throws Exception {
    String program = System.getenv("VALKEY_SERVER");
    Assumptions.assumeTrue(program != null, "VALKEY_SERVER does not name a Valkey 9");
    return StockRedis.start(program, temp, flags);
  }

  private StockRedis source() throws Exception {
    StockRedis valkey = valkey("--repl-diskless-sync-delay", "0");
    writeHash(valkey, "small", 2);
    writeHash(valkey, "large", 600);
    return valkey;
  }

  private static void writeHash(StockRedis valkey, String key, int fields) throws IOException {
    for (int i = 0; i < fields; i++) {
      valkey.call("HSET", key, "f" + i, "v" + i);
    }
    valkey.call("HPEXPIREAT", key, EXPIRY_MS, "FIELDS", "1", "f1");
  }

  private static void assertSameHashes(StockRedis source, int port, String... keys)
      throws IOException {
    try (TextClient client = new TextClient(port)) {
      for (String key : keys) {
        for (String command :
            List.of(
                "HLEN KEY",
                "HMGET KEY f0 f1 f2 f3 f4",
                "HPEXPIRETIME KEY FIELDS 5 f0 f1 f2 f3 f4")) {
          String[] words = command.replace("KEY", key).split(" ", -1);
          assertEquals(source.call(words), client.call(words), command + " of " + key);
        }
        assertTrue(client.call("HPEXPIRETIME", key, "FIELDS", "1", "f1").contains(EXPIRY_MS));
      }
    }
  }

  private static void assertFollows(StockRedis valkey, LoneNode node) throws IOException {
    node.awaitReply("DBSIZE", ":2|"::equals);
    writeHash(valkey, "later", 5);
    for (String command :
        List.of(
            "HSETEX later XX FXX EX 9000 FIELDS 2 f0 a f2 b",
            "HSETEX later KEEPTTL FIELDS 1 f1 1",
            "HINCRBYFLOAT later f1 1.5",
            "HGETEX later EX 7000 FIELDS 1 f3",
            "HGETEX later PERSIST FIELDS 1 f2",
            "HEXPIRE later 8000 GT FIELDS 1 f3",
            "HEXPIRE later 0 FIELDS 1 f4",
            "HGETDEL large FIELDS 1 f0",
            "SET lock a",
            "SET lock b IFEQ a",
            "DELIFEQ lock b",
            "SET done 1")) {
      valkey.call(command.split(" ", -1));
    }
    node.awaitReply("EXISTS done", ":1|"::equals);
    assertEquals(":0|", node.client.ask("EXISTS lock"));
    assertSameHashes(valkey, node.port, "small", "large", "later");
  }

  @Test
  void byImport() throws Exception {
    try (StockRedis valkey = source();
        LoneNode node = new LoneNode(temp.resolve("node"));
        ImportProcess copy =
            ImportProcess.start(
                temp, "valkey://127.0.0.1:" + valkey.port(), "--to", "127.0.0.1:" + node.port)) {
      copy.awaitLine("following the source");
      assertFollows(valkey, node);
    }
  }

  @Test
  void byReplicaOf() throws Exception {
    try (StockRedis valkey = source();
        LoneNode node = new LoneNode(temp.resolve("node"))) {
      assertEquals("+OK|", node.client.ask("REPLICAOF 127.0.0.1 " + valkey.port()));
      assertFollows(valkey, node);
    }
  }

  @Test
  void byMigrateAndFunctionDump() throws Exception {
    try (StockRedis valkey = source();
        LoneNode node = new LoneNode(temp.resolve("node"));
        TextClient client = new TextClient(node.port)) {
      valkey.call(
          "MIGRATE",
          "127.0.0.1",
          "" + node.port,
          "",
          "0",
          "30000",
          "COPY",
          "KEYS",
          "small",
          "large");
      assertSameHashes(valkey, node.port, "small", "large");
      valkey.call(
          "FUNCTION",
          "LOAD",
          "#!lua name=l\nredis.register_function('f', function() return 7 end)");
      client.call("FUNCTION", "RESTORE", valkey.call("FUNCTION", "DUMP"));
      assertEquals(":7|", node.client.ask("FCALL f 0"));
    }
  }

  @Test
  void byFileAndExportedBack() throws Exception {
    try (StockRedis valkey = source()) {
      for (String command :
          List.of(
              "XADD x 1-1 a b",
              "XGROUP CREATE x g 0",
              "SADD s a",
              "ZADD z 1 a",
              "RPUSH l a",
              "HSET h a b",
              "SAVE")) {
        valkey.call(command.split(" ", -1));
      }
      SeedFile.plant(
          List.of(temp.resolve("dump.rdb")),
          List.of(new SeedFile.Shard("0".repeat(40), SlotSet.ALL, List.of(temp))),
          1,
          DataCapacity.ofMemory(Long.MAX_VALUE),
          ModulePolicy.FAIL,
          ReadWatcher.NONE);
      try (SnapshotStore store =
          SnapshotStore.open(StoreUrl.parse("file:" + temp.resolve("snapshots")))) {
        PlainExport.write(
            store, store.list().getFirst(), RdbVersion.VALKEY_9, temp.resolve("back.rdb"));
      }
      try (StockRedis back = valkey("--dbfilename", "back.rdb")) {
        assertSameHashes(valkey, back.port(), "small", "large");
        assertEquals(valkey.call("DEBUG", "DIGEST"), back.call("DEBUG", "DIGEST"));
      }
    }
  }
}
