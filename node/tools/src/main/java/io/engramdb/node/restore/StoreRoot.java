package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Accounts for backups at the root of a store that also has a folder {@code shard-1}. In a cluster
 * that grew from one shard, that shard's nodes keep writing to the root, while {@code snapshot
 * create} writes to the folder.
 */
@NullMarked
public final class StoreRoot {
  /**
   * What one place holds, by shard id. Only names are read, so a damaged snapshot counts too.
   *
   * @param newest the file name of the newest snapshot, which starts with its time
   */
  private record Backups(Set<String> archived, Map<String, String> newest) {
    static Backups in(StoreUrl url) throws IOException {
      try (SnapshotStore store = SnapshotStore.open(url)) {
        Map<String, String> newest = new HashMap<>();
        for (SnapshotSeries series : SnapshotSeries.values()) {
          for (StoredObject each : store.objects().list(series.folder() + "/")) {
            String[] path = each.name().split("/", -1);
            if (path.length == 4 && path[3].endsWith(".manifest")) {
              newest.merge(
                  path[1], path[3], BinaryOperator.maxBy(Comparator.<String>naturalOrder()));
            }
          }
        }
        return new Backups(
            store.archive().histories().stream()
                .map(history -> history.shard().toString())
                .collect(Collectors.toSet()),
            newest);
      }
    }

    boolean has(String shard) {
      return archived.contains(shard) || newest.containsKey(shard);
    }
  }

  private StoreRoot() {}

  /** One store per shard; for the first, the one with its archive or its newest snapshot. */
  static List<StoreUrl> storesToRestore(StoreUrl url, boolean needsArchive, Consumer<String> notes)
      throws IOException {
    List<StoreUrl> stores = new ArrayList<>(ShardStores.includingRemoved(url));
    if (stores.contains(url)) {
      return stores;
    }
    Backups root = Backups.in(url);
    if (root.archived.isEmpty() && root.newest.isEmpty()) {
      return stores;
    }
    Backups folder = Backups.in(stores.getFirst());
    if (!isSameShard(root, folder)) {
      notes.accept(
          "warning: %s also has backups of another cluster at its root; they are not restored"
              .formatted(url));
    } else if (needsArchive || hasNewerSnapshot(root, folder)) {
      stores.set(0, url);
    }
    return stores;
  }

  /** The stores of the shards, preceded by the root if it has more snapshots of the first. */
  public static List<StoreUrl> storesToList(StoreUrl url) throws IOException {
    List<StoreUrl> stores = new ArrayList<>(ShardStores.of(url));
    if (!stores.contains(url)) {
      Backups root = Backups.in(url);
      if (!root.newest.isEmpty() && isSameShard(root, Backups.in(stores.getFirst()))) {
        stores.addFirst(url);
      }
    }
    return stores;
  }

  private static boolean isSameShard(Backups root, Backups folder) {
    return folder.archived.isEmpty()
        && !folder.newest.isEmpty()
        && folder.newest.keySet().stream().allMatch(root::has);
  }

  private static boolean hasNewerSnapshot(Backups root, Backups folder) {
    return folder.newest.entrySet().stream()
        .anyMatch(
            each -> root.newest.getOrDefault(each.getKey(), "").compareTo(each.getValue()) > 0);
  }
}
