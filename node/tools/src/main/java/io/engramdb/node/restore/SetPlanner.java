package io.engramdb.node.restore;

import io.engramdb.node.restore.Alignment.Part;
import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Plans the restore of a cluster from its snapshots, also if they disagree. */
@NullMarked
record SetPlanner(ClusterStore store, RestoreRequest request, Consumer<String> notes) {
  /** Whether the newest snapshots may be taken one by one, as without transactions. */
  static boolean areIndependent(StoreUrl root) throws IOException {
    try (ClusterStore store = new ClusterStore(root, null)) {
      SnapshotSet newest = store.sets().newest();
      return !newest.hasDependencies() || (!newest.hasTransactions() && newest.agrees());
    }
  }

  List<Part> plan() throws IOException {
    String path = request.snapshot();
    if (path == null) {
      requireClearNewest();
    }
    SnapshotSets sets = store.sets();
    SnapshotSet wanted = path == null ? sets.newest() : sets.containing(path);
    if (wanted.members.isEmpty()) {
      throw new IOException("there is no snapshot in " + request.urls().getFirst());
    }
    if (wanted.agrees()) {
      return partsOf(wanted);
    }
    boolean isForced = request.allowsPartialTransactions() && wanted.missingSlots().isEmpty();
    SnapshotSet older = path == null && !isForced ? sets.newestThatAgrees() : null;
    try {
      // Separate restores must choose alike. Without a choice, they may wait for the archive.
      return throughArchive(wanted, isForced || older != null);
    } catch (ArchiveException e) {
      if (isForced) {
        new UnsettledTransactions(wanted).describe().forEach(notes);
        return partsOf(wanted);
      }
      if (older == null) {
        throw new IOException(refusal(wanted, e), e);
      }
      notes.accept(
          "warning: restoring the older snapshots of %s, not the newest of %s: %s"
              .formatted(
                  older.oldestTime(),
                  Instant.ofEpochMilli(wanted.newest().createdMs()),
                  refusal(wanted, e)));
      return partsOf(older);
    }
  }

  /** Fails if a shard's newest snapshot is damaged, or if it has several histories. */
  private void requireClearNewest() throws IOException {
    RestoreSource source = store.newestStores();
    Set<SnapshotStore> removed = source.removals().keySet();
    for (SnapshotStore each : source.stores()) {
      if (removed.contains(each)) {
        continue;
      }
      if (HistoryChoice.listWithIntactNewest(each, "--restore-snapshot ").isEmpty()) {
        notes.accept(
            "warning: %s has no snapshot; --to-time newest restores its archived writes"
                .formatted(each.description()));
      } else {
        HistoryChoice.newest(each, "--restore-snapshot ");
      }
    }
  }

  private List<Part> partsOf(SnapshotSet set) {
    if (request.snapshot() == null) {
      set.members.forEach(
          each -> RestoreSource.warnOfLaterWrites(each.store(), each.snapshot().manifest(), notes));
    }
    if (set.members.stream().anyMatch(each -> each.createdMs() != set.newest().createdMs())) {
      notes.accept(RestoreSource.OWN_TIMES);
    }
    return set.parts();
  }

  private List<Part> throughArchive(SnapshotSet set, boolean usesView) throws IOException {
    List<String> details = new ArrayList<>();
    List<Part> parts = store.alignThroughArchive(set, usesView, details::add);
    notes.accept(
        set.problem()
            + ", so the archive brings all to "
            + Instant.ofEpochMilli(set.cut.newestSnapshotMs()));
    details.forEach(notes);
    return parts;
  }

  static String refusal(SnapshotSet set, ArchiveException cause) {
    String option =
        set.missingSlots().isEmpty()
            ? " engram restore --allow-partial-transactions restores them anyway, and names the"
                + " transactions that it cannot settle."
            : " To restore one shard alone, name its folder.";
    return set.problem()
        + "."
        + option
        + " A set from engram snapshot create needs no archive. The archive cannot align these: "
        + cause.getMessage();
  }
}
