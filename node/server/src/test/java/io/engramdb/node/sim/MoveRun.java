package io.engramdb.node.sim;

import static io.engramdb.node.sim.SimCluster.MS;

import io.engramdb.node.base.SlotSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * One random run of two shards that exchange slots under load. Faults strike right after the steps
 * of a move; some seeds add {@link Faults} and {@link MemberChanges}.
 */
final class MoveRun {
  private static final long SPAN_MS = 10_000;

  private final Random random;
  private final SimCluster cluster;
  private final MoveLoad load;

  MoveRun(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    load = new MoveLoad(random);
    cluster = new SimCluster(random, SimSlotNode::slotCheck);
    cluster.addRandom(SlotSet.ALL);
    cluster.addRandom(SlotSet.NONE);
  }

  SimWorld shard(int number) {
    return cluster.shard(number);
  }

  int takenMoves() {
    return cluster.takenMoves();
  }

  /** Returns the violations. */
  List<String> run() {
    try {
      cluster.shards().forEach(SimWorld::startAll);
      cluster.shards().forEach(load::start);
      cluster.startFaults();
      requestMove();
      cluster.runFor(SPAN_MS);
      if (cluster.violations().isEmpty()) {
        healAndCheck();
      }
      return cluster.violations();
    } finally {
      close();
    }
  }

  /** Ends the worker threads and deletes the snapshots. */
  void close() {
    cluster.close();
  }

  private void requestMove() {
    if (!cluster.isFaulty()) {
      return;
    }
    int to = random.nextInt(2);
    shard(to).log().schedule(random.nextLong(400 * MS), this::requestMove);
    SlotSet owned = SimCluster.owned(shard(1 - to).leading());
    if (shard(to).leading() != null && !owned.isEmpty()) {
      var range = owned.ranges().getFirst();
      int last =
          random.nextBoolean() ? range.last() : random.nextInt(range.first(), range.last() + 1);
      cluster.move(SlotSet.of(range.first(), last), 1 - to, to);
    }
  }

  private void healAndCheck() {
    load.stop();
    cluster.heal();
    if (cluster.violations().isEmpty()) {
      load.check(this::clientOfOwner).forEach(cluster::violation);
      cluster.shards().forEach(SimWorld::judgeEnd);
    }
  }

  private TestClient clientOfOwner(String key) {
    SimWorld owner = shard(cluster.ownerOf(key));
    return new TestClient(owner, owner.leading());
  }
}
