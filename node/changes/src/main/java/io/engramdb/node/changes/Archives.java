package io.engramdb.node.changes;

import io.engramdb.node.backup.StoreOpener;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.archive.Segment;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.ShardFolders;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.time.ClockHistory;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Finds the archives of the cluster's shards, and caches their segments. Thread-safe; it blocks.
 */
final class Archives implements AutoCloseable {
  private static final int CACHED_SEGMENTS = 4;

  /** A decoded segment. */
  record Records(SegmentHead head, List<ArchivedRecord> records) {
    boolean contains(LogArchive.History history, long index) {
      return head.shard().equals(history.shard())
          && head.incarnation().equals(history.incarnation())
          && head.firstIndex() <= index
          && index <= head.lastIndex();
    }

    List<ArchivedRecord> from(long index) {
      ArchivedRecord key = new ArchivedRecord((byte) 0, 0, index, 0, new byte[0]);
      int at =
          Collections.binarySearch(records, key, Comparator.comparingLong(ArchivedRecord::index));
      return records.subList(at < 0 ? -at - 1 : at, records.size());
    }
  }

  private final String ownStore;
  private final StoreOpener opener;
  private final Map<UUID, ObjectStore> stores = new ConcurrentHashMap<>();

  /** Outside the memory budget, so the collector may take them. */
  private final Deque<SoftReference<Records>> segments = new ConcurrentLinkedDeque<>();

  /** {@code ownStore} is the directive {@code snapshot-store}, which may be empty. */
  Archives(String ownStore, StoreOpener opener) {
    this.ownStore = ownStore;
    this.opener = opener;
  }

  boolean isConfigured() {
    return !ownStore.isEmpty();
  }

  /**
   * Returns the archive of a shard.
   *
   * @param incarnation null for the only one of a removed shard
   * @param local the node's log if it belongs to the shard
   */
  ArchivedLog open(UUID shard, @Nullable UUID incarnation, @Nullable CommittedLog local)
      throws IOException {
    LogArchive archive = new LogArchive(storeOf(shard, local != null));
    for (LogArchive.History history :
        incarnation == null
            ? archive.histories()
            : List.of(new LogArchive.History(shard, incarnation))) {
      if (history.shard().equals(shard)) {
        return new ArchivedLog(this, archive, history, local);
      }
    }
    throw notArchived();
  }

  /** Returns what the snapshots of a removed shard know of its clock. */
  ClockHistory clockOf(UUID shard, UUID incarnation) throws IOException {
    return new SnapshotStore(storeOf(shard, false))
        .list().stream()
            .map(StoredSnapshot::manifest)
            .filter(each -> each.shard().equals(shard) && each.incarnation().equals(incarnation))
            .map(SnapshotManifest::clock)
            .reduce(ClockHistory.NONE, ClockHistory::newer);
  }

  private ObjectStore storeOf(UUID shard, boolean own) throws IOException {
    ObjectStore known = stores.get(shard);
    if (known != null) {
      return known;
    }
    StoreUrl url = StoreUrl.parse(ownStore);
    ObjectStore store = opener.open(own ? url : folderOf(shard, url)).objects();
    known = stores.putIfAbsent(shard, store);
    if (known == null) {
      return store;
    }
    store.close();
    return known;
  }

  /** Each shard has a folder in the cluster's store, but the first may have the store itself. */
  private StoreUrl folderOf(UUID shard, StoreUrl own) throws IOException {
    StoreUrl root = own.lastName().startsWith(SnapshotStore.SHARDS) ? own.parent() : own;
    List<StoreUrl> candidates = new ArrayList<>(List.of(root));
    ShardFolders.names(root).forEach(name -> candidates.add(root.child(name)));
    for (StoreUrl candidate : candidates) {
      try (ObjectStore store = ObjectStores.open(candidate)) {
        AtomicBoolean found = new AtomicBoolean();
        store.each(LogArchive.folder(shard), "", _ -> !found.compareAndSet(false, true));
        if (found.get()) {
          return candidate;
        }
      }
    }
    throw notArchived();
  }

  static Refusal notArchived() {
    return new Refusal(Status.MISSING, "the shard has been removed, and its log is not archived");
  }

  @Nullable Records cached(LogArchive.History history, long index) {
    for (SoftReference<Records> reference : segments) {
      Records segment = reference.get();
      if (segment != null && segment.contains(history, index)) {
        return segment;
      }
    }
    return null;
  }

  Records load(LogArchive archive, LogArchive.Place place) throws IOException {
    Segment segment = archive.read(place.name());
    List<ArchivedRecord> records = new ArrayList<>();
    segment.read(records::add);
    Records loaded = new Records(segment.head(), records);
    segments.addFirst(new SoftReference<>(loaded));
    if (segments.size() > CACHED_SEGMENTS) {
      segments.pollLast();
    }
    return loaded;
  }

  @Override
  public void close() {
    stores.values().forEach(ObjectStore::close);
  }
}
