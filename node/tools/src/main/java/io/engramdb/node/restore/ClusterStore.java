package io.engramdb.node.restore;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.restore.ClusterPlanner;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The open stores of a cluster's shards, with their snapshots and their archives. */
@NullMarked
final class ClusterStore implements AutoCloseable {
  private final StoreUrl root;
  private final @Nullable Instant viewTime;
  private final Map<StoreUrl, SnapshotStore> open = new HashMap<>();

  /** With a time, the stores appear {@linkplain StoreAsOf as of} then. */
  ClusterStore(StoreUrl root, @Nullable Instant viewTime) {
    this.root = root;
    this.viewTime = viewTime;
  }

  /** The result needs no closing. */
  private RestoreSource source(List<StoreUrl> urls, boolean usesView) throws IOException {
    List<SnapshotStore> stores = new ArrayList<>();
    for (StoreUrl url : urls) {
      SnapshotStore store = open.get(url);
      if (store == null) {
        store = SnapshotStore.open(url);
        open.put(url, store);
      }
      stores.add(store);
    }
    RestoreSource source = new RestoreSource(stores);
    return usesView && viewTime != null ? source.asOf(viewTime) : source;
  }

  SnapshotSets sets() throws IOException {
    SnapshotSets sets = new SnapshotSets();
    List<StoreUrl> shards = ShardStores.includingRemoved(root);
    boolean usesRootToo =
        !shards.contains(root) && StoreRoot.storesToRestore(root, true, _ -> {}).contains(root);
    for (StoreUrl each : shards) {
      boolean hasTwo = usesRootToo && each.equals(shards.getFirst());
      sets.add(source(hasTwo ? List.of(root, each) : List.of(each), true).stores());
    }
    return sets;
  }

  /** For each shard, the store that has its newest snapshot. */
  RestoreSource newestStores() throws IOException {
    return source(StoreRoot.storesToRestore(root, false, _ -> {}), true);
  }

  /**
   * Plans the restore of all shards to the time of a set's newest snapshot.
   *
   * @param usesView false to include what was archived after the view's time
   * @throws ArchiveException if the archives do not allow that
   */
  List<Alignment.Part> alignThroughArchive(
      SnapshotSet set, boolean usesView, Consumer<String> notes) throws IOException {
    RestoreSource source = source(StoreRoot.storesToRestore(root, true, _ -> {}), usesView);
    List<ClusterPlanner.ShardPlan> plans =
        new ClusterPlanner(source.stores(), source.removals(), Occurrence.LAST, notes)
            .at(set.cut.newestSnapshotMs());
    if (!set.missingSlots().isEmpty()
        && plans.size() <= set.members.size()
        && set.members.stream().noneMatch(set::isAhead)) {
      throw new ArchiveException("no shard in the store has archived those slots");
    }
    return new Alignment(source, plans).align(null, notes);
  }

  @Override
  public void close() {
    open.values().forEach(SnapshotStore::close);
  }
}
