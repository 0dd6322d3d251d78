package io.engramdb.node.commands;

import static io.engramdb.node.commands.DraftEquivalenceTest.digest;
import static io.engramdb.node.commands.DraftEquivalenceTest.runAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget.Use;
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
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.snapshot.rdb.RdbDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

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
    DraftingShard shard = new DraftingShard(scripts, flash);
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

  private void checkAll(Scale scale) {
    String rule = "TS.CREATE a LABELS l v ; TS.CREATE b ; TS.CREATERULE a b AGGREGATION sum 2 ; ";
    List<String> templates = new ArrayList<>(DraftEquivalenceTest.templates(primary.node.table));
    templates.addAll(
        List.of(
            rule + "MOVE a 1",
            rule + "RENAME b c",
            rule + "DEL b",
            rule + "TS.ALTER a LABELS m w",
            "SET k " + "x".repeat(9000) + " ; SET k " + "y".repeat(9000)));
    for (String template : templates) {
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
        List<List<String>> requests = new ArrayList<>();
        while (requests.size() < 12) {
          String generic = KEY_COMMANDS.get(random.nextInt(KEY_COMMANDS.size()));
          requests.addAll(
              random.nextInt(4) == 0 ? Scale.SMALL.requests(generic) : kind.anyCommands(random));
        }
        primary.node.advanceClock(random.nextInt(3));
        assertDoesNotThrow(() -> undoAndRepeat(requests), "seed " + seed + ", round " + round);
      }
    }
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
