package io.engramdb.node.restore;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the sets of snapshots in a cluster's store that a restore could not use. */
@NullMarked
public final class SetVerifier {
  /** A set that would not restore, by the path of one of its snapshots. */
  public record Failure(String path, String reason) {}

  private final ClusterStore store;
  private final SnapshotSets sets;
  private final List<Failure> failures = new ArrayList<>();
  private final Set<StoredSnapshot> checked = new HashSet<>();
  private final NavigableSet<Long> restorableDailyMs = new TreeSet<>();

  private SetVerifier(ClusterStore store) throws IOException {
    this.store = store;
    sets = store.sets();
  }

  /** Checks the newest set, or all. The store of a single shard has none. */
  public static List<Failure> verify(StoreUrl root, boolean all) throws IOException {
    if (ShardStores.includingRemoved(root).equals(List.of(root))) {
      return List.of();
    }
    try (ClusterStore store = new ClusterStore(root, null)) {
      SetVerifier verifier = new SetVerifier(store);
      verifier.checkNewest();
      if (all) {
        verifier.checkOlder();
      }
      return verifier.failures;
    }
  }

  private void checkNewest() throws IOException {
    SnapshotSet newest = sets.newest();
    String problem = newest.members.isEmpty() ? null : problemOf(newest);
    if (problem != null) {
      SnapshotSet older = newest.hasDependencies() ? sets.newestThatAgrees() : null;
      String result =
          older == null
              ? "the newest set would not restore: "
              : "a restore would go back to the set of " + older.oldestTime() + ": ";
      failures.add(new Failure(newest.newest().snapshot().path(), result + problem));
    }
  }

  private void checkOlder() throws IOException {
    List<StoredSnapshot> all = sets.all();
    for (StoredSnapshot each : all) {
      if (checked.contains(each) || isReplaced(each)) {
        continue;
      }
      try {
        SnapshotSet set = sets.containing(each.path());
        String problem = isExpired(each, set, all) ? null : problemOf(set);
        if (problem != null) {
          failures.add(new Failure(each.path(), "its set would not restore: " + problem));
        }
      } catch (SnapshotSets.AmbiguousSetException e) {
        // Clusters may share a store, and each snapshot has been verified by itself.
      }
    }
  }

  /** Whether a later attempt has stored the set of that day. */
  private boolean isReplaced(StoredSnapshot snapshot) {
    long createdMs = snapshot.manifest().createdMs();
    Long laterMs = restorableDailyMs.ceiling(createdMs);
    return snapshot.isAutomatic()
        && laterMs != null
        && laterMs - createdMs <= SnapshotSets.MAX_SPREAD_MS;
  }

  /** Each shard keeps one snapshot beyond the retention period, not always of the same day. */
  private static boolean isExpired(
      StoredSnapshot snapshot, SnapshotSet set, List<StoredSnapshot> all) {
    return !set.missingSlots().isEmpty()
        && all.reversed().stream()
            .filter(each -> each.isAutomatic() && each.history().equals(snapshot.history()))
            .limit(1)
            .anyMatch(snapshot::equals);
  }

  private @Nullable String problemOf(SnapshotSet set) throws IOException {
    set.members.forEach(each -> checked.add(each.snapshot()));
    try {
      if (!set.agrees()) {
        store.alignThroughArchive(set, false, _ -> {});
      }
    } catch (ArchiveException e) {
      return SetPlanner.refusal(set, e);
    }
    if (set.newest().snapshot().isAutomatic()) {
      restorableDailyMs.add(set.newest().createdMs());
    }
    return null;
  }
}
