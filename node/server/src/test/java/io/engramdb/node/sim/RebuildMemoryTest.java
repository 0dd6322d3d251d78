package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A rebuild cannot reclaim memory, so nothing else may hold much of it meanwhile. */
class RebuildMemoryTest {
  private static final long MB = 1 << 20;
  private static final long STALL_MS = 2_000;

  private static final String EXCEEDS_EFFECT_LIMIT =
      "for i = 1, 20 do redis.pcall('set', 'aborted', string.rep('v', 100000)) end";

  private final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  private final SimSnapshots snapshots = world.keepSnapshots();
  private final SimNode primary = world.node("n1");

  @AfterEach
  void replicasAgree() {
    world.judgeEnd();
    assertEquals(0, world.violations().size(), world.violations()::toString);
    snapshots.delete();
  }

  @Test
  void clientsOfADenseHeapLeaveItsCapacityToTheRebuild() {
    start(2048 * MB);
    MemoryBudget budget = primary.shard().memory().budget();
    rollBack();
    assertEquals(64, Math.ceilDiv(budget.workingBytes(), MB));
    await(ShardState.LEADING);
    assertTrue(budget.requestLimitBytes() > budget.valueLimitBytes());
  }

  @Test
  void aRebuildWaitsForASnapshotThatHoldsLargeValues() {
    rollBackDuringASnapshot(3 * MB);
    assertTrue(primary.durable().isRebuilding());
    await(ShardState.FOLLOWING);
    assertEquals("" + 3 * MB, new TestClient(world, primary).call("STRLEN", "value"));
  }

  @Test
  void aRebuildDoesNotWaitForAnyOtherSnapshot() {
    rollBackDuringASnapshot(100);
    assertEquals(ShardState.LEADING, primary.shard().state());
    world.runFor(STALL_MS);
  }

  private void rollBackDuringASnapshot(long valueBytes) {
    start(64 * MB);
    new TestClient(world, primary).call("SETRANGE", "value", "" + (valueBytes - 1), "v");
    snapshots.stallWriters(STALL_MS);
    primary.scheduler().execute(() -> assertNull(primary.durable().startSnapshot()));
    world.runFor(100);
    rollBack();
    world.runFor(STALL_MS / 2);
  }

  private void start(long heapBytes) {
    primary.limitHeap(heapBytes);
    world.startAll();
    world.log().forceElection("n1");
    await(ShardState.LEADING);
  }

  private void rollBack() {
    new TestClient(world, primary).call("EVAL", EXCEEDS_EFFECT_LIMIT, "0");
    assertEquals(ShardState.ROLLING_BACK, primary.shard().state());
  }

  private void await(ShardState state) {
    assertTrue(world.runUntil(() -> primary.shard().state() == state, 8_000), world::states);
  }
}
