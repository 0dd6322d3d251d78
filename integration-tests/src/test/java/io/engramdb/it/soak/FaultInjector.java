package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * Injects the fault of one round and holds it. Wherever a quorum remains, writes must resume while
 * the fault lasts. {@link Testbed#heal} ends it.
 */
final class FaultInjector {
  private static final List<Integer> CLOCK_JUMP_SECONDS = List.of(4, 60, 3600, 86_400);

  /** Enough log for several snapshots, and for compaction up to the older ones. */
  private static final int COMPACTION_MB = 40;

  private final Testbed testbed;
  private final Network network;
  private final Load load;
  private final Random random;
  private final Host primary;
  private final Host replica;

  /** The members of the shard that owns the keys of the load. */
  private final List<Host> shard;

  /** The primary in two rounds of three. */
  private final Host victim;

  FaultInjector(Testbed testbed, Load load, Random random) {
    this.testbed = testbed;
    this.load = load;
    this.random = random;
    network = testbed.network();
    primary = load.awaitWrite();
    shard = testbed.membersOf(primary.shard());
    replica = oneOf(testbed.peersOf(primary));
    victim = oneOf(List.of(primary, primary, replica));
  }

  void inject(Fault fault) throws IOException {
    hold(500, 1500);
    switch (fault) {
      case KILL -> survive(victim::kill);
      case MISSED_COMPACTION -> missCompaction();
      case PAUSE -> pausePrimary();
      case PAUSED_MACHINE -> pauseAll();
      case ISOLATED_PRIMARY -> survive(() -> isolate(primary));
      case FULL_PARTITION -> {
        shard.forEach(this::isolate);
        hold(1000, 4000);
      }
      case ONE_WAY_PARTITION -> survive(this::dropOneWay);
      case PARTIAL_PARTITION -> survive(() -> network.dropBothWays(primary, replica));
      case DELAY -> delay();
      case CLOCK_JUMP -> jumpClock();
      case ALL_CLOCKS_FAST -> shiftAllClocks(random.nextInt(3, 12));
      case ALL_CLOCKS_SLOW -> shiftAllClocks(-random.nextInt(3, 12));
      case DISK_WRITE_ERROR -> {
        victim.disk().failWrites(oneOf(List.of(Disk.EIO, Disk.ENOSPC)));
        survive(victim::awaitExit);
      }
      case DISK_SYNC_ERROR -> failSyncs();
      case DISK_STALL -> survive(() -> victim.disk().stallAfter(0));
      case POWER_LOSS_OF_ONE -> survive(() -> cutPower(List.of(victim)));
      case POWER_LOSS_OF_ALL -> cutPower(shard);
      case POWER_LOSS_IN_ELECTION -> cutPowerDuring(() -> isolate(primary), 4);
      case POWER_LOSS_IN_COMPACTION -> cutPowerDuring(() -> load.burst(COMPACTION_MB), 14);
      case SLOT_MOVE -> moveBackAndForth();
      case KILL_IN_SLOT_MOVE -> survive(moveUntilAnyPhase()::kill);
      case PARTITION_IN_SLOT_MOVE -> partitionInMove();
      case REPLACEMENT -> replace(false);
      case KILL_IN_REPLACEMENT -> replace(true);
      default -> throw new IllegalArgumentException(fault + " needs regions");
    }
  }

  private void moveBackAndForth() throws IOException {
    for (int i = 0; i < 3; i++) {
      SlotMove move = SlotMove.begin(testbed, load.awaitWrite());
      testbed.awaitEndOfMove();
      move.requireSuccess();
    }
  }

  /** Returns the primary of the source or of the target. */
  private Host moveUntilAnyPhase() throws IOException {
    // The delay makes each phase long enough to observe.
    betweenShards((one, other) -> network.delay(one, other, 30));
    SlotMove move = SlotMove.begin(testbed, primary);
    move.await(oneOf(List.of(SlotMove.Phase.values())));
    return oneOf(List.of(move.source(), move.target()));
  }

  private void partitionInMove() throws IOException {
    Host either = moveUntilAnyPhase();
    if (random.nextBoolean()) {
      survive(() -> isolate(either));
    } else {
      // During the handover the slot stays unavailable until the shards reach each other.
      betweenShards(network::drop);
      hold(1000, 7000);
    }
  }

  private void betweenShards(BiConsumer<Host, Host> link) {
    for (Host from : testbed.hosts()) {
      testbed.membersOf(1 - from.shard()).forEach(to -> link.accept(from, to));
    }
  }

  private void replace(boolean kills) throws IOException {
    Host added = testbed.startSpare(primary.shard());
    testbed.until(added + " starts", () -> !added.raftField("raft_state").isEmpty());
    hold(1000, 2000);
    boolean killsInAddition = kills && random.nextBoolean();
    changeMembers("ADD", added, killsInAddition);
    Host removed = kills ? replica : victim;
    removed.expectExit();
    changeMembers("REMOVE", removed, kills && !killsInAddition);
    testbed.makeSpare(removed);
  }

  private void changeMembers(String change, Host member, boolean killsPrimary) throws IOException {
    String[] command = {"ENGRAM", change, member.toString()};
    if (killsPrimary) {
      try (RespClient client = primary.connect(RespClient.DEFAULT_LIMIT)) {
        client.send(command);
        client.flush();
        hold(1, oneOf(List.of(30, 500)));
        primary.kill();
      }
      primary.restartIfStopped();
    }
    testbed.onAny(testbed.membersOf(primary.shard()), command);
  }

  private void survive(Runnable fault) {
    fault.run();
    load.awaitWrite();
    hold(1000, 3000);
    load.awaitWrite();
  }

  /** Clients still reach the host. */
  private void isolate(Host host) {
    testbed.peersOf(host).forEach(peer -> network.dropBothWays(host, peer));
  }

  private void dropOneWay() {
    boolean outgoing = random.nextBoolean();
    for (Host peer : testbed.peersOf(victim)) {
      network.drop(outgoing ? victim : peer, outgoing ? peer : victim);
    }
  }

  /** Round trips may exceed the lease and the election timeout. Each change reorders packets. */
  private void delay() {
    int maxMs = oneOf(List.of(30, 150, 600));
    for (int change = 0; change < 3; change++) {
      for (Host from : shard) {
        testbed.peersOf(from).forEach(to -> network.delay(from, to, random.nextInt(maxMs)));
      }
      hold(800, 1600);
    }
  }

  private void missCompaction() {
    survive(victim::kill);
    load.burst(COMPACTION_MB);
    Await.until("the ballast is written", Testbed.RECOVERY_LIMIT, () -> !load.isBursting());
  }

  /** All nodes stand still while their clocks go on, and wake up in any order. */
  private void pauseAll() {
    List<Host> members = new ArrayList<>(testbed.members());
    members.forEach(host -> host.process().pause());
    hold(1000, 15_000);
    Collections.shuffle(members, random);
    members.forEach(host -> host.process().resume());
  }

  /** The old primary wakes up to reads of keys that its successor has overwritten. */
  private void pausePrimary() throws IOException {
    List<RespClient> readers = new ArrayList<>();
    for (int i = 0; i < Load.REGISTERS; i++) {
      readers.add(primary.connect(RespClient.DEFAULT_LIMIT));
      readers.get(i).call("PING");
    }
    survive(
        () -> {
          primary.process().pause();
          if (random.nextBoolean()) {
            isolate(primary);
          }
        });
    long invokedNs = load.nowNs();
    for (int i = 0; i < Load.REGISTERS; i++) {
      readers.get(i).send("GET", load.register(i));
      readers.get(i).flush();
    }
    hold(10, 20);
    primary.process().resume();
    for (int i = 0; i < Load.REGISTERS; i++) {
      try (RespClient reader = readers.get(i)) {
        Reply reply = reader.receive();
        if (!reply.isError()) {
          load.recordRead(i, reply, invokedNs);
        }
      } catch (IOException closed) {
        // A deposed primary may close the connection instead of answering.
      }
    }
  }

  /** A failover follows, because that is where a lease on the wall clock would fail. */
  private void jumpClock() throws IOException {
    long seconds = oneOf(CLOCK_JUMP_SECONDS) * (random.nextBoolean() ? 1L : -1L);
    victim.setClockOffset(seconds);
    testbed.await(
        "the clock of " + victim + " jumps",
        () ->
            Optional.of(victim.clockOffsetSeconds())
                .filter(offset -> Math.abs(offset - seconds) <= 1));
    survive(() -> isolate(primary));
  }

  /** The correction may coincide with a failover, and the other regions may be right all along. */
  private void shiftAllClocks(long hours) throws IOException {
    ClockCorrection clocks =
        new ClockCorrection(
            testbed, oneOf(List.of(testbed.members(), Host.inRegion(0, testbed.members()))));
    clocks.setClocks(Duration.ofHours(hours).toSeconds());
    survive(() -> {});
    if (random.nextBoolean()) {
      victim.kill();
    }
    clocks.setClocks(0);
  }

  /** The node restarts with readable sectors that are not on disk, and then the power fails. */
  private void failSyncs() throws IOException {
    victim.disk().failSyncs();
    survive(victim::awaitExit);
    testbed.heal();
    survive(() -> cutPower(List.of(victim)));
  }

  /** Cuts the power of all hosts between two changes of a directory. */
  private void cutPowerDuring(Runnable activity, int maxDirectoryChanges) {
    shard.forEach(host -> host.disk().stallAfter(1 + random.nextInt(maxDirectoryChanges)));
    activity.run();
    // A stalled disk can keep the other hosts from getting further, so there is no end to wait for.
    long deadlineNs = load.nowNs() + Duration.ofSeconds(3).toNanos();
    while (load.nowNs() < deadlineNs
        && shard.stream().filter(host -> host.disk().isStalled()).count() < 2) {
      Await.pause();
    }
    cutPower(shard);
    load.burst(0);
  }

  void cutPower(List<Host> hosts) {
    // Writes collect behind the stalled syncs, so that there is something to lose.
    hosts.forEach(host -> host.disk().stallAfter(0));
    hold(10, 150);
    hosts.forEach(network::unplug);
    hosts.forEach(Host::kill);
    hosts.forEach(host -> host.disk().powerOff());
    double survivingShare = oneOf(List.of(0.0, 0.5, 0.9));
    Random sectors = new Random(random.nextLong());
    for (Host host : hosts) {
      host.awaitExit();
      host.disk().powerOn(() -> sectors.nextDouble() < survivingShare);
    }
  }

  void hold(int minMs, int maxMs) {
    Await.passes(Duration.ofMillis(random.nextInt(minMs, maxMs)));
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
