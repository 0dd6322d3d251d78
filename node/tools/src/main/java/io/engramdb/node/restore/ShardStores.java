package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.ShardFolders;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;

/** Finds the stores of a cluster's shards: each shard has a folder in the cluster's store. */
public final class ShardStores {
  private ShardStores() {}

  /** Returns the stores of the shards that have not been removed. */
  public static List<StoreUrl> of(StoreUrl url) throws IOException {
    return RemovedShards.exclude(includingRemoved(url));
  }

  /**
   * The stores in the order of their shards; the store itself if it is that of a single shard.
   *
   * @throws IOException if there is a later shard and not an earlier one: without it a part of the
   *     keys would be missing
   */
  static List<StoreUrl> includingRemoved(StoreUrl url) throws IOException {
    try (ObjectStore store = ObjectStores.open(url)) {
      store.check();
    }
    NavigableSet<String> folders = ShardFolders.names(url);
    if (folders.isEmpty()) {
      return List.of(url);
    }
    List<StoreUrl> stores = new ArrayList<>();
    for (int shard = 0; !folders.isEmpty(); shard++) {
      String name = SnapshotStore.SHARDS + (shard + 1);
      if (shard == 0 && !folders.contains(name) && holdsMore(url)) {
        // The cluster began with one shard, which has the store for itself.
        stores.add(url);
        continue;
      }
      if (!folders.remove(name)) {
        throw new IOException(
            url + " has " + String.join(", ", folders) + ", but nothing of " + name);
      }
      stores.add(url.child(name));
    }
    return stores;
  }

  /** Whether something is not in the folder of a shard. */
  private static boolean holdsMore(StoreUrl url) throws IOException {
    boolean[] found = {false};
    try (ObjectStore store = ObjectStores.open(url)) {
      store.each(
          "",
          "",
          object -> {
            found[0] = !object.name().startsWith(SnapshotStore.SHARDS);
            return false;
          });
    }
    return found[0];
  }
}
