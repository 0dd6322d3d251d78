package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ShardFolders;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Assigns the folders of a store to the shards of one backup. */
public final class BackupFolders {

  private final StoreUrl root;
  private final Map<String, Integer> numbers = new HashMap<>();
  private final Set<String> existing;

  /**
   * A shard keeps the folder of its earlier snapshots. A single shard uses the root of a store
   * without folders.
   *
   * @param preferred the folder number for each shard id, from 1
   */
  public BackupFolders(StoreUrl root, Map<String, Integer> preferred) throws IOException {
    this.root = root;
    existing = ShardFolders.names(root);
    if (preferred.size() == 1 && existing.isEmpty()) {
      return;
    }
    for (String name : existing) {
      int number = Integer.parseInt(name.substring(SnapshotStore.SHARDS.length()));
      owner(folder(number), preferred.keySet()).ifPresent(id -> numbers.putIfAbsent(id, number));
    }
    preferred.forEach(
        (id, number) -> {
          if (!numbers.containsValue(number)) {
            numbers.putIfAbsent(id, number);
          }
        });
    int free = 1;
    for (String id : preferred.keySet()) {
      while (numbers.containsValue(free) || existing.contains(SnapshotStore.SHARDS + free)) {
        free++;
      }
      numbers.putIfAbsent(id, free);
    }
  }

  private static Optional<String> owner(StoreUrl folder, Set<String> ids) throws IOException {
    try (SnapshotStore store = SnapshotStore.open(folder)) {
      // A manifest has the first 32 digits of the shard id.
      return store.list().stream()
          .findFirst()
          .map(newest -> newest.manifest().shard().toString().replace("-", ""))
          .flatMap(digits -> ids.stream().filter(id -> id.startsWith(digits)).findFirst());
    }
  }

  public StoreUrl of(String shardId) {
    Integer number = numbers.get(shardId);
    return number == null ? root : folder(number);
  }

  /** After a complete backup, marks all other folders and the gaps in the numbering as removed. */
  public void markUnused(long timeMs) throws IOException {
    Set<String> unused = new TreeSet<>(existing);
    int highest = numbers.values().stream().max(Comparator.naturalOrder()).orElse(0);
    IntStream.range(1, highest).forEach(number -> unused.add(SnapshotStore.SHARDS + number));
    for (int number : numbers.values()) {
      unused.remove(SnapshotStore.SHARDS + number);
      RemovedShards.unmark(folder(number));
    }
    for (String name : unused) {
      RemovedShards.mark(root.child(name), timeMs);
    }
  }

  private StoreUrl folder(int number) {
    return root.child(SnapshotStore.SHARDS + number);
  }
}
