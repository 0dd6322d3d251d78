package io.engramdb.snapshot.restore;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Plans the restore of all shards of a cluster to one moment. Shards have separate logs, so the
 * moment is a time, and as exact as the clocks of their primaries agree.
 */
@NullMarked
public final class ClusterPlanner {
  /**
   * Precedes the latest time that the archives reach. Programs without these options replace it.
   */
  public static final String LATEST_TIME_ADVICE =
      ": run engram snapshot archive if the cluster is up, or restore with only --to-time";

  /** Commands that a client sends to each primary in turn, as one operation. */
  private static final Set<String> BROADCAST = Set.of("FLUSHALL", "FLUSHDB", "FUNCTION");

  /** Executions on two shards this close together belong to one broadcast. */
  private static final long BROADCAST_GAP_MS = 1000;

  /** The same if no shard wrote in between, so that going back loses no write. */
  private static final long IDLE_BROADCAST_GAP_MS = 60_000;

  /** How far back the first round of a search looks. */
  private static final long RECENT_MS = 3_600_000;

  private final Map<RestorePlanner, SnapshotStore> shards = new LinkedHashMap<>();
  private final Map<RestorePlanner, Long> removedMs = new HashMap<>();
  private final Consumer<String> notes;

  /** The plan of one shard, and the store that it reads. */
  public record ShardPlan(SnapshotStore store, RestorePlan plan) {}

  private record Execution(RestorePlanner shard, RestorePlanner.Match match) {
    long timeMs() {
      return match.timeMs();
    }
  }

  /**
   * Lists the stores.
   *
   * @param stores one per shard; the caller closes them
   * @param notes receives what the user must know about the chosen moment
   */
  public ClusterPlanner(List<SnapshotStore> stores, Consumer<String> notes) throws IOException {
    this(stores, Map.of(), notes);
  }

  /**
   * Lists the stores of a cluster that has lost shards in a scale-in.
   *
   * @param removals for each removed shard, the time since which it has owned no slots
   */
  public ClusterPlanner(
      List<SnapshotStore> stores, Map<SnapshotStore, Long> removals, Consumer<String> notes)
      throws IOException {
    this(stores, removals, Occurrence.ONLY, notes);
  }

  /** The same with a choice for times that a step of the clocks has made unclear. */
  public ClusterPlanner(
      List<SnapshotStore> stores,
      Map<SnapshotStore, Long> removals,
      Occurrence occurrence,
      Consumer<String> notes)
      throws IOException {
    this.notes = notes;
    for (SnapshotStore store : stores) {
      Long removed = removals.get(store);
      if (removed != null && store.archive().histories().isEmpty()) {
        continue;
      }
      RestorePlanner planner = new RestorePlanner(store, null, occurrence);
      planner.pinListing();
      shards.put(planner, store);
      if (removed != null) {
        removedMs.put(planner, removed);
      }
    }
  }

  /** Everything that is archived; notes it if that is not the state of one moment. */
  public List<ShardPlan> newest() throws IOException {
    List<ShardPlan> plans = new ArrayList<>();
    for (Map.Entry<RestorePlanner, SnapshotStore> shard : shards.entrySet()) {
      if (!removedMs.containsKey(shard.getKey())) {
        plans.add(new ShardPlan(shard.getValue(), shard.getKey().plan(new RestoreTarget.Newest())));
      }
    }
    long commonMs = commonMs();
    if (plans.stream().anyMatch(each -> each.plan().lastTimeMs() > commonMs)) {
      notes.accept(
          "warning: the archives end at different times, and each shard is restored to its own end;"
              + " for one moment use --to-time "
              + Instant.ofEpochMilli(commonMs));
    }
    return plans;
  }

  /** The state at a time. Shards that had no data yet get no plan. */
  public List<ShardPlan> at(long ms) throws IOException {
    return plans(ms, Map.of());
  }

  /**
   * The state before the last execution of a command on any shard; for a broadcast, before it
   * reached the first shard.
   *
   * @param untilMs later executions are ignored; {@link Long#MAX_VALUE} for no limit
   */
  public List<ShardPlan> before(RecordSearch search, String command, long untilMs)
      throws IOException {
    List<Execution> executions = lastExecutions(search, command, untilMs);
    requireChosenOccurrence(executions.getFirst().match(), command);
    boolean broadcast = BROADCAST.contains(command.toUpperCase(Locale.ROOT));
    long momentMs = executions.getFirst().timeMs();
    for (Execution each : executions) {
      if (broadcast && isSameBroadcast(each.timeMs(), momentMs)) {
        momentMs = Math.min(momentMs, each.timeMs());
      }
    }
    notes.accept(
        "all shards as of %s, before %s, the last until %s"
            .formatted(
                Instant.ofEpochMilli(momentMs),
                command,
                Instant.ofEpochMilli(Math.min(untilMs, commonMs()))));
    Map<RestorePlanner, RestorePlan> exact = new HashMap<>();
    for (Execution each : executions) {
      if (each.timeMs() == momentMs) {
        exact.put(
            each.shard(),
            each.shard().beforeMatch(each.match(), command, searchLimit(each.shard(), untilMs)));
      } else if (broadcast && each.timeMs() < momentMs) {
        notes.accept(
            "warning: an earlier %s in %s stays in effect; to undo it too, add --to-time %s"
                .formatted(
                    command, each.shard().description(), Instant.ofEpochMilli(each.timeMs())));
      }
    }
    return plans(momentMs, exact);
  }

  /**
   * The last execution per shard, newest first. The recent log is searched first, so that a shard
   * that never ran the command rarely has its whole archive read.
   */
  private List<Execution> lastExecutions(RecordSearch search, String command, long untilMs)
      throws IOException {
    List<RestorePlanner> pending = new ArrayList<>();
    for (RestorePlanner shard : shards.keySet()) {
      if (!shard.wasEmptyAt(untilMs)) {
        pending.add(shard);
      }
    }
    long endMs = Math.min(untilMs, commonMs());
    List<Execution> found = new ArrayList<>();
    long neededMs = 0;
    for (int round = 0; round < 2 && (round == 0 || neededMs < endMs - RECENT_MS); round++) {
      for (RestorePlanner shard : List.copyOf(pending)) {
        long sinceMs = round == 0 ? endMs - RECENT_MS : neededMs;
        RestorePlanner.Match match =
            shard.lastMatch(search, command, sinceMs, searchLimit(shard, untilMs));
        if (match != null) {
          found.add(new Execution(shard, match));
          pending.remove(shard);
          neededMs = Math.max(neededMs, match.timeMs() - shards.size() * IDLE_BROADCAST_GAP_MS);
        }
      }
    }
    if (found.isEmpty()) {
      throw new ArchiveException(
          "no %s on any shard until %s".formatted(command, Instant.ofEpochMilli(endMs)));
    }
    found.sort(Comparator.comparingLong((Execution each) -> each.match().correctedMs()).reversed());
    return found;
  }

  /** The other shards are restored by time, which must mean the same moment. */
  private void requireChosenOccurrence(RestorePlanner.Match match, String command)
      throws IOException {
    if (shards.size() > 1
        && match.clock().correctedMs(match.clock().locate(match.timeMs())) != match.correctedMs()) {
      throw new ArchiveException(
          "the last %s ran at another occurrence of %s; change --occurrence"
              .formatted(command, Instant.ofEpochMilli(match.timeMs())));
    }
  }

  private boolean isSameBroadcast(long earlierMs, long laterMs) throws IOException {
    long gapMs = laterMs - earlierMs;
    if (gapMs <= BROADCAST_GAP_MS) {
      return gapMs >= -BROADCAST_GAP_MS;
    }
    if (gapMs > IDLE_BROADCAST_GAP_MS) {
      return false;
    }
    for (RestorePlanner shard : shards.keySet()) {
      long ms = Math.min(laterMs - 1, shard.coveredMs());
      if (!shard.wasEmptyAt(ms)
          && shard.plan(new RestoreTarget.Time(ms)).lastTimeMs() > earlierMs) {
        return false;
      }
    }
    return true;
  }

  private List<ShardPlan> plans(long ms, Map<RestorePlanner, RestorePlan> exact)
      throws IOException {
    List<ShardPlan> plans = new ArrayList<>();
    for (Map.Entry<RestorePlanner, SnapshotStore> entry : shards.entrySet()) {
      RestorePlanner shard = entry.getKey();
      if (wasRemoved(shard, ms)) {
        continue;
      }
      RestorePlan plan = exact.get(shard);
      if (plan != null) {
        plans.add(new ShardPlan(entry.getValue(), plan));
      } else if (!shard.reaches(ms)) {
        throw new ArchiveException(
            ("the archive in %s does not reach %s" + LATEST_TIME_ADVICE + " %s")
                .formatted(
                    shard.description(),
                    Instant.ofEpochMilli(ms),
                    Instant.ofEpochMilli(commonMs())));
      } else if (shard.wasEmptyAt(ms)) {
        notes.accept(shard.description() + " had no data yet");
      } else {
        plans.add(new ShardPlan(entry.getValue(), shard.plan(new RestoreTarget.Time(ms))));
      }
    }
    if (plans.isEmpty()) {
      throw new ArchiveException("no shard had data yet at " + Instant.ofEpochMilli(ms));
    }
    return plans;
  }

  private boolean wasRemoved(RestorePlanner shard, long ms) throws IOException {
    Long removed = removedMs.get(shard);
    if (removed == null) {
      return false;
    }
    for (RestorePlanner other : shards.keySet()) {
      if (!removedMs.containsKey(other) && !other.clock().steps().isEmpty()) {
        return other.clock().isAfterRemoval(ms, removed, shard.clock());
      }
    }
    return removed <= ms;
  }

  /** The archive of a removed shard is complete although it ends early. */
  private long searchLimit(RestorePlanner shard, long untilMs) throws IOException {
    return wasRemoved(shard, untilMs) ? Math.min(untilMs, shard.coveredMs()) : untilMs;
  }

  /** The newest time that all archives reach. */
  private long commonMs() throws IOException {
    long ms = Long.MAX_VALUE;
    for (RestorePlanner shard : shards.keySet()) {
      if (!removedMs.containsKey(shard)) {
        ms = Math.min(ms, shard.coveredMs());
      }
    }
    return ms;
  }
}
