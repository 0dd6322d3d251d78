package io.engramdb.node.restore;

import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Prepare;
import io.engramdb.snapshot.archive.LogArchive.History;
import io.engramdb.snapshot.restore.ClusterPlanner.ShardPlan;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Changes the plans of a restore so that it has all parts of each transaction or none. Shards move
 * back until none depends on a record that another lacks. A prepare then counts if its decision
 * remains.
 */
@NullMarked
final class Alignment {

  /** What to restore of a shard: a plan, and then the effects of these prepares. */
  record Part(ShardPlan shard, List<Prepare> decided) {
    static Part of(ShardPlan shard, ClusterCut cut) {
      return new Part(shard, cut.decided(shard.plan().history().shard()));
    }
  }

  private record Removed(SnapshotStore store, RestorePlanner planner, long removedMs) {}

  private final List<ShardPlan> plans;
  private final ClusterCut cut = new ClusterCut();

  /** The planned shards, followed by the removed ones that have been read. */
  private final List<ShardCut> shards = new ArrayList<>();

  private final List<Removed> unread = new ArrayList<>();

  Alignment(RestoreSource source, List<ShardPlan> plans) throws IOException {
    this.plans = plans;
    Map<SnapshotStore, Long> removals = source.removals();
    for (SnapshotStore store : source.stores()) {
      if (plans.stream().noneMatch(each -> each.store().equals(store))) {
        addUnplanned(store, removals.get(store));
      }
    }
    for (ShardPlan each : plans) {
      shards.add(new ShardCut(each));
      cut.endAt(each.plan().history().shard(), each.plan().lastIndex());
    }
  }

  /** A shard has no plan because it was removed, or because it did not exist yet. */
  private void addUnplanned(SnapshotStore store, @Nullable Long removedMs) throws IOException {
    long timeMs = plans.stream().mapToLong(each -> each.plan().lastTimeMs()).max().orElse(0);
    for (History history : store.archive().histories()) {
      RestorePlanner planner = new RestorePlanner(store, history.toString(), Occurrence.LAST);
      if (removedMs == null || (timeMs < removedMs && planner.wasEmptyAt(timeMs))) {
        cut.endAt(history.shard(), -1);
      } else {
        unread.add(new Removed(store, planner, removedMs));
      }
    }
  }

  /**
   * Returns a part for each plan, followed by the removed shards that are needed after all.
   *
   * @param beforeCommand a command that the restore is to stop before, so no prepare may run it
   */
  List<Part> align(@Nullable String beforeCommand, Consumer<String> notes) throws IOException {
    exclude(cut::lacksDependencyOf);
    if (beforeCommand != null) {
      Set<AttemptId> unwanted =
          shards.stream()
              .flatMap(shard -> cut.decided(shard.shard()).stream())
              .filter(prepare -> runs(prepare, beforeCommand))
              .map(Prepare::getId)
              .collect(Collectors.toSet());
      exclude(
          change ->
              cut.lacksDependencyOf(change) || unwanted.contains(change.getDecision().getId()));
    }
    for (ShardCut shard : shards) {
      if (shard.movedBack() > 0) {
        notes.accept(describeMove(shard));
      }
    }
    return restored().stream().map(shard -> Part.of(shard.plan(), cut)).toList();
  }

  private static boolean runs(Prepare prepare, String command) {
    return prepare.getWrites().getEffectsList().stream()
        .anyMatch(effect -> effect.getWords(0).toStringUtf8().equalsIgnoreCase(command));
  }

  private void exclude(Predicate<Change> excluded) throws IOException {
    boolean changed;
    do {
      changed = false;
      for (ShardCut shard : shards) {
        if (shard.exclude(excluded)) {
          cut.endAt(shard.shard(), shard.plan().plan().lastIndex());
          changed = true;
        }
      }
    } while (changed || readRemoved());
    shards.forEach(shard -> cut.put(shard.shard(), shard.records()));
  }

  /**
   * Adds the removed shards whose logs may depend on something that the cut lacks. Those that were
   * removed before all its snapshots cannot.
   */
  private boolean readRemoved() throws IOException {
    long oldestMs = restored().stream().mapToLong(Alignment::baseTimeMs).min().orElse(0);
    List<Removed> recent = unread.stream().filter(each -> each.removedMs() > oldestMs).toList();
    for (Removed each : recent) {
      RestorePlan whole = each.planner().plan(new RestoreTarget.Newest());
      shards.add(new ShardCut(new ShardPlan(each.store(), whole)));
    }
    return unread.removeAll(recent);
  }

  private static long baseTimeMs(ShardCut shard) {
    StoredSnapshot base = shard.plan().plan().base();
    return base == null ? 0 : base.manifest().timeMs();
  }

  /** A removed shard has keys only if it has moved back. */
  private List<ShardCut> restored() {
    List<ShardCut> restored = new ArrayList<>(shards.subList(0, plans.size()));
    shards.stream().skip(plans.size()).filter(each -> each.movedBack() > 0).forEach(restored::add);
    return restored;
  }

  private static String describeMove(ShardCut shard) {
    RestorePlan plan = shard.plan().plan();
    return String.format(
        Locale.ROOT,
        "warning: %s is moved back from index %d to %d, its state of %s, to leave out"
            + " transactions or slot moves of which another shard lacks a part",
        shard.plan().store().description(),
        plan.lastIndex() + shard.movedBack(),
        plan.lastIndex(),
        Instant.ofEpochMilli(plan.lastTimeMs()));
  }
}
