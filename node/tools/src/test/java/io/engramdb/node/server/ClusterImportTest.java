package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Three shards of Valkey move into two of Engram, under writes and through faults. */
@Tag("long")
@Timeout(300)
class ClusterImportTest {
  private static final int CUSTOMERS = 1500;
  private static final String ASKS = "stop the writers now";
  private static final String BINARY = "{a}\u0000\u00ff\r\n";

  /** In a slot of the second shard, which no writer uses. */
  private static final String MOVED = "{k}moved";

  @TempDir Path directory;

  private final long seed = Seeds.orRandom();
  private final List<RandomWriter> writers = new ArrayList<>();
  private ValkeyCluster source;
  private TestCluster target;
  private List<TestNode> replicated;
  private TestNode lone;
  private int nextDeleted;

  @BeforeEach
  void start() throws Exception {
    source = new ValkeyCluster(directory);
    target = new TestCluster(directory.resolve("target"));
    replicated = target.addShard("0-8191", 3);
    lone = target.addShard("8192-16383", 1).getFirst();
    target.start("enable-debug-command yes");
    for (int i = 0; i < CUSTOMERS; i++) {
      holder("customer:" + i).call("HSET", "customer:" + i, "name", "Ada", "balance", "" + i);
    }
    StockRedis third = source.primary(2);
    third.call("SET", BINARY, "v", "EX", "100000");
    third.call("EVAL", "for i = 1, 20000 do redis.call('rpush', KEYS[1], i) end", "1", "{a}long");
    third.call("HSET", "{a}fields", "f", "1", "g", "2");
    third.call("HPEXPIREAT", "{a}fields", "4102444800123", "FIELDS", "1", "f");
    third.call("XADD", "{a}jobs", "1-1", "f", "v");
    third.call("XGROUP", "CREATE", "{a}jobs", "g", "0");
    third.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "{a}jobs", ">");
    source.primary(1).call("SET", MOVED, "v");
    for (int shard = 0; shard < ValkeyCluster.TAGS.size(); shard++) {
      writers.add(writer(shard));
    }
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = source;
        var _ = target) {
      stopWriters();
    }
  }

  private RandomWriter writer(int shard) throws IOException {
    RandomWriter writer =
        new RandomWriter(source.primary(shard).port(), seed + shard, 1)
            .withTag(ValkeyCluster.TAGS.get(shard));
    writer.write(1000);
    writer.start();
    return writer;
  }

  private void stopWriters() throws IOException {
    for (RandomWriter writer : writers) {
      writer.close();
    }
  }

  private StockRedis holder(String key) {
    return source.holder(CommandKeys.slotOf(key.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /** Deletions that the import does not see are what a second scan alone would miss. */
  private void deleteCustomers() throws IOException {
    for (int end = nextDeleted + 20; nextDeleted < end; nextDeleted++) {
      holder("customer:" + nextDeleted).call("DEL", "customer:" + nextDeleted);
    }
  }

  private void failOverSource() throws Exception {
    writers.getFirst().close();
    source.failOver();
    deleteCustomers();
    writers.set(0, writer(0));
  }

  private ImportProcess begin(String login, int shard, String... flags) throws IOException {
    String from = "redis://" + login + "127.0.0.1:" + source.primary(shard).port();
    return ImportProcess.start(
        directory,
        Stream.concat(Stream.of(from, "--to", "127.0.0.1:" + lone.port), Stream.of(flags))
            .toArray(String[]::new));
  }

  private TestNode firstPrimary() {
    return TestCluster.awaitPrimary(replicated.stream().filter(TestNode::isRunning).toList());
  }

  private void compareIndependently(boolean scanned) throws IOException {
    try (TextClient a = new TextClient(source.primary(0).port());
        TextClient b = new TextClient(source.primary(1).port());
        TextClient c = new TextClient(source.primary(2).port());
        TextClient first = new TextClient(firstPrimary().port);
        TextClient second = new TextClient(lone.port)) {
      // Valkey does not replicate a consumer that has claimed nothing.
      SameContent.checkClusters(
          List.of(a, b, c), List.of(first, second), scanned, "-Dseed=" + seed);
    }
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), "no '" + part + "' in " + text);
    }
  }

  @Test
  void aScanContinuesThroughFaultsAndEndsEqual() throws Throwable {
    String app = ValkeyCluster.APPLICATION;
    // The writers never rest, so that the import goes on.
    try (ImportProcess work = begin(app, 0, "--cut-over", "--quiet-seconds", "600")) {
      work.awaitLine(ASKS);
      work.awaitLineAfter(
          ASKS,
          () -> {
            source.primary(1).call("CLIENT", "KILL", "TYPE", "pubsub");
            deleteCustomers();
          });
      work.awaitLineAfter(ASKS, this::failOverSource);
      work.awaitLineAfter(ASKS, () -> source.move(MOVED, 1, 2));
      work.awaitLineAfter(ASKS, () -> firstPrimary().stop());
      assertHas(work.out(), "no PSYNC", "was lost", "copying again");
    }
    deleteCustomers();
    try (ImportProcess work = begin(app, 1, "--cut-over")) {
      assertHas(work.failed(), "the target has keys already", "--resume");
    }
    try (ImportProcess work = begin(app, 1, "--cut-over", "--resume", "--quiet-seconds", "2")) {
      work.awaitLine(ASKS);
      stopWriters();
      assertHas(work.done(), "cut over: ", "of 3 shards", "all keys were compared");
    }
    compareIndependently(true);
    try (ImportProcess work = begin(app, 2, "--verify")) {
      assertHas(work.done(), "equal: ");
    }
    verifyFindsPlantedDifferences();
  }

  private void verifyFindsPlantedDifferences() throws Exception {
    try (TextClient ours = new TextClient(lone.port)) {
      ours.call("PEXPIRE", BINARY, "99000000");
      ours.call("LSET", "{a}long", "19000", "x");
      ours.call("HPERSIST", "{a}fields", "FIELDS", "1", "f");
      ours.call("XACK", "{a}jobs", "g", "1-1");
      ours.call("SET", "{a}extra", "v");
      source.primary(0).call("SET", "{b}missing", "v");
      ours.call("FUNCTION", "DELETE", "lib0");
    }
    try (TextClient ours = new TextClient(firstPrimary().port)) {
      ours.attempt("FUNCTION", "DELETE", "lib0");
    }
    try (ImportProcess work = begin(ValkeyCluster.APPLICATION, 0, "--verify")) {
      String outcome = work.outcome();
      assertTrue(outcome.startsWith("1\n"), outcome);
      assertHas(
          outcome,
          "ttl: key \"{a}\\x00\\xff\\x0d\\x0a\"",
          "content: key \"{a}long\"",
          "content: key \"{a}fields\"",
          "content: key \"{a}jobs\"",
          "extra: key \"{a}extra\"",
          "missing: key \"{b}missing\"",
          "missing: library \"lib0\"",
          " 7 differences");
    }
  }

  @Test
  void replicationContinuesThroughFaultsAndEndsEqual() throws Throwable {
    try (ImportProcess work = begin("", 0)) {
      awaitAllShards(work, () -> {});
      try (ImportProcess second = begin("", 1, "--into-existing")) {
        assertHas(second.failed(), "another import");
      }
      failOverSource();
      source.primary(0).call("SET", "{b}after-failover", "v");
      TestNode first = firstPrimary();
      Eventually.holds("a later write", () -> first.ask("EXISTS {b}after-failover").contains(":1"));
      awaitAllShards(work, first::stop);
    }
    deleteCustomers();
    try (ImportProcess work = begin("", 1, "--resume", "--cut-over", "--pause-seconds", "600")) {
      assertHas(work.done(), "cut over: ", "of 3 shards", "later commands");
    }
    stopWriters();
    compareIndependently(false);
  }

  @Test
  void replicationKeepsTheKeysOfAMovedSlotAndOfShardsThatWereNotFlushed() throws Throwable {
    stopWriters();
    try (ImportProcess work = begin("", 0)) {
      awaitAllShards(work, () -> {});
      awaitAllShards(work, () -> source.move(MOVED, 1, 2));
      awaitAllShards(work, () -> source.primary(1).call("FLUSHALL"));
      work.tellToEnd();
      assertHas(work.done(), "has run FLUSHALL", "stopped: ");
    }
    compareIndependently(false);
  }

  private void awaitAllShards(ImportProcess work, Executable action) throws Throwable {
    int before = work.out().length();
    action.execute();
    for (int shard = 0; shard < ValkeyCluster.TAGS.size(); shard++) {
      work.awaitLine(source.primary(shard).port() + ": the snapshot is in the target", before);
    }
  }
}
