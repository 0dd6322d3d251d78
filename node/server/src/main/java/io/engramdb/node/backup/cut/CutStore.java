package io.engramdb.node.backup.cut;

import io.engramdb.node.backup.v1.CutRequest;
import io.engramdb.node.backup.v1.Part;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.FileHead;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A member's work on files and on the store during a round. It blocks, on one thread. */
public final class CutStore {
  /** A snapshot that was created this long after a round began is from a wrong clock. */
  private static final long MAX_SKEW_MS = 300_000;

  /** A shard's daily snapshots in its store. */
  public interface Series {
    SnapshotStore open() throws IOException;

    /** Uploads a local snapshot with another creation time. */
    StoredSnapshot publish(SnapshotStore store, SnapshotManifest own, long createdMs)
        throws IOException;

    void applyRetention(SnapshotStore store, StoredSnapshot newest) throws IOException;
  }

  private final UUID shard;
  private final SnapshotDirectory directory;
  private final Series series;
  private @Nullable SnapshotManifest held;

  public CutStore(UUID shard, SnapshotDirectory directory, Series series) {
    this.shard = shard;
    this.directory = directory;
    this.series = series;
  }

  /** Describes the newest stored snapshot of the window, if there is one. */
  @Nullable Part find(UUID incarnation, CutRequest request) throws IOException {
    try (SnapshotStore store = series.open()) {
      List<StoredSnapshot> stored = list(store, incarnation, request);
      return stored.isEmpty() ? null : partOf(store, stored.getFirst());
    }
  }

  /** Keeps a local snapshot for {@link #upload}, and describes it. */
  Part hold(UUID incarnation, long index) throws IOException {
    release();
    SnapshotManifest own =
        directory.list().stream()
            .filter(each -> each.incarnation().equals(incarnation) && each.index() == index)
            .findAny()
            .orElseThrow(() -> new IOException("newer snapshots have replaced it"));
    directory.pin(own);
    held = own;
    return partOf(own, FileHead.read(own.name(), visitor -> directory.read(own, visitor)));
  }

  void release() {
    if (held != null) {
      directory.unpin(held);
      held = null;
    }
  }

  Part upload(UUID incarnation, CutRequest request) throws IOException {
    SnapshotManifest own = held;
    if (own == null) {
      throw new IOException("its member holds no snapshot");
    }
    try (SnapshotStore store = series.open()) {
      StoredSnapshot stored = series.publish(store, own, request.getCreatedMs());
      for (StoredSnapshot each : list(store, incarnation, request)) {
        if (request.getReplacedMsList().contains(each.manifest().createdMs())
            && !each.path().equals(stored.path())) {
          store.delete(each);
        }
      }
      return partOf(store, stored);
    } finally {
      release();
    }
  }

  void prune(UUID incarnation, CutRequest request) throws IOException {
    try (SnapshotStore store = series.open()) {
      List<StoredSnapshot> stored = list(store, incarnation, request);
      if (!stored.isEmpty()) {
        series.applyRetention(store, stored.getFirst());
      }
    }
  }

  /** The snapshots of the request's window, newest first. */
  private List<StoredSnapshot> list(SnapshotStore store, UUID incarnation, CutRequest request)
      throws IOException {
    long nowMs = Math.max(request.getRound().getStartedMs(), request.getCreatedMs());
    String folder = SnapshotSeries.AUTOMATIC.folder(new LogArchive.History(shard, incarnation));
    return store.list(folder).stream()
        .filter(each -> each.manifest().createdMs() >= request.getWindowMs())
        .filter(each -> each.manifest().createdMs() <= nowMs + MAX_SKEW_MS)
        .toList();
  }

  private static Part partOf(SnapshotStore store, StoredSnapshot stored) throws IOException {
    return partOf(
        stored.manifest(), FileHead.read(stored.path(), visitor -> store.read(stored, visitor)));
  }

  private static Part partOf(SnapshotManifest manifest, FileHead head) {
    TransactionRecords records = new TransactionRecords();
    head.states().moveInto(records);
    return Part.newBuilder()
        .setIndex(manifest.index())
        .setSlots(Objects.requireNonNullElse(head.slots(), SlotSet.NONE).toString())
        .putAllDependencies(records.dependenciesWithMoves())
        .build();
  }
}
