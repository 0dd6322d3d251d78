package io.engramdb.node.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.AdmissionCheck;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Several shards on one virtual clock, which can exchange slots. Once faults have started, they
 * strike right after the steps of a move.
 */
@NullMarked
final class SimCluster {
  static final long MS = 1_000_000;
  private static final long RECOVERY_MS = 60_000;

  /** Longer than an importer waits for a reply. */
  private static final long LATE_REQUEST_MS = 5_500;

  private final Random random;
  private final Function<SimSlotNode, AdmissionCheck> checks;
  private final List<SimWorld> shards = new ArrayList<>();
  private final Map<SimNode, SimSlotNode> processes = new HashMap<>();
  private final Map<SimNode, Long> seenVersions = new HashMap<>();
  private final List<Faults> faults = new ArrayList<>();
  private final List<MemberChanges> memberChanges = new ArrayList<>();
  private final Set<String> takenMoves = new HashSet<>();
  private Consumer<SimWorld> observer = _ -> {};
  private boolean faulty;

  /** The function gives each new process its check of slots. */
  SimCluster(Random random, Function<SimSlotNode, AdmissionCheck> checks) {
    this.random = random;
    this.checks = checks;
  }

  void add(SimWorld shard, SlotSet slots) {
    int number = shards.size();
    shard.keepSnapshots();
    shard.joinCluster(
        node -> {
          SimSlotNode process = new SimSlotNode(this, number, node, slots);
          processes.put(node, process);
          return process.commands(checks.apply(process));
        });
    shards.add(shard);
  }

  /** Adds a shard of any shape, which may also get {@link Faults} and {@link MemberChanges}. */
  void addRandom(SlotSet slots) {
    SimWorld shard =
        new SimWorld(
            random.nextLong(),
            SimWorld.Shape.drawn(random),
            SimOptions.defaults(),
            (_, log) -> log);
    add(shard, slots);
    if (random.nextInt(3) == 0) {
      faults.add(new Faults(shard, random));
    }
    if (random.nextInt(3) == 0) {
      memberChanges.add(new MemberChanges(shard, random));
    }
  }

  /** Sets what runs after each event, given the event's shard. */
  void observe(Consumer<SimWorld> newObserver) {
    observer = newObserver;
  }

  List<SimWorld> shards() {
    return shards;
  }

  SimWorld shard(int number) {
    return shards.get(number);
  }

  List<SimSlotNode> processes(int shard) {
    return shard(shard).nodes().stream().map(this::processOf).toList();
  }

  SimSlotNode processOf(SimNode node) {
    return Objects.requireNonNull(processes.get(node));
  }

  long nowNs() {
    return shard(0).log().nowNs();
  }

  void schedule(long delayNs, Runnable action) {
    shard(0).log().schedule(delayNs, action);
  }

  // --- slots

  static SlotSet owned(@Nullable SimNode node) {
    return node == null
        ? SlotSet.NONE
        : Objects.requireNonNullElse(node.shard().keyspaces().slots().owned(), SlotSet.NONE);
  }

  static int slotOf(String key) {
    return CommandKeys.slotOf(key.getBytes(UTF_8));
  }

  /** The shard whose primary owns the key, or -1. */
  int ownerOf(String key) {
    for (int i = 0; i < shards.size(); i++) {
      if (owned(shard(i).leading()).contains(slotOf(key))) {
        return i;
      }
    }
    return -1;
  }

  /** Begins an import, unless the target has no primary or is busy. */
  void move(SlotSet slots, int from, int to) {
    SimNode target = shard(to).leading();
    if (target != null) {
      Move move = new Move(slots, SimSlotNode.idOf(from), "move" + random.nextLong());
      target.scheduler().execute(() -> processOf(target).begin(move));
    }
  }

  int takenMoves() {
    return takenMoves.size();
  }

  // --- faults

  void startFaults() {
    faulty = true;
    faults.forEach(Faults::start);
    memberChanges.forEach(MemberChanges::start);
  }

  boolean isFaulty() {
    return faulty;
  }

  long reportDelayMs() {
    return random.nextInt(faulty && random.nextInt(10) == 0 ? 500 : 3);
  }

  long requestDelayNanos(String request) {
    if (!faulty || !request.contains("MIGRATION")) {
      return 0;
    }
    return MS * (random.nextInt(25) == 0 ? LATE_REQUEST_MS : random.nextInt(20));
  }

  /** Kills or isolates the primary. An isolated one still reaches the other shards. */
  void strike(SimWorld shard) {
    SimNode primary = shard.leading();
    if (!faulty || primary == null) {
      return;
    }
    if (random.nextBoolean()) {
      primary.crash();
    } else {
      shard.log().isolate(primary.name());
    }
    shard.log().schedule(random.nextLong(1500 * MS), shard::healAll);
  }

  /** Ends all faults, and waits until no slot and no member is changing. */
  void heal() {
    boolean hadFaults = faulty;
    faulty = false;
    faults.forEach(Faults::stop);
    memberChanges.forEach(MemberChanges::stop);
    shards.forEach(SimWorld::healAll);
    if (hadFaults) {
      runFor(LATE_REQUEST_MS + 500);
    }
    await("the shards do not settle", this::isSettled);
  }

  /** Every slot has one owner, nothing is moving, and no shard stores another's keys. */
  private boolean isSettled() {
    int ownedCount = 0;
    SlotSet all = SlotSet.NONE;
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
      ownedCount += owned(primary).size();
      all = all.plus(owned(primary));
    }
    return memberChanges.stream().allMatch(MemberChanges::isIdle)
        && all.equals(SlotSet.ALL)
        && ownedCount == SlotSet.COUNT;
  }

  // --- running

  void runFor(long spanMs) {
    runUntil(() -> false, spanMs);
  }

  /** Runs until the condition holds. If it does not in time, that is a violation. */
  void await(String failure, BooleanSupplier condition) {
    if (!runUntil(condition, RECOVERY_MS) && violations().isEmpty()) {
      violation(failure + ": " + shards.stream().map(SimCluster::describe).toList());
    }
  }

  private static String describe(SimWorld shard) {
    SimNode primary = shard.leading();
    return shard.states() + (primary == null ? "" : primary.shard().keyspaces().slots().words());
  }

  /** Runs the events of all shards in the order of their times. A violation ends that. */
  boolean runUntil(BooleanSupplier condition, long spanMs) {
    long endNs = nowNs() + spanMs * MS;
    while (!condition.getAsBoolean()) {
      SimWorld next = shard(0);
      for (SimWorld shard : shards) {
        if (!shard.violations().isEmpty()) {
          return false;
        }
        next = shard.log().nextEventNs() < next.log().nextEventNs() ? shard : next;
      }
      long nowNs = Math.min(next.log().nextEventNs(), endNs + 1);
      shards.forEach(shard -> shard.log().advanceTo(nowNs));
      if (nowNs > endNs || !next.step()) {
        return false;
      }
      observer.accept(next);
      observeSlots(next);
    }
    return true;
  }

  private void observeSlots(SimWorld shard) {
    SimNode primary = shard.leading();
    if (primary == null) {
      return;
    }
    for (SimWorld other : shards) {
      if (!other.equals(shard) && overlap(served(primary), served(other.leading()))) {
        shard.violation("two shards serve a slot: " + describe(shard) + ", " + describe(other));
      }
    }
    ShardSlots slots = primary.shard().keyspaces().slots();
    if (Objects.equals(seenVersions.put(primary, slots.version()), slots.version())) {
      return;
    }
    if (slots.isTaken()) {
      takenMoves.add(Objects.requireNonNull(slots.arriving()).id());
    }
    if (random.nextInt(slots.isTaken() ? 3 : 12) == 0 && faulty) {
      SimWorld victim = random.nextBoolean() ? shard : shard(random.nextInt(shards.size()));
      victim
          .log()
          .schedule(random.nextBoolean() ? 0 : random.nextLong(20 * MS), () -> strike(victim));
    }
  }

  /** Much cheaper than {@link SlotSet#common}, which matters after every event. */
  private static boolean overlap(SlotSet first, SlotSet second) {
    return first.ranges().stream().anyMatch(range -> second.contains(range.first()))
        || second.ranges().stream().anyMatch(range -> first.contains(range.first()));
  }

  private static SlotSet served(@Nullable SimNode node) {
    boolean serves = node != null && node.shard().lease().isValid(node.scheduler().nanoTime());
    return serves ? owned(node) : SlotSet.NONE;
  }

  void violation(String what) {
    shard(0).violation(what);
  }

  List<String> violations() {
    return shards.stream().flatMap(shard -> shard.violations().stream()).toList();
  }

  /** Ends the worker threads and deletes the snapshots. */
  void close() {
    for (SimWorld shard : shards) {
      shard.nodes().forEach(shard::removeNode);
      shard.snapshots().delete();
    }
  }
}
