package io.engramdb.node.region.journal;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.conflict.Footprint;
import io.engramdb.node.region.conflict.LossFinder;
import io.engramdb.node.region.conflict.Write;
import io.engramdb.node.shard.FeatureShard;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the writes that concurrent ones have replaced or voided, on a primary. It changes no
 * journal, and nothing of it is replicated. Shard thread only.
 */
final class ConflictDetector {
  /** How long a race waits for a third region, whose write may lie between its two. */
  static final long MAX_WAIT_MS = 10_000;

  private static final int USUAL_BYTES = 8 << 20;

  /** The operations that one tick judges; a few milliseconds. */
  private static final int SLICE = 8192;

  private record Key(int database, Bytes name) {}

  private record Range(Stamp first, Stamp last) {
    Range plus(Range other) {
      return new Range(Stamp.min(first, other.first), Stamp.max(last, other.last));
    }

    boolean contains(Stamp stamp) {
      return !first.isAfter(stamp) && !stamp.isAfter(last);
    }
  }

  final ConflictLog log = new ConflictLog();

  private final FeatureShard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final Supplier<Set<Integer>> peers;
  private final FailedOperations failures;

  /** The oldest comes first. */
  private final LinkedHashMap<Key, Race> open = new LinkedHashMap<>();

  private final ArrayDeque<Race> judging = new ArrayDeque<>();
  private long bytes;

  /** By region, the operations that were left to the log since no key had a gap. */
  private final Map<Integer, Range> deferred = new HashMap<>();

  /** Another primary may have left operations to the log, and nothing tells which. */
  private boolean hasInheritedGaps;

  private int generation;

  ConflictDetector(
      FeatureShard shard, JournalState state, Backlog backlog, Supplier<Set<Integer>> peers) {
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.peers = peers;
    failures = new FailedOperations(shard, state, log);
  }

  /** Call it on a primary, before anything is folded or deferred. */
  void update() {
    boolean hasGaps = state.journals.spills().gaps() > 0;
    int current = backlog.update();
    if (current != generation) {
      generation = current;
      hasInheritedGaps = hasGaps;
      state.scratch(shard.commandTable()).onFailure = failures;
    }
    if (!hasGaps) {
      hasInheritedGaps = false;
      deferred.clear();
    }
  }

  /** Notes a remote operation that is left to a {@link Reread}. */
  void deferring(Operation operation) {
    Stamp stamp = operation.stamp();
    deferred.merge(stamp.region(), new Range(stamp, stamp), Range::plus);
  }

  GapConflicts forReread() {
    update();
    return new GapConflicts(
        state, this::wasDeferred, journal -> finderFor(journal.database, journal.key));
  }

  private boolean wasDeferred(Stamp stamp) {
    Range range = deferred.get(stamp.region());
    return hasInheritedGaps || (range != null && range.contains(stamp));
  }

  /** Call it before the journal gets a remote operation that is late or a PUT. */
  void arriving(Journal journal, Operation operation) {
    Stamp stamp = operation.stamp();
    boolean isLate = journal.isLate(stamp);
    boolean dropsHistory = operation.isPut() && !journal.isVoid(stamp) && hasThirdRegion();
    boolean mayHaveOwn = journal.floor.region() == state.ownId || journal.operationCount() > 0;
    if (!(isLate || dropsHistory) || (!mayHaveOwn && !open.containsKey(keyOf(journal)))) {
      return;
    }
    Race race = raceOf(journal);
    long before = race.sizeBytes();
    if (race.hasRivalAfter(dropsHistory ? Stamp.ZERO : stamp, journal, state.ownId)) {
      boolean mayVoid = journal.isVoid(stamp) || hasThirdRegion();
      race.collect(journal, state, mayVoid && journal.floor.region() == state.ownId);
      if (isLate) {
        race.addLate(journal, operation, state.ownMark(), types());
      }
    }
    grew(race.sizeBytes() - before);
  }

  /** Call it before the journal gets an own PUT, which drops all that it holds. */
  void putting(Journal journal, Operation put) {
    if ((journal.hasGap() || journal.awaitsRoom) && !put.isEviction()) {
      // The live value lacks operations that have arrived, so no client has seen them.
      int origin = deferred.size() == 1 ? deferred.keySet().iterator().next() : 0;
      Write lost = new Write(new Stamp(0, 0, origin), "");
      log.of(journal.database, journal.key)
          .lost(lost, Footprint.writeOf(put.stamp(), put.command()), 1);
    }
    // A remote operation may have replaced a third region's write that has yet to arrive.
    if (hasThirdRegion() && hasRemoteOperation(journal) && !put.isEviction()) {
      Race race = raceOf(journal);
      long before = race.sizeBytes();
      race.collect(journal, state, false);
      grew(race.sizeBytes() - before);
    }
  }

  private boolean hasThirdRegion() {
    return peers.get().size() > 1;
  }

  private boolean hasRemoteOperation(Journal journal) {
    return (journal.floor.isAfter(Stamp.ZERO) && journal.floor.region() != state.ownId)
        || (journal.operationCount() > 0
            && journal.operations().stream().anyMatch(it -> it.stamp().region() != state.ownId));
  }

  private static Key keyOf(Journal journal) {
    return new Key(journal.database, Bytes.wrap(journal.key));
  }

  private Race raceOf(Journal journal) {
    return open.computeIfAbsent(
        keyOf(journal),
        _ -> {
          Race race = new Race(journal, shard.time().steadyMs());
          bytes += race.sizeBytes();
          return race;
        });
  }

  /** Without room, the oldest races are judged early. What the journals hold too costs nothing. */
  private void grew(long addedBytes) {
    bytes += addedBytes;
    while (bytes > limitBytes() + state.journals.operationBytes()) {
      if (judging.isEmpty()) {
        beginJudging(open.pollFirstEntry().getValue());
      }
      judgeNext();
    }
  }

  private int limitBytes() {
    return shard.memory().budget().queueLimitBytes(USUAL_BYTES);
  }

  /** Judges some of the races that are complete or have waited long enough. */
  void tick(Supplier<Stamp> stableTime) {
    long nowMs = shard.time().steadyMs();
    if (!open.isEmpty()) {
      Stamp stable = stableTime.get();
      for (Iterator<Race> races = open.values().iterator(); races.hasNext(); ) {
        Race race = races.next();
        if (!race.newest().isAfter(stable) || nowMs - race.openedMs >= MAX_WAIT_MS) {
          races.remove();
          beginJudging(race);
        }
      }
    }
    for (int left = SLICE; left > 0 && !judging.isEmpty(); left--) {
      judgeNext();
    }
    log.warnIfDue(nowMs);
  }

  /** Judges all races now, because no tick follows. */
  void finish() {
    open.values().forEach(this::beginJudging);
    open.clear();
    while (!judging.isEmpty()) {
      judgeNext();
    }
  }

  private void beginJudging(Race race) {
    race.beginJudging(finderFor(race.database, race.key));
    judging.add(race);
  }

  private void judgeNext() {
    if (!judging.getFirst().judgeNext(types())) {
      bytes -= judging.removeFirst().sizeBytes();
    }
  }

  private LossFinder finderFor(int database, byte[] key) {
    return new LossFinder(state.ownId, limitBytes(), log.of(database, key));
  }

  private ModuleTypes types() {
    return state.keyspaces.modules().types();
  }
}
