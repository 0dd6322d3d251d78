package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.checkpoint.ArchiveHold;
import io.engramdb.node.checkpoint.LogSpaceReport;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.sim.SimOptions;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that are smaller than the snapshot interval. */
@NullMarked
class DiskSpaceTest {
  private static final int MIB = 1 << 20;
  private static final long CAPACITY_BYTES = 36 * MIB;
  private static final long RESERVE_BYTES = 12 * MIB;
  private static final String VALUE = "v".repeat(MIB / 4);

  private final SimDisks disks = new SimDisks();
  private final SimWorld world =
      new SimWorld(
          3,
          new SimWorld.Shape(2, true, new long[] {250, 250}, new long[2], new int[2]),
          SimOptions.defaults(),
          disks::weigh);
  private final SimSnapshots snapshots = world.keepSnapshots().on(disks, 256 * MIB);
  private final SimNode primary = world.node("n1");
  private final SimNode replica = world.node("n2");
  private final TxLog voter = start();
  private TestClient client = lead();

  private TxLog start() {
    world.nodes().forEach(world::start);
    return world.log().startLogVoter("v");
  }

  private TestClient lead() {
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> primary.shard().state() == ShardState.LEADING, 8_000));
    return new TestClient(world, primary);
  }

  /** Every node must be able to start from what is left on its disk. */
  @AfterEach
  void nothingIsLost() {
    try {
      long digest = Digest.of(primary.shard().keyspaces());
      restartAll();
      assertEquals(digest, Digest.of(primary.shard().keyspaces()));
      world.judgeEnd();
      assertEquals(List.of(), world.violations());
      world.nodes().forEach(node -> assertTrue(disks.of(node).leastFreeBytes > 0, node.name()));
    } finally {
      snapshots.delete();
    }
  }

  private void restartAll() {
    world.nodes().forEach(SimNode::crash);
    world.nodes().forEach(world::start);
    client = lead();
  }

  private void limit(SimNode... nodes) {
    for (SimNode node : nodes) {
      disks.of(node).capacityBytes = CAPACITY_BYTES;
      disks.of(node).reserveBytes = RESERVE_BYTES;
    }
  }

  /** Other files take all but that much of a node's disk. */
  private void leave(SimNode node, long freeBytes) {
    disks.of(node).capacityBytes = disks.of(node).usedBytes() + freeBytes;
    disks.of(node).reserveBytes = RESERVE_BYTES;
  }

  private String set(int key) {
    world.runFor(40);
    return client.call("SET", "key" + key, VALUE).toString();
  }

  private void write(int megabytes, int keys) {
    for (int i = 0; i < 4 * megabytes; i++) {
      assertEquals("+OK", set(i % keys), "write " + i);
    }
  }

  /** Returns the number of keys. */
  private int fill() {
    int keys = 0;
    while (set(keys).equals("+OK")) {
      keys++;
    }
    return keys;
  }

  private void snapshot(SimNode node) {
    world.runFor(100);
    long before = saves(node);
    node.scheduler().execute(() -> assertNull(node.durable().startSnapshot()));
    assertTrue(world.runUntil(() -> saves(node) > before, 10_000));
  }

  private static long saves(SimNode node) {
    return node.durable().snapshotStatus().saves();
  }

  private static boolean isLow(SimNode node) {
    return node.shard().limits().logDiskLow;
  }

  private void assertRecovers(SimNode node) {
    assertTrue(world.runUntil(() -> !isLow(node), 20_000), "the disk stays full");
    assertEquals("+OK", client.call("SET", "probe", "1"));
  }

  private void assertTakesNoSnapshots(SimNode node) {
    world.runFor(3_000);
    assertFalse(world.runUntil(() -> node.durable().snapshotStatus().running(), 20_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNLINK key%d", "PEXPIRE key%d 100"})
  void writesResumeOnceTheDataFit(String removal) {
    limit(primary, replica);
    int keys = fill();
    assertTakesNoSnapshots(primary);
    assertTrue(set(keys).startsWith("-NOSPACE "));
    for (int key = 0; key < keys / 2; key++) {
      assertFalse(client.call(removal.formatted(key).split(" ", -1)).toString().startsWith("-"));
    }
    assertRecovers(primary);
    assertRecovers(replica);
    assertTakesNoSnapshots(primary);
    assertEquals(2, snapshots.judge(primary));
  }

  @Test
  void aRestartWithAFullDiskChangesNothing() {
    limit(primary, replica);
    fill();
    restartAll();
    assertTakesNoSnapshots(primary);
    assertTrue(isLow(primary));
    client.call("FLUSHALL");
    assertRecovers(primary);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void aSmallDataSetIsOverwrittenForEver(String smallDisk) {
    limit(world.node(smallDisk));
    write(40, 4);
    for (SimNode node : world.nodes()) {
      assertTrue(disks.of(node).leastFreeBytes >= RESERVE_BYTES);
    }
    assertEquals(0, world.begunAnew());
  }

  @Test
  void aReplicaOfAnIdleShardReplacesBothLargeSnapshots() {
    write(6, 24);
    snapshot(replica);
    write(1, 4);
    snapshot(replica);
    client.call("FLUSHALL");
    world.runFor(1_000);
    leave(replica, MIB);
    assertTrue(world.runUntil(() -> disks.of(replica).usedBytes() < MIB, 10_000));
    assertRecovers(replica);
    assertEquals(2, snapshots.judge(replica));
    assertEquals(0, saves(primary));
  }

  /** Leaves two snapshots of 8 MiB on the primary, for data of 6 MiB, and no room for a third. */
  private void outgrowTheDisk() {
    write(8, 32);
    snapshot(primary);
    write(1, 4);
    snapshot(primary);
    for (int key = 0; key < 8; key++) {
      client.call("DEL", "key" + key);
    }
  }

  @Test
  void theOlderSnapshotMakesRoomForTheNext() {
    outgrowTheDisk();
    leave(primary, 5 * MIB);
    assertTrue(world.runUntil(() -> isLow(primary), 2_000));
    assertRecovers(primary);
    assertEquals(2, snapshots.judge(primary));
  }

  @Test
  void theOlderSnapshotStaysIfTheNewestIsDamaged() throws IOException {
    outgrowTheDisk();
    snapshots.damage(primary, 0);
    leave(primary, 5 * MIB);
    disks.of(primary).reserveBytes = 100 * MIB;
    world.runFor(5_000);
    assertTrue(isLow(primary));
  }

  @Test
  void aSnapshotThatDoesNotFitLeavesTheLogItsSpace() {
    write(8, 32);
    leave(primary, 6 * MIB);
    world.runFor(5_000);
    primary.scheduler().execute(() -> assertNull(primary.durable().startSnapshot()));
    assertTakesNoSnapshots(primary);
    assertTrue(primary.durable().snapshotStatus().lastFailed());
    assertTrue(disks.of(primary).leastFreeBytes >= MIB);
    client.call("FLUSHALL");
    assertRecovers(primary);
  }

  @Test
  void aLogVoterHasTheDataNodesCompactInTime() {
    for (int i = 0; i < 40; i++) {
      write(1, 4);
      assertTrue(reportVoter(CAPACITY_BYTES) < CAPACITY_BYTES - RESERVE_BYTES);
    }
  }

  @Test
  void aLogVoterOfAnIdleShardGetsItsSpaceBack() {
    write(12, 4);
    world.runFor(100);
    for (int second = 0; reportVoter(13 * MIB) > MIB; second++) {
      assertTrue(second < 10, "the log stays");
      world.runFor(1_000);
    }
  }

  private long reportVoter(long capacityBytes) {
    long logBytes = disks.logBytes(voter.status());
    byte[] report = LogSpaceReport.of(logBytes, capacityBytes - logBytes, RESERVE_BYTES).encode();
    world.nodes().forEach(node -> world.log().messages("v").send(node.name(), report));
    return logBytes;
  }

  @Test
  void aFailingArchiveRetainsTheLogOnlyWhileThereIsRoom() {
    ArchiveHold hold = new ArchiveHold(() -> 0, 60_000);
    hold.failing(true);
    primary.durable().archive(hold);
    limit(primary);
    write(14, 4);
    assertTrue(disks.of(primary).usedBytes() > 14 * MIB);
    write(30, 4);
    assertTrue(disks.of(primary).leastFreeBytes >= RESERVE_BYTES);
  }

  @Test
  void aWorkingArchiveUploadsBeforeAFullDiskIsCompacted() {
    ArchiveHold hold = new ArchiveHold(() -> 0, 60_000);
    primary.durable().archive(hold);
    write(14, 4);
    leave(primary, 6 * MIB);
    assertTrue(world.runUntil(hold::isUrgent, 10_000));
    world.runFor(1_500);
    assertTrue(isLow(primary));
    assertFalse(hold.hasLetGo());
    hold.archived(primary.durable().appliedIndex());
    assertRecovers(primary);
    assertFalse(hold.hasLetGo());
  }
}
