package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.feature.Features;
import io.engramdb.node.script.ScriptHost;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** When the raised limit applies, and that data which a node takes over are not evicted. */
@NullMarked
class DataLimitTest {
  private static final long MB = 1 << 20;
  private static final long STANDARD = 128 * MB;
  private static final long RAISED = 154 * MB;
  private static final String VALUE = "x".repeat(1000);

  private final TestShard shard = new TestShard(new MemoryBudget(256 * MB));
  private final Keyspaces keyspaces = shard.keyspaces();

  private String run(String... words) {
    return shard.execute(Args.of(words)).toString();
  }

  private void load(long records) {
    shard.shard().limitMemory(RAISED);
    shard.shard().restore(Features.installed().attach(new Keyspaces(16, null)), 0, 0, records);
  }

  private void write(String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      assertEquals("+OK", run("SET", prefix + i, VALUE));
    }
  }

  @Test
  void theLimitRisesWithTheFeatureVersion() {
    shard.shard().limitMemory(RAISED);
    keyspaces.features().set(FeatureVersion.CLOCK_STEPS);
    keyspaces.chargeDerived(140 * MB);
    assertEquals(STANDARD, shard.shard().dataLimitBytes());
    assertTrue(run("SET", "key", "value").startsWith("-OOM"));

    keyspaces.features().set(FeatureVersion.LATEST);
    assertEquals(RAISED, shard.shard().dataLimitBytes());
    assertEquals("+OK", run("SET", "key", "value"));
  }

  @Test
  void aPrimaryLeavesRoomForWhatTheDataTakeInAnEarlierRelease() {
    shard.shard().limitMemory(RAISED);
    keyspaces.features().set(FeatureVersion.CLOCK_STEPS);
    keyspaces.chargeDerived(STANDARD - 21 * MB);
    int stored = 0;
    while (run("SETRANGE", "key" + stored, "" + MB, "x").startsWith(":")) {
      stored++;
      shard.commit();
    }
    long earlierBytes = HeapCost.ofArray(MB + 1);
    assertEquals(Math.ceilDiv(21 * MB, earlierBytes), stored);
    run("DEL", "key0", "key1");
    assertEquals(STANDARD - (stored - 2) * (earlierBytes - MB - 1), shard.shard().dataLimitBytes());

    keyspaces.features().set(FeatureVersion.LATEST);
    assertTrue(shard.shard().dataLimitBytes() > STANDARD);
  }

  @Test
  void aConfiguredLimitStays() {
    shard.shard().limitMemory(100 * MB);
    keyspaces.features().set(FeatureVersion.LATEST);
    assertEquals(100 * MB, shard.shard().dataLimitBytes());
  }

  @Test
  void aSeedHasTheRaisedLimitUntilItsLogNamesAnEarlierVersion() {
    load(0);
    assertEquals(RAISED, shard.shard().dataLimitBytes());
    keyspaces.features().set(FeatureVersion.CATALOG);
    assertEquals(RAISED, shard.shard().dataLimitBytes());
    keyspaces.features().set(FeatureVersion.CLOCK_STEPS);
    assertEquals(STANDARD, shard.shard().dataLimitBytes());
  }

  @Test
  void aLaterSnapshotHasItOnlyIfNoEarlierReleaseCouldHoldItsData() {
    load(5);
    assertEquals(STANDARD, shard.shard().dataLimitBytes());
    keyspaces.chargeDerived(150 * MB);
    load(5);
    assertEquals(RAISED, shard.shard().dataLimitBytes());
  }

  @Test
  void aScriptThatOutgrowsASmallPoolIsToldTheDirective() {
    ScriptHost scripts = new ScriptHost();
    scripts.start(new MemoryBudget(1024 * MB, false, 1024 * MB, 8 * MB));
    String script = "local t = {} for i = 1, 1e6 do t[i] = ('x'):rep(1000) .. i end";
    String reply = new TestShard(2, 0, 1, scripts).run(Args.of("EVAL", script, "0"));
    assertTrue(reply.matches("-OOM .* native-pool-size raises it\\s*"), reply);
  }

  private long inherit(int percentOfLimit) {
    write("old", 2000);
    shard.commit();
    long limit = keyspaces.usedBytes() * 100 / percentOfLimit;
    shard.limitMemory(limit, EvictionPolicy.ALLKEYS_LRU);
    shard.reelect();
    run("GET", "old0");
    shard.endTurn();
    return limit;
  }

  @Test
  void aNewPrimaryEvictsASlightExcessOnlyAsWritesArrive() {
    long limit = inherit(105);
    assertEquals(2000, keyspaces.keyCount());

    write("new", 10);
    assertTrue(Math.abs(keyspaces.stats().evictedKeys - 20) <= 4);
    write("newer", 300);
    assertTrue(Math.abs(keyspaces.usedBytes() - limit) <= 3000);
  }

  @Test
  void aLimitThatIsSetAgainAppliesAtOnce() {
    long limit = inherit(105);
    shard.shard().limitMemory(limit);
    shard.endTurn();
    assertTrue(keyspaces.usedBytes() <= limit);
  }

  @Test
  void aLargeExcessIsEvicted() {
    long limit = inherit(150);
    assertTrue(keyspaces.usedBytes() <= limit);
  }
}
