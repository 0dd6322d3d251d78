package io.engramdb.node.commands;

import static io.engramdb.node.commands.DraftEquivalenceTest.digest;
import static io.engramdb.node.commands.DraftEquivalenceTest.runAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.DraftingShard.Draft;
import io.engramdb.node.commands.MemorySample.Scale;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.KeyspaceStats;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.feature.Features;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.shard.NodeServices;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.snapshot.rdb.RdbDigest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs transactions whose final script meets a draft's lock, so that they are undone and later
 * repeated. A replica applies the log. It is in this module because that has all features.
 */
@NullMarked
class ScriptUndoTest {
  private static final String MEET_LOCK = " redis.call('del', 'locked')";

  private static final List<String> KEY_COMMANDS =
      List.of(
          "PEXPIRE j 2",
          "HPEXPIRE k 2 FIELDS 1 f7",
          "MOVE k 1 ; SELECT 1 ; MOVE k 0 ; SELECT 0",
          "COPY k k DB 1 ; SELECT 1 ; FLUSHDB ; COPY j j DB 0 ; SELECT 0",
          "COPY k j DB 1",
          "DEL j");

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final Keyspaces replica = Features.installed().attach(new Keyspaces(16, null));
  private DraftingShard primary = newPrimary(false);

  private DraftingShard newPrimary(boolean flash) {
    return withReplica(new DraftingShard(scripts, flash));
  }

  private DraftingShard withReplica(DraftingShard shard) {
    replica.reset();
    replica.features().set(FeatureVersion.LATEST);
    shard.node.replica = new ReplayExecutor(shard.node.table, replica);
    return shard;
  }

  @Test
  void everyWriteToSmallValuesIsUndone() {
    checkAll(Scale.SMALL);
  }

  @ParameterizedTest(name = "large: {0}, on flash: {1}")
  @CsvSource({"true, false", "false, true", "true, true"})
  @Tag("long")
  void everyWriteToOtherValuesIsUndone(boolean large, boolean flash) {
    primary = newPrimary(flash);
    checkAll(large ? Scale.HUNDREDS : Scale.SMALL);
  }

  static List<String> templates(CommandTable table) {
    String rule = "TS.CREATE a LABELS l v ; TS.CREATE b ; TS.CREATERULE a b AGGREGATION sum 2 ; ";
    List<String> templates = new ArrayList<>(DraftEquivalenceTest.templates(table));
    templates.addAll(
        List.of(
            rule + "MOVE a 1",
            rule + "RENAME b c",
            rule + "DEL b",
            rule + "TS.ALTER a LABELS m w",
            "SET k " + "x".repeat(9000) + " ; SET k " + "y".repeat(9000)));
    return templates;
  }

  private void checkAll(Scale scale) {
    for (String template : templates(primary.node.table)) {
      primary.node.call("FLUSHALL");
      List<List<String>> requests =
          DraftEquivalenceTest.withFixtures(primary, scale.requests(template), scale);
      String reply = runAll(requests.subList(0, requests.size() - 1), primary::runInPlace);
      List<String> last = DraftEquivalenceTest.withPrevious(requests.getLast(), reply);
      assertDoesNotThrow(() -> undoAndRepeat(List.of(last, last)), template);
    }
  }

  @ParameterizedTest
  @EnumSource
  void randomBatchesLeaveThePrimaryEqualToItsLog(LargeValue kind) {
    for (int seed = 0; seed < Integer.getInteger("seeds", 2); seed++) {
      RandomGenerator random = new SplittableRandom((long) kind.name().hashCode() + seed);
      primary = newPrimary(seed % 2 == 1);
      kind.create(primary.node, random.nextInt(4) == 0 ? 10 : 400);
      for (int round = 0; round < 5; round++) {
        List<List<String>> requests = randomBatch(kind, random);
        primary.node.advanceClock(random.nextInt(3));
        assertDoesNotThrow(() -> undoAndRepeat(requests), "seed " + seed + ", round " + round);
      }
    }
  }

  static List<List<String>> randomBatch(LargeValue kind, RandomGenerator random) {
    List<List<String>> requests = new ArrayList<>();
    while (requests.size() < 12) {
      String generic = KEY_COMMANDS.get(random.nextInt(KEY_COMMANDS.size()));
      requests.addAll(
          random.nextInt(4) == 0 ? Scale.SMALL.requests(generic) : kind.anyCommands(random));
    }
    return requests;
  }

  /** The shortage is noticed at a random record of a loan, so in the middle of a change. */
  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aBatchWhoseLogDoesNotFitIsUndoneFromDisk(LargeValue kind, @TempDir Path directory) {
    AtomicInteger spools = lackMemoryForLogs(directory, Long.MAX_VALUE);
    RandomGenerator random = new SplittableRandom(kind.name().hashCode());
    kind.create(primary.node, 400);
    for (int round = 1; round <= Integer.getInteger("seeds", 3); round++) {
      String longName = "n".repeat((256 << 10) - 400 - random.nextInt(1500));
      List<List<String>> requests = new ArrayList<>();
      requests.add(List.of("SET", longName, "v"));
      requests.add(List.of("DEL", ballast()));
      requests.addAll(randomBatch(kind, random));
      requests.add(List.of("SETRANGE", "pad" + round, "300000", "x"));
      undoAndRepeat(requests);
      assertEquals(2 * round, spools.get(), "the undone run and the one that stands");
      primary.node.call("DEL", longName);
    }
  }

  @Test
  void aFlushWhoseLogDoesNotFitIsUndoneFromDisk(@TempDir Path directory) {
    AtomicInteger spools = lackMemoryForLogs(directory, Long.MAX_VALUE);
    String fill = "redis.call('select', 1) for i = 1, 10000 do redis.call('set', i, i) end";
    primary.node.call("EVAL", fill, "0");
    undoAndRepeat(Scale.SMALL.requests("SELECT 1 ; FLUSHDB ; SELECT 0"));
    assertEquals(2, spools.get(), "the undone run and the one that stands");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 100_000})
  void aScriptWhoseLogFitsNowhereStillRuns(long diskBytes, @TempDir Path directory) {
    AtomicInteger spools = lackMemoryForLogs(directory, diskBytes);
    String script = "redis.call('del', ARGV[1]) return redis.call('setrange', 'new', 300000, 'x')";
    List<String> request = List.of("EVAL", script, "0", ballast());
    lock();
    assertEquals(":300001\r\n", primary.node.call(request));
    assertEquals(1, spools.get());
    assertEquals(digest(replica), digest(primary.node.keyspaces));
  }

  /** Makes memory short whenever a log is charged to the budget. Returns the count of spools. */
  private AtomicInteger lackMemoryForLogs(Path directory, long diskBytes) {
    AtomicInteger spools = new AtomicInteger();
    SpoolSpace space =
        new SpoolSpace(
            directory,
            () -> {
              spools.incrementAndGet();
              return diskBytes;
            });
    NodeServices services = new NodeServices(null, null, null, space, () -> 0, () -> false);
    primary = withReplica(new DraftingShard(scripts, false, false, 32 << 20, services));
    MeteredShard node = primary.node;
    node.budget.track(
        Use.CLIENTS,
        () ->
            node.budget.usedBytes(Use.TEMPORARY) > node.shard.memory().reservedBytes()
                ? node.budget.capacityBytes()
                : 0);
    return spools;
  }

  /** Creates a key whose value is more than a log may hold for free. */
  private String ballast() {
    primary.node.call("SETRANGE", "ballast", "" + primary.node.budget.overdraftBytes(), "x");
    return "ballast";
  }

  @Test
  void anExpiryInTheBatchIsUndoneAndCountedOnce() {
    primary.node.call("SET", "k", "v", "PX", "50");
    primary.node.call("HSET", "h", "f", "v", "g", "v");
    primary.node.call("HPEXPIRE", "h", "50", "FIELDS", "1", "f");
    primary.node.advanceClock(60);
    undoAndRepeat(Scale.SMALL.requests("GET k ; HLEN h"));
    KeyspaceStats stats = primary.node.keyspaces.stats();
    assertEquals(List.of(1L, 1L), List.of(stats.expiredKeys, stats.expiredFields));
  }

  @Test
  void anUndoneKeyWaitsForNoRecord() {
    lock();
    assertTrue(
        primary.node.isHeldBack(List.of("EVAL", "redis.call('incr', 'k')" + MEET_LOCK, "0")));
    assertEquals(
        0, StepRunner.live(primary.node.shard).newestChangeOf(new DatabaseKey(0, Bytes.utf8("k"))));
  }

  @Test
  void aLogThatDoesNotFitMakesNoScriptFail() {
    MeteredShard node = primary.node;
    node.replica = null;
    node.call("SETRANGE", "old", "60000000", "x");
    lock();
    String script = "redis.call('del', 'old') return redis.call('setrange', 'new', 80000000, 'x')";
    assertEquals(":80000001\r\n", node.measure(List.of("EVAL", script, "0"), 1 << 20).reply());
  }

  @Test
  void evictionsInTheBatchAreUndone() {
    MeteredShard node = primary.node;
    for (int i = 0; i < 100; i++) {
      node.call("SET", "old" + i, "x".repeat(100_000), "EX", "999");
    }
    node.evict(node.budget.dataLimitBytes(), EvictionPolicy.VOLATILE_RANDOM);
    node.budget.charge(
        Use.DATA,
        node.budget.currentDataCeilingBytes(0) - node.budget.usedBytes(Use.DATA) - 2_000_000);
    undoAndRepeat(
        List.of(List.of("EVAL", "for i = 1, 40 do redis.call('set', i, ('x'):rep(1e5)) end", "0")));
    long evicted = node.keyspaces.stats().evictedKeys;
    assertTrue(evicted > 0);
    assertEquals(140, evicted + node.keyspaces.keyCount());
  }

  private Draft lock() {
    Draft draft = primary.newDraft();
    draft.run(List.of("SET", "locked", "1"));
    return draft;
  }

  private void undoAndRepeat(List<List<String>> requests) {
    MeteredShard node = primary.node;
    Draft draft = lock();
    node.call("MULTI");
    requests.forEach(node::call);
    node.call("EVAL", MEET_LOCK, "0");
    String before = digest(node.keyspaces);
    long logged = node.logged.getValue();
    RdbDigest shown = new RdbDigest();
    SnapshotWalk walk =
        SnapshotWalk.begin(
            node.keyspaces,
            (database, entry, ms) -> DraftEquivalenceTest.add(shown, database, entry, ms));

    assertTrue(node.isHeldBack(List.of("EXEC")), "the transaction waits");
    assertEquals(before, digest(node.keyspaces), "the data after the undo");
    assertTrue(node.shard.isDrained() && logged == node.logged.getValue(), "nothing is logged");
    KeyspaceValidator.validate(node.keyspaces);

    draft.commit();
    assertEquals(":0\r\n", node.call("EXISTS", "locked"), "the transaction has run");
    assertEquals(digest(replica), digest(node.keyspaces), "the replica");
    KeyspaceValidator.validate(node.keyspaces);

    assertTrue(walk.step(1_000_000));
    assertEquals(before, shown.value(), "the snapshot");
  }
}
