package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.store.ObjectStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Marks the folders of removed shards in a store with an object {@code removed-UNIX_MS}. A restore
 * needs such a folder only for states before that time. The time is in the name, so it can be read
 * without the store's key.
 */
public final class RemovedShards {

  private static final String PREFIX = "removed-";

  private RemovedShards() {}

  /** Records that the shard has owned no slots since this time, unless it is marked already. */
  public static void mark(StoreUrl folder, long timeMs) throws IOException {
    try (ObjectStore store = ObjectStores.open(folder)) {
      if (removedMs(store).isEmpty()) {
        byte[] note = "This shard was removed.\n".getBytes(StandardCharsets.US_ASCII);
        store.put(PREFIX + timeMs, Content.of(note), false);
      }
    }
  }

  /** Removes the mark from a folder that holds nothing else, so that a new cluster can use it. */
  public static void unmarkIfEmpty(StoreUrl folder) throws IOException {
    AtomicBoolean empty = new AtomicBoolean(true);
    try (ObjectStore store = ObjectStores.open(folder)) {
      store.each(
          "",
          "",
          object -> {
            empty.set(object.name().startsWith(PREFIX));
            return empty.get();
          });
    }
    if (empty.get()) {
      unmark(folder);
    }
  }

  static void unmark(StoreUrl folder) throws IOException {
    try (ObjectStore store = ObjectStores.open(folder)) {
      for (StoredObject marker : markers(store)) {
        store.delete(marker.name());
      }
    }
  }

  static OptionalLong removedMs(ObjectStore store) throws IOException {
    return markers(store).stream()
        .mapToLong(marker -> Long.parseLong(marker.name().substring(PREFIX.length())))
        .min();
  }

  private static List<StoredObject> markers(ObjectStore store) throws IOException {
    return store.list(PREFIX).stream()
        .filter(object -> object.name().matches(PREFIX + "[0-9]{1,18}"))
        .toList();
  }

  /** Omits removed shards, unless there are no others: then the user has named one. */
  static List<StoreUrl> exclude(List<StoreUrl> folders) throws IOException {
    if (folders.size() == 1) {
      return folders;
    }
    List<StoreUrl> current = new ArrayList<>();
    for (StoreUrl folder : folders) {
      try (ObjectStore store = ObjectStores.open(folder)) {
        if (removedMs(store).isEmpty()) {
          current.add(folder);
        }
      }
    }
    return current.isEmpty() ? folders : current;
  }
}
