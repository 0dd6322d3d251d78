package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Finds the stores of a cluster's shards: each shard has a folder in the cluster's store. */
public final class ShardStores {
  /** In the order of names what comes right behind a slash. */
  private static final char BEHIND_SLASH = '/' + 1;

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
    TreeSet<String> folders = folders(url);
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

  static TreeSet<String> folders(StoreUrl url) throws IOException {
    String prefix = SnapshotStore.SHARDS;
    TreeSet<String> folders = new TreeSet<>();
    try (ObjectStore store = ObjectStores.open(url)) {

      String[] after = {""};
      boolean[] more = {true};
      while (more[0]) {
        more[0] = false;
        store.each(
            prefix,
            after[0],
            object -> {
              int slash = object.name().indexOf('/');
              if (slash > 0
                  && object.name().substring(0, slash).matches(prefix + "[1-9][0-9]{0,5}")) {
                folders.add(object.name().substring(0, slash));
              }
              after[0] =
                  slash < 0 ? object.name() : object.name().substring(0, slash) + BEHIND_SLASH;
              more[0] = true;
              return false;
            });
      }
    }
    return folders;
  }
}
