package io.engramdb.node.restore;

import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.store.UnreadableSnapshot;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The newest snapshot of a store, if it is clear which one that is.
 *
 * <p>Every cluster that was restored or made anew has a history of its own. If one that began empty
 * uses the store of the one that was lost, the newest snapshot by time is an empty one: so nothing
 * is guessed between histories.
 */
public final class HistoryChoice {
  /** The word for the newest snapshot in a store. */
  private static final String NEWEST = "newest";

  private HistoryChoice() {}

  /** A snapshot by its path, or the newest one. */
  public static StoredSnapshot findInAnyHistory(SnapshotStore store, @Nullable String path)
      throws IOException {
    if (path != null && !path.equals(NEWEST)) {
      return store.get(path);
    }
    List<StoredSnapshot> all = listWithIntactNewest(store, "");
    if (all.isEmpty()) {
      throw new IOException("there is no snapshot in " + store.description());
    }
    return all.getFirst();
  }

  /** A snapshot by its path, or the newest one. */
  public static StoredSnapshot find(SnapshotStore store, String path) throws IOException {
    return path.equals(NEWEST) ? newest(store, "") : store.get(path);
  }

  /**
   * The newest snapshot.
   *
   * @param option what stands before a path to choose it
   * @throws IOException if there is none, or if several histories have one; it lists them
   */
  static StoredSnapshot newest(SnapshotStore store, String option) throws IOException {
    List<UnreadableSnapshot> unreadable = new ArrayList<>();
    List<StoredSnapshot> all = listWithIntactNewest(store, option, unreadable);
    if (all.isEmpty()) {
      throw new IOException("there is no snapshot in " + store.description());
    }
    Map<LogArchive.History, StoredSnapshot> newest = new LinkedHashMap<>();
    Map<LogArchive.History, StoredSnapshot> oldest = new LinkedHashMap<>();
    for (StoredSnapshot each : all) {
      newest.putIfAbsent(each.history(), each);
      oldest.put(each.history(), each);
    }
    if (newest.size() == 1) {
      requireNoColdHistory(unreadable, all.getFirst(), option);
      return all.getFirst();
    }
    StringBuilder text = new StringBuilder(store.description());
    text.append(" has snapshots of %d histories: ".formatted(newest.size()));
    text.append(
        "each cluster that was restored or made anew has its own. Choose the newest of one:");
    newest.forEach(
        (history, each) ->
            text.append(
                "%n  %s, %d keys, history since %s: %s%s"
                    .formatted(
                        created(each),
                        each.manifest().keys(),
                        created(oldest.get(history)),
                        option,
                        each.path())));
    throw new IOException(text.toString());
  }

  /** Lists the snapshots, but never lets an older one stand in for a damaged newest one. */
  static List<StoredSnapshot> listWithIntactNewest(SnapshotStore store, String option)
      throws IOException {
    return listWithIntactNewest(store, option, new ArrayList<>());
  }

  private static List<StoredSnapshot> listWithIntactNewest(
      SnapshotStore store, String option, List<UnreadableSnapshot> unreadable) throws IOException {
    List<StoredSnapshot> all = store.list("", unreadable::add);
    for (UnreadableSnapshot each : unreadable) {
      if (all.isEmpty() || sortKey(each.path()).compareTo(sortKey(all.getFirst().path())) > 0) {
        String older = all.isEmpty() ? "" : "; an older one is: " + option + all.getFirst().path();
        throw new IOException(
            "snapshot %s in %s can't be read: %s%s"
                .formatted(each.path(), store.description(), each.reason(), older));
      }
    }
    return all;
  }

  /** A history counts although its snapshots are cold: it may be that of the lost cluster. */
  private static void requireNoColdHistory(
      List<UnreadableSnapshot> unreadable, StoredSnapshot newest, String option)
      throws IOException {
    for (UnreadableSnapshot each : unreadable.reversed()) {
      if (each.cold() && !each.belongsTo(newest.history())) {
        throw new IOException(
            "the store also has a snapshot of another history: %s%nChoose that, or else: %s%s"
                .formatted(each.reason(), option, newest.path()));
      }
    }
  }

  /** The last part of a path starts with the time or the log position; a seed precedes both. */
  private static String sortKey(String path) {
    return path.equals("seed") ? "" : path.substring(path.lastIndexOf('/') + 1);
  }

  private static Instant created(StoredSnapshot snapshot) {
    return Instant.ofEpochMilli(snapshot.manifest().createdMs());
  }
}
