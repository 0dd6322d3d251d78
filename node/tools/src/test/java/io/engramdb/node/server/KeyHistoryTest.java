package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.history.ClusterArchive;
import io.engramdb.node.history.KeyHistory;
import io.engramdb.node.history.PastValue;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.restore.ShardArchives;
import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The past of keys, from the archive of a real node without cluster mode. */
@NullMarked
@Timeout(120)
@SharedFixture
@Tag("cluster")
class KeyHistoryTest {
  @TempDir static Path directory;

  private static final Map<String, Long> TIMES = new HashMap<>();
  private static StoreUrl url;
  private static LoneNode node;

  @BeforeAll
  static void write() throws Exception {
    url = StoreUrl.parse("file:" + directory.resolve("store"));
    node =
        new LoneNode(
            directory.resolve("node"), "--snapshot-store", "" + url, "--cluster-enabled", "no");
    run("SET k one", "SET other x", "SADD left a b", "SADD right c", "RPUSH queue j1 j2");
    run("SET source copied", "SET noise 1");
    mark("first");
    publishSnapshot();
    run("APPEND k two", "MSET other y k three", "COPY k backup", "SET mention k");
    mark("mset");
    run("SUNIONSTORE tmp left right", "RENAME tmp k", "LMOVE queue work LEFT LEFT", "DEL noise x");
    mark("renamed");
    run("COPY source k DB 1", "MOVE k 2", "SWAPDB 0 1");
    mark("swapped");
    run("SELECT 3", "FLUSHDB", "SELECT 0", "HSET h stays 1 goes 2", "HPEXPIRE h 500 FIELDS 1 goes");
    run("PEXPIRE k 500");
    mark("expiring");
    node.awaitReply("EXISTS k", ":0|"::equals);
    mark("expired");
    run("FLUSHALL");
    mark("flushed");
    run("ENGRAM ARCHIVE");
  }

  @AfterAll
  static void close() throws IOException {
    node.close();
  }

  private static void run(String... commands) throws IOException {
    for (String command : commands) {
      String reply = node.client.ask(command);
      assertFalse(reply.startsWith("-"), command + ": " + reply);
    }
  }

  /** Records a millisecond that has no write. */
  private static void mark(String name) throws IOException {
    long timeMs = System.currentTimeMillis() + 2;
    node.awaitReply("PING", _ -> System.currentTimeMillis() > timeMs + 2);
    TIMES.put(name, timeMs);
  }

  private static void publishSnapshot() throws IOException {
    run("SAVE");
    Path own = directory.resolve("node/snapshots");
    try (SnapshotStore to = SnapshotStore.open(url);
        SnapshotStore from = SnapshotStore.open(StoreUrl.parse("file:" + own))) {
      StoredSnapshot newest = from.list().getFirst();
      to.publish(SnapshotSeries.MANUAL, newest.manifest(), own.resolve(newest.path() + ".rdb"));
    }
  }

  private static List<String> history(
      int database, String key, @Nullable Long fromMs, @Nullable Long toMs) throws IOException {
    List<String> lines = new ArrayList<>();
    try (ShardArchives archives = ShardArchives.open(url, _ -> {})) {
      ClusterArchive archive = new ClusterArchive(archives, List.of());
      KeyHistory.read(
          archive,
          archive.period(fromMs, toMs),
          database,
          key.getBytes(UTF_8),
          change ->
              lines.add(
                  new String(change.command().getFirst(), UTF_8).toLowerCase(Locale.ROOT)
                      + (change.cause().equals("client") ? "" : "/" + change.cause())));
    }
    return lines;
  }

  /** Restores the past value on the node, and returns the reply to a command on it. */
  private static String then(String time, int database, String key, String command)
      throws IOException {
    try (ShardArchives archives = ShardArchives.open(url, _ -> {});
        RespClient client =
            RespClient.connect(
                new ServerAddress("127.0.0.1", node.port, false, null, null, null), 10_000)) {
      ClusterArchive archive = new ClusterArchive(archives, List.of());
      PastValue value =
          PastValue.read(archive, archive.moment(TIMES.get(time)), database, key.getBytes(UTF_8));
      if (value == null) {
        return "none";
      }
      client.call("DEL", "back");
      byte[] payload = value.dump(System.currentTimeMillis());
      client.send(bytes("RESTORE"), bytes("back"), bytes("0"), payload);
      client.flush();
      assertEquals("OK", client.receive());
      return node.client.ask(command);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void listsEveryWriteOfTheKeyAndNoRead() throws IOException {
    assertEquals(
        List.of("set", "append", "mset", "rename", "move", "swapdb", "pexpireat", "del/expiry"),
        history(0, "k", null, TIMES.get("expired")));
    assertEquals(List.of("copy", "swapdb", "flushall"), history(1, "k", null, null));
    assertEquals(List.of("move", "flushall"), history(2, "k", null, null));
    assertEquals(List.of("flushdb", "flushall"), history(3, "k", null, null));
    assertEquals(List.of("sadd"), history(0, "left", null, TIMES.get("renamed")));
    assertEquals(List.of("sunionstore", "rename"), history(0, "tmp", null, TIMES.get("renamed")));
  }

  @Test
  void limitsTheHistoryToAPeriod() throws IOException {
    assertEquals(List.of("rename"), history(0, "k", TIMES.get("mset"), TIMES.get("renamed")));
  }

  @Test
  void rebuildsValuesThatCameFromOtherSlotsAndDatabases() throws IOException {
    assertEquals("$3|one|", then("first", 0, "k", "GET back"));
    assertEquals("$5|three|", then("mset", 0, "backup", "GET back"));
    assertEquals(":3|", then("renamed", 0, "k", "SCARD back"));
    assertEquals("$2|j1|", then("renamed", 0, "work", "LINDEX back 0"));
    assertEquals("$6|copied|", then("swapped", 0, "k", "GET back"));
    assertEquals(":3|", then("swapped", 2, "k", "SCARD back"));
    assertEquals("none", then("flushed", 2, "k", ""));
    assertEquals("none", then("first", 9, "k", ""));
  }

  @Test
  void showsExpiryAsOfTheTime() throws IOException {
    assertEquals("$6|copied|", then("expiring", 0, "k", "GET back"));
    assertEquals(":2|", then("expiring", 0, "h", "HLEN back"));
    assertEquals("none", then("expired", 0, "k", ""));
    assertEquals(":1|", then("expired", 0, "h", "HLEN back"));
  }

  @Test
  void refusesTimesThatAreNotArchived() {
    long later = System.currentTimeMillis() + 3_600_000;
    for (Long[] period : new Long[][] {{null, later}, {later, null}}) {
      IOException refusal =
          assertThrows(ArchiveException.class, () -> history(0, "k", period[0], period[1]));
      assertTrue(refusal.getMessage().contains("does not cover"), refusal.getMessage());
    }
  }
}
