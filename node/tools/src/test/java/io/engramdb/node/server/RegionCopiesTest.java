package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers and readers that copy a region, and so get the results of its conflicts. */
@Tag("long")
class RegionCopiesTest {
  private static final String STANDALONE = "cluster-enabled no";
  private static final int DATABASES = 2;
  private static final Pattern ID = Pattern.compile("\\d+-\\d+");

  @TempDir Path root;
  private RegionClusters regions;
  private Cluster one;
  private Cluster two;

  @BeforeEach
  void link() throws Exception {
    regions = new RegionClusters(root);
    one = regions.start(1, 1, STANDALONE, "enable-debug-command yes", "flash-size 64mb");
    two = regions.start(1, 1, STANDALONE);
    regions.link();
    regions.awaitStable();
  }

  @AfterEach
  void stop() throws IOException {
    regions.close();
  }

  private static int port(Cluster cluster) {
    return cluster.nodes.node(0).port;
  }

  private LoneNode node(String name) throws Exception {
    return new LoneNode(
        Files.createDirectory(root.resolve(name)),
        "--enable-debug-command",
        "yes",
        "--cluster-enabled",
        "no");
  }

  private StockRedis redis(String name, String... flags) throws Exception {
    return StockRedis.start(Files.createDirectory(root.resolve(name)), flags);
  }

  private StockRedis replica() throws Exception {
    return redis(
        "replica", "--replicaof", "127.0.0.1 " + port(one), "--repl-diskless-sync-delay", "0");
  }

  private interface Writes {
    void run() throws IOException;
  }

  private void duringPartition(Writes writes) throws Exception {
    one.cut();
    two.cut();
    writes.run();
    one.heal();
    two.heal();
    regions.awaitStable();
  }

  /** Each region takes some of the ids, and the first one consumes its own. */
  private void interleaveEntries(String key, int firstMs, int count) throws IOException {
    Random random = new Random(firstMs);
    List<List<String>> commands = List.of(new ArrayList<>(), new ArrayList<>());
    for (int ms = firstMs; ms < firstMs + count; ms++) {
      commands
          .get(random.nextInt(2))
          .add(String.format(Locale.ROOT, "XADD %s %d-1 f%d %d", key, ms, ms % 3, ms));
    }
    commands.get(0).add("XREADGROUP GROUP g c STREAMS " + key + " >");
    one.direct(0, String.join("; ", commands.get(0)));
    two.direct(0, String.join("; ", commands.get(1)));
  }

  private void awaitCopied(int port) throws Exception {
    String marker = Long.toString(System.nanoTime());
    one.direct(0, "SET marker " + marker);
    try (TextClient copy = new TextClient(port)) {
      until("the copy is current", () -> copy.attempt("GET", "marker"), marker::equals);
    }
  }

  private void assertCopy(int port, String what) throws IOException {
    try (TextClient region = new TextClient(port(one));
        TextClient copy = new TextClient(port)) {
      assertEquals(pending(region), pending(copy), what);
      SameContent.check(region, copy, DATABASES, what, false);
    }
  }

  private static List<String> pending(TextClient client) throws IOException {
    String entries = client.call("XPENDING", "events", "g", "-", "+", "1000");
    return ID.matcher(entries).results().map(MatchResult::group).toList();
  }

  private static String text(Object bulk) {
    return new String((byte[]) bulk, ISO_8859_1);
  }

  private RespClient reader() throws IOException {
    return RespClient.connect(
        new ServerAddress("127.0.0.1", port(one), false, null, null, null), 30_000);
  }

  /** Executes the events after a cursor, and returns their causes and command names. */
  private List<String> replay(String from, StockRedis copy) throws IOException {
    List<String> seen = new ArrayList<>();
    try (RespClient reader = reader()) {
      String cursor = from;
      List<?> events;
      do {
        List<?> page = (List<?>) reader.ask("CHANGES", "READ", cursor);
        cursor = text(page.get(0));
        events = (List<?>) page.get(1);
        for (Object each : events) {
          List<?> event = (List<?>) each;
          String[] command =
              ((List<?>) event.get(13)).stream().map(RegionCopiesTest::text).toArray(String[]::new);
          copy.call("SELECT", event.get(7).toString());
          copy.call(command);
          seen.add(
              text(event.get(9))
                  + " "
                  + command[0]
                  + " "
                  + text(((List<?>) event.get(11)).getFirst()));
        }
      } while (!events.isEmpty());
    }
    return seen;
  }

  private String cursor() throws IOException {
    try (RespClient reader = reader()) {
      return text(reader.ask("CHANGES", "START", "NOW"));
    }
  }

  @Test
  void replicasImportsAndChangeReadersEndWithTheRegionsData() throws Exception {
    String cursor = cursor();
    try (StockRedis replica = replica();
        StockRedis replayed = redis("replayed");
        LoneNode follower = node("follower");
        LoneNode imported = node("imported");
        ImportProcess process =
            ImportProcess.start(
                root, "redis://127.0.0.1:" + port(one), "--to", "127.0.0.1:" + imported.port);
        RandomWriter first = new RandomWriter(port(one), 1, DATABASES).withoutShortLived();
        RandomWriter second = new RandomWriter(port(two), 2, DATABASES).withoutShortLived()) {
      follower.client.ask("REPLICAOF 127.0.0.1 " + port(one));
      for (int port : List.of(replica.port(), follower.port, imported.port)) {
        awaitCopied(port);
      }
      one.direct(
          0, "XGROUP CREATE events g 0 MKSTREAM; XADD events 0-1 f v; PEXPIRE events 9000000");
      regions.awaitStable();
      duringPartition(() -> interleaveEntries("events", 1, 40));
      one.direct(0, "XDEL events 39-1 40-1");
      duringPartition(
          () -> {
            interleaveEntries("events", 41, 400);
            for (int round = 0; round < 10; round++) {
              first.write(100);
              second.write(100);
            }
          });
      assertEquals(":439|", one.direct(0, "XLEN events"));

      for (int port : List.of(replica.port(), follower.port, imported.port)) {
        awaitCopied(port);
      }
      assertTrue(replay(cursor, replayed).contains("replication EVAL events"));
      assertCopy(replica.port(), "Redis as a replica");
      assertCopy(follower.port, "Engram as a replica");
      assertCopy(imported.port, "the import");
      assertCopy(replayed.port(), "the events");
      assertFalse(replica.call("INFO", "errorstats").contains("errorstat_ERR"));
      process.tellToEnd();
    }
  }

  @Test
  void lateEntriesOfSeveralStreamsCostACopyFewCommandsEach() throws Exception {
    String cursor = cursor();
    int entries = 1000;
    try (StockRedis replica = replica();
        StockRedis replayed = redis("replayed")) {
      awaitCopied(replica.port());
      one.direct(0, "XGROUP CREATE events g 0 MKSTREAM");
      // The lower ids have the later stamps, so they are inserted one by one between other effects.
      duringPartition(
          () -> {
            addToTwoStreams(one, 5000, entries);
            addToTwoStreams(two, 1, entries);
          });
      awaitCopied(replica.port());
      assertTrue(replay(cursor, replayed).stream().filter(e -> e.contains("EVAL")).count() < 20);
      for (StockRedis copy : List.of(replica, replayed)) {
        Matcher stats = Pattern.compile("commands_processed:(\\d+)").matcher(copy.call("INFO"));
        assertTrue(stats.find() && Long.parseLong(stats.group(1)) < 50L * entries, stats.group());
        assertCopy(copy.port(), "the copy");
      }
    }
  }

  private static void addToTwoStreams(Cluster region, int firstMs, int count) throws IOException {
    List<String> commands = new ArrayList<>();
    for (int ms = firstMs; ms < firstMs + count; ms++) {
      commands.add("XADD events " + ms + "-1 f v; XADD clicks " + ms + "-1 f v");
      if (ms % 100 == 0) {
        commands.add("XDEL events " + (ms - 2) + "-1");
      }
    }
    region.direct(0, String.join("; ", commands));
  }

  @Test
  void anEntryThatNoScriptCanInsertMakesTheCopyBeginAgain() throws Exception {
    String cursor = cursor();
    try (StockRedis replica = replica();
        StockRedis replayed = redis("replayed")) {
      awaitCopied(replica.port());
      duringPartition(
          () -> {
            one.direct(0, "XADD s 5-1 f v");
            two.direct(0, "XADD s 0-1 f v");
          });
      one.direct(0, "SAVE");
      awaitCopied(replica.port());
      assertEquals(
          "0-1 f v 5-1 f v", replica.call("XRANGE", "s", "-", "+").strip().replaceAll(" +", " "));
      assertTrue(replay(cursor, replayed).contains("reset DEL s"));
    }
  }

  @Test
  void anImportFromOneGroupReachesEveryRegionOfAnother() throws Exception {
    try (RegionClusters others = new RegionClusters(root.resolve("others"))) {
      Cluster sharded = others.start(2, 1);
      others.start(1, 1);
      others.link();
      one.direct(0, "SET n 1; XGROUP CREATE a g 0 MKSTREAM; XGROUP CREATE b g 0 MKSTREAM");
      try (ImportProcess process =
          ImportProcess.start(
              root, "redis://127.0.0.1:" + port(one), "--to", "127.0.0.1:" + port(sharded))) {
        others.await("GET n", "$1|1|");
        duringPartition(
            () -> {
              interleaveEntries("a", 1, 150);
              interleaveEntries("b", 2, 150);
              two.direct(0, "INCR n");
            });
        for (String read : List.of("XRANGE a - +", "XRANGE b - +", "GET n")) {
          others.await(read, one.direct(0, read));
        }
        process.tellToEnd();
      }
    }
  }
}
