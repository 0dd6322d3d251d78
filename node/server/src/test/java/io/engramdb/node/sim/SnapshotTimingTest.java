package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.HeapPacer;
import io.engramdb.node.base.HeapPressure;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When snapshots are taken, and when they pause, in virtual time. */
@NullMarked
class SnapshotTimingTest {
  private static final long USUAL_LOG_BYTES = 256 << 20;

  private final SimWorld world =
      new SimWorld(
          5,
          new SimWorld.Shape(2, true, new long[] {250, 250}, new long[2], new int[2]),
          SimOptions.defaults(),
          (_, log) -> log);
  private final SimSnapshots snapshots = world.keepSnapshots();
  private final SimNode primary = world.node("n1");
  private final SimNode replica = world.node("n2");

  @AfterEach
  void snapshotsMatchTheLog() {
    try {
      world.judgeEnd();
      assertEquals(List.of(), world.violations());
    } finally {
      snapshots.delete();
    }
  }

  private TestClient start(long logSizeBytes) {
    snapshots.on(new SimDisks(), logSizeBytes);
    world.startAll();
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> primary.shard().state() == ShardState.LEADING, 8_000));
    return new TestClient(world, primary);
  }

  private static SnapshotStatus status(SimNode node) {
    return node.durable().snapshotStatus();
  }

  /** Writes what takes that long to replay, and lets the members react. */
  private void write(TestClient client, int replayMs) {
    snapshots.chargeWrites(100);
    for (int i = 0; i < replayMs / 100; i++) {
      client.call("INCR", "counter");
    }
    world.runFor(3_000);
  }

  @Test
  void aShortLogThatReplaysSlowlyIsCompacted() {
    TestClient client = start(USUAL_LOG_BYTES);
    write(client, 1_900);
    assertEquals(0, status(replica).saves());
    for (int round = 1; round <= 6; round++) {
      write(client, round == 1 ? 100 : 2_000);
      assertEquals(round, status(replica).saves());
      assertEquals(status(replica).savedIndex(), status(primary).savedIndex());
    }
    assertTrue(primary.durable().snapshotTraffic().floorIndex() > 0);
    world.runFor(40_000);
    assertEquals(0, status(primary).saves());
    assertEquals(6, status(replica).saves());
  }

  @Test
  void aPrimaryWithoutItsReplicaTakesTheSnapshotLater() {
    TestClient client = start(USUAL_LOG_BYTES);
    replica.crash();
    write(client, 8_000);
    assertEquals(0, status(primary).saves());
    assertTrue(world.runUntil(() -> status(primary).saves() == 1, 31_000));
    world.start(replica);
    world.runFor(3_000);
  }

  @Test
  void aLargerSettingAllowsALongerReplay() {
    TestClient client = start(2 * USUAL_LOG_BYTES);
    write(client, 3_900);
    assertEquals(0, status(replica).saves());
    write(client, 100);
    assertEquals(1, status(replica).saves());
  }

  @Test
  void aSettingOfZeroTakesNoSnapshots() {
    write(start(0), 10_000);
    assertEquals(0, status(replica).saves());
  }

  @Test
  void theWalkPausesOnlyForCommands() {
    int keys = 20_000;
    TestClient client = start(0);
    Stream<String> pairs = IntStream.range(0, 2 * keys).mapToObj(Integer::toString);
    client.call(Stream.concat(Stream.of("MSET"), pairs).toArray(String[]::new));
    world.runFor(1_000);

    beginSnapshot();
    world.runFor(15);
    assertEquals(keys, status(primary).shownKeys());
    assertTrue(world.runUntil(() -> !status(primary).running(), 5_000));
    assertFalse(status(primary).lastFailed());

    client.call("SET", "0", "changed");
    for (int ms = 0; ms < 20; ms++) {
      primary.scheduler().schedule(() -> client.send("GET", "0"), ms);
    }
    beginSnapshot();
    world.runFor(15);
    assertTrue(status(primary).shownKeys() < keys / 2, status(primary).toString());
    world.runFor(5_000);
  }

  @Test
  void theWalkWaitsForTheCollector() {
    start(0).call("SET", "key", "value");
    world.runFor(1_000);
    HeapPacer pacer = HeapPressure.delayWrites(primary.shard().memory().budget().pacer());
    beginSnapshot();
    world.runFor(15);
    assertTrue(status(primary).shownKeys() == 0 || !pacer.delaysWrites(), "walked in the delay");
    HeapPressure.release(pacer);
    assertTrue(world.runUntil(() -> status(primary).saves() == 1, 5_000));
  }

  private void beginSnapshot() {
    primary.scheduler().execute(() -> assertNull(primary.durable().startSnapshot()));
  }
}
