package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SnapshotChunk;
import io.engramdb.node.base.SlotSet;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Downloads a snapshot of every shard and publishes it in a store. The caller accesses the store
 * itself, so the admin API cannot make a member write to a path or URL.
 */
public final class ClusterBackup {

  /** Receives progress and results. */
  public interface Listener {
    void progress(String message);

    void stored(StoredSnapshot snapshot, String store);
  }

  private final ClusterConnection connection;
  private final Duration timeout;
  private final Listener listener;

  /** The timeout applies to taking and downloading each shard's snapshot. */
  public ClusterBackup(ClusterConnection connection, Duration timeout, Listener listener) {
    this.connection = connection;
    this.timeout = timeout;
    this.listener = listener;
  }

  public void run(StoreUrl root) throws IOException {
    ObservedCluster cluster = connection.observeDataNodes();
    List<SlotSet> slots = cluster.settledSlots();
    cluster.shards().forEach(ClusterBackup::requireSource);
    List<StoreUrl> stores = stores(root, cluster.shards());
    List<Long> takenMs = new ArrayList<>();
    for (int i = 0; i < stores.size(); i++) {
      try (SnapshotStore store = SnapshotStore.open(stores.get(i))) {
        store.objects().ping();
        takenMs.add(backUp(cluster.shards().get(i), store));
      }
    }
    ObservedCluster after = connection.observeDataNodes();
    if (!after.shards().stream()
        .map(ObservedShard::slots)
        .collect(Collectors.toSet())
        .equals(Set.copyOf(slots))) {
      throw new AdminException(Reason.OPERATION_FAILED, "slots moved during the backup; repeat it");
    }
    for (int i = 0; i < stores.size(); i++) {
      recordBackup(after.shard(cluster.shards().get(i).id()), takenMs.get(i));
    }
  }

  /** A shard keeps the folder of its earlier snapshots even if the order of shards has changed. */
  private static List<StoreUrl> stores(StoreUrl root, List<ObservedShard> shards)
      throws IOException {
    if (shards.size() == 1) {
      return List.of(root);
    }
    Map<String, StoreUrl> used = new HashMap<>();
    List<StoreUrl> free = new ArrayList<>();
    for (int number = 1; number <= shards.size(); number++) {
      StoreUrl folder = root.child(SnapshotStore.SHARDS + number);
      Optional<String> owner = owner(folder, shards);
      if (owner.isEmpty() || used.putIfAbsent(owner.get(), folder) != null) {
        free.add(folder);
      }
    }
    return shards.stream()
        .map(shard -> used.computeIfAbsent(shard.id(), _ -> free.removeFirst()))
        .toList();
  }

  private static Optional<String> owner(StoreUrl folder, List<ObservedShard> shards)
      throws IOException {
    try (SnapshotStore store = SnapshotStore.open(folder)) {
      store.objects().ping();
      // A manifest has the first 32 digits of the shard id.
      return store.list().stream()
          .findFirst()
          .map(newest -> newest.manifest().shard().toString().replace("-", ""))
          .flatMap(
              digits ->
                  shards.stream()
                      .map(ObservedShard::id)
                      .filter(id -> id.startsWith(digits))
                      .findFirst());
    }
  }

  /** Returns snapshotters, then replicas, then the primary, whose clients would notice most. */
  private static List<ObservedMember> sources(ObservedShard shard) {
    return shard.members().stream()
        .filter(
            member ->
                member.up()
                    && member.status() != null
                    && member.info().getRole() != MemberRole.LOG_VOTER)
        .sorted(
            Comparator.comparing(ObservedMember::primary)
                .thenComparing(member -> member.info().getRole() == MemberRole.DATA))
        .toList();
  }

  private static void requireSource(ObservedShard shard) {
    if (sources(shard).isEmpty()) {
      throw new AdminException(
          Reason.UNAVAILABLE, "no data node of shard " + shard.id() + " is available");
    }
  }

  private long backUp(ObservedShard shard, SnapshotStore store) throws IOException {
    Path file = Files.createTempFile("engram-snapshot-", ".rdb");
    file.toFile().deleteOnExit();
    try {
      SnapshotChunk header = download(shard, file);
      SnapshotManifest manifest = SnapshotManifest.decode(header.getManifest().toByteArray());
      listener.stored(store.publish(SnapshotSeries.MANUAL, manifest, file), store.description());
      return header.getTakenUnixMs();
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private SnapshotChunk download(ObservedShard shard, Path file) throws IOException {
    Iterator<ObservedMember> sources = sources(shard).iterator();
    while (true) {
      ObservedMember source = sources.next();
      listener.progress(source.name() + " makes a snapshot");
      try {
        return connection.client(source).createSnapshot(shard.commitIndex(), file, timeout);
      } catch (AdminException e) {
        if (!e.isRetryable() || !sources.hasNext()) {
          throw e;
        }
        listener.progress(e.getMessage());
      }
    }
  }

  private void recordBackup(ObservedShard shard, long takenMs) {
    for (ObservedMember member : sources(shard)) {
      try {
        connection.client(member).recordBackup(takenMs);
      } catch (AdminException e) {
        listener.progress(
            "warning: " + member.name() + " did not record the backup: " + e.getMessage());
      }
    }
  }
}
