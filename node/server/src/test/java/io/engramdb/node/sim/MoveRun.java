package io.engramdb.node.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.txlog.sim.SimOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * One random run of two shards that exchange slots under load. Faults strike right after the steps
 * of a move; some seeds add {@link Faults} and {@link MemberChanges}.
 */
final class MoveRun {
  private static final long MS = 1_000_000;
  private static final long SPAN_MS = 10_000;
  private static final long RECOVERY_MS = 60_000;

  /** Longer than an importer waits for a reply. */
  private static final long LATE_REQUEST_MS = 5_500;

  private final Random random;
  private final List<SimWorld> shards = new ArrayList<>();
  private final Map<SimNode, SimSlotNode> processes = new HashMap<>();
  private final Map<SimNode, Long> seenVersions = new HashMap<>();
  private final List<Faults> faults = new ArrayList<>();
  private final List<MemberChanges> memberChanges = new ArrayList<>();
  private final Set<String> takenMoves = new HashSet<>();
  private final MoveLoad load;
  private boolean healed;

  MoveRun(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    load = new MoveLoad(random);
    addShard(0);
    addShard(1);
  }

  private void addShard(int number) {
    SimWorld shard =
        new SimWorld(
            random.nextLong(),
            SimWorld.Shape.drawn(random),
            SimOptions.defaults(),
            (_, log) -> log);
    shard.keepSnapshots();
    shard.joinCluster(
        node -> {
          processes.put(node, new SimSlotNode(this, number, node));
          return processes.get(node).commands();
        });
    shards.add(shard);
    if (random.nextInt(3) == 0) {
      faults.add(new Faults(shard, random));
    }
    if (random.nextInt(3) == 0) {
      memberChanges.add(new MemberChanges(shard, random));
    }
  }

  SimWorld shard(int number) {
    return shards.get(number);
  }

  List<SimSlotNode> processes(int shard) {
    return shard(shard).nodes().stream().map(processes::get).toList();
  }

  int takenMoves() {
    return takenMoves.size();
  }

  long reportDelayMs() {
    return random.nextInt(!healed && random.nextInt(10) == 0 ? 500 : 3);
  }

  long requestDelayNanos(String request) {
    if (healed || !request.contains("MIGRATION")) {
      return 0;
    }
    return MS * (random.nextInt(25) == 0 ? LATE_REQUEST_MS : random.nextInt(20));
  }

  static SlotSet owned(SimNode node) {
    return Objects.requireNonNullElse(node.shard().keyspaces().slots().owned(), SlotSet.NONE);
  }

  /** Returns the violations. */
  List<String> run() {
    try {
      shards.forEach(SimWorld::startAll);
      shards.forEach(load::start);
      faults.forEach(Faults::start);
      memberChanges.forEach(MemberChanges::start);
      requestMove();
      runUntil(() -> false, SPAN_MS);
      if (violations().isEmpty()) {
        healAndCheck();
      }
      return violations();
    } finally {
      close();
    }
  }

  /** Ends the worker threads and deletes the snapshots. */
  void close() {
    for (SimWorld shard : shards) {
      shard.nodes().forEach(shard::removeNode);
      shard.snapshots().delete();
    }
  }

  private List<String> violations() {
    return shards.stream().flatMap(shard -> shard.violations().stream()).toList();
  }

  private void requestMove() {
    if (healed) {
      return;
    }
    int to = random.nextInt(2);
    shard(to).log().schedule(random.nextLong(400 * MS), this::requestMove);
    SimNode source = shard(1 - to).leading();
    SimNode target = shard(to).leading();
    if (source != null && target != null && !owned(source).isEmpty()) {
      var range = owned(source).ranges().getFirst();
      int last =
          random.nextBoolean() ? range.last() : random.nextInt(range.first(), range.last() + 1);
      Move move =
          new Move(SlotSet.of(range.first(), last), "shard" + (1 - to), "move" + random.nextLong());
      target.scheduler().execute(() -> processes.get(target).begin(move));
    }
  }

  /** Runs the events of both shards in the order of their times. */
  private boolean runUntil(BooleanSupplier condition, long spanMs) {
    long endNs = shard(0).log().nowNs() + spanMs * MS;
    while (!condition.getAsBoolean()) {
      SimWorld next = shard(shard(0).log().nextEventNs() <= shard(1).log().nextEventNs() ? 0 : 1);
      long nowNs = next.log().nextEventNs();
      shards.forEach(shard -> shard.log().advanceTo(nowNs));
      if (nowNs > endNs || !next.step()) {
        return false;
      }
      observe(next);
    }
    return true;
  }

  private void observe(SimWorld shard) {
    SimNode primary = shard.leading();
    if (primary == null) {
      return;
    }
    SlotSet shared = served(shard(0).leading()).common(served(shard(1).leading()));
    if (!shared.isEmpty()) {
      shard.violation("both shards serve " + shared);
    }
    ShardSlots slots = primary.shard().keyspaces().slots();
    if (Objects.equals(seenVersions.put(primary, slots.version()), slots.version())) {
      return;
    }
    if (slots.isTaken()) {
      takenMoves.add(slots.arriving().id());
    }
    if (random.nextInt(slots.isTaken() ? 3 : 12) == 0) {
      SimWorld victim = random.nextBoolean() ? shard : shard(random.nextInt(2));
      victim
          .log()
          .schedule(random.nextBoolean() ? 0 : random.nextLong(20 * MS), () -> strike(victim));
    }
  }

  private static SlotSet served(SimNode node) {
    boolean serves = node != null && node.shard().lease().isValid(node.scheduler().nanoTime());
    return serves ? owned(node) : SlotSet.NONE;
  }

  /** An isolated primary still reaches the other shard. */
  private void strike(SimWorld shard) {
    SimNode primary = shard.leading();
    if (healed || primary == null) {
      return;
    }
    if (random.nextBoolean()) {
      primary.crash();
    } else {
      shard.log().isolate(primary.name());
    }
    shard.log().schedule(random.nextLong(1500 * MS), shard::healAll);
  }

  private void healAndCheck() {
    healed = true;
    faults.forEach(Faults::stop);
    memberChanges.forEach(MemberChanges::stop);
    shards.forEach(SimWorld::healAll);
    load.stop();
    runUntil(() -> false, LATE_REQUEST_MS + 500);
    if (!runUntil(this::isSettled, RECOVERY_MS)) {
      shard(0)
          .violation(
              "the shards do not settle: " + shards.stream().map(MoveRun::describe).toList());
    }
    if (violations().isEmpty()) {
      load.check(this::clientOfOwner).forEach(shard(0)::violation);
      shards.forEach(SimWorld::judgeEnd);
    }
  }

  private static String describe(SimWorld shard) {
    SimNode primary = shard.leading();
    return shard.states() + (primary == null ? "" : primary.shard().keyspaces().slots().words());
  }

  /** Every slot has one owner, nothing is moving, and no shard stores the other's keys. */
  private boolean isSettled() {
    for (SimWorld shard : shards) {
      SimNode primary = shard.leading();
      if (primary == null) {
        return false;
      }
      Keyspaces data = primary.shard().keyspaces();
      if (data.slots().arriving() != null
          || data.slots().leaving() != null
          || data.database(0).countBeyond(owned(primary)) > 0) {
        return false;
      }
    }
    return memberChanges.stream().allMatch(MemberChanges::isIdle)
        && owned(shard(0).leading()).equals(SlotSet.ALL.minus(owned(shard(1).leading())));
  }

  private TestClient clientOfOwner(String key) {
    SimWorld owner =
        shard(owned(shard(0).leading()).contains(CommandKeys.slotOf(key.getBytes(UTF_8))) ? 0 : 1);
    return new TestClient(owner, owner.leading());
  }
}
