package io.engramdb.node.restore;

import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.restore.ClusterPlanner;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open snapshot stores that {@code engram up --restore} reads, one per shard. */
record RestoreSource(List<SnapshotStore> stores) implements AutoCloseable {

  static final String OWN_TIMES =
      "each shard is restored to the time of its own snapshot; --to-time gives one moment";

  static RestoreSource open(List<StoreUrl> urls) throws IOException {
    RestoreSource source = new RestoreSource(new ArrayList<>());
    try {
      for (StoreUrl url : urls) {
        source.stores.add(SnapshotStore.open(url));
      }
      return source;
    } catch (IOException e) {
      source.close();
      throw e;
    }
  }

  /**
   * Plans that load one snapshot per shard and no log.
   *
   * @param path which snapshot; null: the newest, if there is one history only
   */
  List<ClusterPlanner.ShardPlan> snapshots(@Nullable String path, Consumer<String> notes)
      throws IOException {
    List<ClusterPlanner.ShardPlan> plans = new ArrayList<>();
    for (SnapshotStore store : stores.size() == 1 ? stores : neededForSnapshots(notes)) {
      StoredSnapshot base =
          path == null ? HistoryChoice.newest(store, "--restore-snapshot ") : store.get(path);
      plans.add(planOf(store, base));
      if (path == null) {
        warnOfLaterWrites(store, base.manifest(), notes);
      }
    }
    if (plans.size() > 1) {
      notes.accept(OWN_TIMES);
    }
    return plans;
  }

  static ClusterPlanner.ShardPlan planOf(SnapshotStore store, StoredSnapshot base) {
    SnapshotManifest manifest = base.manifest();
    String target = "as of " + Instant.ofEpochMilli(manifest.createdMs());
    return new ClusterPlanner.ShardPlan(
        store,
        new RestorePlan(
            base.history(), target, base, List.of(), manifest.index(), manifest.timeMs()));
  }

  static void warnOfLaterWrites(
      SnapshotStore store, SnapshotManifest manifest, Consumer<String> notes) {
    SegmentHead end = archiveEnd(store, manifest);
    if (end != null && end.recordsAfter() > manifest.records()) {
      notes.accept(
          "warning: %s has archived writes after its snapshot; --to-time newest restores them"
              .formatted(store.description()));
    }
  }

  /** A view of these stores, which needs no closing. */
  RestoreSource asOf(Instant requested) {
    List<SnapshotStore> views = new ArrayList<>();
    for (SnapshotStore store : stores) {
      views.add(new SnapshotStore(new StoreAsOf(store.objects(), requested)));
    }
    return new RestoreSource(views);
  }

  /** Returns the time of each removed shard's removal. */
  Map<SnapshotStore, Long> removals() throws IOException {
    Map<SnapshotStore, Long> removals = new HashMap<>();
    for (SnapshotStore store : stores) {
      RemovedShards.removedMs(store.objects()).ifPresent(ms -> removals.put(store, ms));
    }
    return removals;
  }

  /**
   * Omits shards that were removed before the newest snapshots of the others, or added after them.
   * The caller checks that the remaining snapshots cover all slots.
   */
  private List<SnapshotStore> neededForSnapshots(Consumer<String> notes) throws IOException {
    Map<SnapshotStore, Long> removals = removals();
    Set<SnapshotStore> empty = new HashSet<>();
    long oldestMs = Long.MAX_VALUE;
    for (SnapshotStore store : stores) {
      List<StoredSnapshot> all = HistoryChoice.listWithIntactNewest(store, "--restore-snapshot ");
      if (all.isEmpty()) {
        empty.add(store);
      } else if (!removals.containsKey(store)) {
        oldestMs = Math.min(oldestMs, all.getFirst().manifest().createdMs());
      }
    }
    List<SnapshotStore> needed = new ArrayList<>();
    for (SnapshotStore store : stores) {
      Long removedMs = removals.get(store);
      if (removedMs != null && (removedMs <= oldestMs || empty.contains(store))) {
        continue;
      }
      if (empty.contains(store)
          && !store.archive().histories().isEmpty()
          && new RestorePlanner(store, null, Occurrence.LAST).wasEmptyAt(oldestMs)) {
        notes.accept(
            "warning: "
                + store.description()
                + " was added after the snapshots; --to-time newest restores its writes");
      } else {
        needed.add(store);
      }
    }
    return needed.isEmpty() ? stores : needed;
  }

  private static @Nullable SegmentHead archiveEnd(SnapshotStore store, SnapshotManifest manifest) {
    try {
      return store.archive().newest(manifest.shard(), manifest.incarnation(), 0);
    } catch (IOException unreadable) {
      // A damaged archive must not prevent the restore of a snapshot.
      return null;
    }
  }

  /**
   * Brings a snapshot to this machine, whole and compared, or not at all.
   *
   * @param to the file, which must not exist
   * @return what it is, in words
   */
  static String fetch(
      SnapshotStore store,
      StoredSnapshot chosen,
      Path to,
      @Nullable SealKey key,
      RestoreProgress output)
      throws IOException {
    ClusterDisk.requireRoom(to, chosen.manifest().sizeBytes());
    try (RestoreProgress.Meter progress =
        output.meter("fetching", "", chosen.manifest().sizeBytes())) {
      store.download(chosen, to, progress, key);
    }
    return "%s of %s, %d keys, from %s"
        .formatted(
            chosen.path(),
            Instant.ofEpochMilli(chosen.manifest().createdMs()),
            chosen.manifest().keys(),
            store.description());
  }

  @Override
  public void close() {
    stores.forEach(SnapshotStore::close);
  }
}
