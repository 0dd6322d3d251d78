package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.restore.BackupFolders;
import io.engramdb.node.restore.ClusterCut;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Publishes a snapshot of every shard in a store, with each transaction in all or in none. */
public final class ClusterBackup {

  /** A snapshot and the description of its store. */
  public record Stored(StoredSnapshot snapshot, String store) {}

  /** A shard's snapshot. An idle shard may repeat one that the store has, which is not new. */
  private record Part(String shard, StoreUrl folder, Stored stored, long takenMs, boolean isNew) {}

  private static final int MAX_ATTEMPTS = 3;

  private final ClusterAccess connection;
  private final Duration timeout;
  private final Progress listener;

  /** The timeout applies to taking and downloading each shard's snapshot. */
  public ClusterBackup(ClusterAccess connection, Duration timeout, Progress listener) {
    this.connection = connection;
    this.timeout = timeout;
    this.listener = listener;
  }

  public List<Stored> run(StoreUrl root) {
    try {
      return publish(root);
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "the backup failed", e);
    }
  }

  private List<Stored> publish(StoreUrl root) throws IOException {
    ObservedCluster cluster = connection.observeDataNodes();
    cluster.shards().forEach(ClusterBackup::requireSource);
    Set<SlotSet> slots = Set.copyOf(cluster.settledSlots());
    BackupFolders folders = new BackupFolders(root, cluster.numbers());
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      List<Part> parts = Collections.synchronizedList(new ArrayList<>());
      boolean keep = !TransactionPause.isNeeded(cluster);
      try {
        takeAll(cluster, folders, parts);
        cluster = connection.observeDataNodes();
        requireSlots(cluster, slots);
        keep = !TransactionPause.isNeeded(cluster) || isConsistent(parts);
      } finally {
        if (!keep) {
          discard(parts);
        }
      }
      if (keep) {
        return complete(cluster, folders, parts);
      }
      listener.message("a transaction across shards came between the snapshots");
    }
    throw new AdminException(
        Reason.BUSY, "the shards did not begin their snapshots together; repeat the backup");
  }

  private static void requireSlots(ObservedCluster cluster, Set<SlotSet> slots) {
    if (!cluster.shards().stream()
        .map(ObservedShard::slots)
        .collect(Collectors.toSet())
        .equals(slots)) {
      throw new AdminException(Reason.OPERATION_FAILED, "slots moved during the backup; repeat it");
    }
  }

  private List<Stored> complete(ObservedCluster cluster, BackupFolders folders, List<Part> parts)
      throws IOException {
    folders.markUnused(
        parts.stream()
            .mapToLong(part -> part.stored().snapshot().manifest().createdMs())
            .min()
            .orElse(Long.MAX_VALUE));
    parts.forEach(part -> recordBackup(cluster.shard(part.shard()), part.takenMs()));
    List<String> order = cluster.shards().stream().map(ObservedShard::id).toList();
    return parts.stream()
        .sorted(Comparator.comparingInt(part -> order.indexOf(part.shard())))
        .map(Part::stored)
        .toList();
  }

  private void takeAll(ObservedCluster cluster, BackupFolders folders, List<Part> parts)
      throws IOException {
    if (TransactionPause.isNeeded(cluster)) {
      takeTogether(cluster, folders, parts);
      return;
    }
    for (ObservedShard shard : cluster.shards()) {
      parts.add(take(shard, folders.of(shard.id())));
    }
  }

  /** Has all shards begin their snapshots while no transaction across shards commits. */
  private void takeTogether(ObservedCluster cluster, BackupFolders folders, List<Part> parts)
      throws IOException {
    // The requested snapshot would begin only after a running one.
    for (ObservedShard shard : cluster.shards()) {
      Poll.until(timeout, () -> !statusOf(requireSource(shard)).getSnapshotRunning());
    }
    List<Future<?>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        TransactionPause _ = new TransactionPause(connection, cluster)) {
      // Those that stay open wait for an absent shard. A restore completes them.
      TransactionPause.awaitOpenOnes(connection, TransactionPause.LIMIT.dividedBy(2));
      ObservedCluster paused = connection.observeDataNodes();
      List<BooleanSupplier> begun = new ArrayList<>();
      for (ObservedShard each : cluster.shards()) {
        ObservedShard shard = paused.shard(each.id());
        ObservedMember source = requireSource(shard);
        long beforeMs = source.answer().getSnapshotUnixMs();
        Future<?> result = threads.submit(() -> parts.add(take(shard, folders.of(shard.id()))));
        results.add(result);
        begun.add(() -> result.isDone() || statusOf(source).getSnapshotUnixMs() != beforeMs);
      }
      Poll.until(
          TransactionPause.LIMIT,
          () -> {
            begun.removeIf(BooleanSupplier::getAsBoolean);
            return begun.isEmpty();
          });
    }
    for (Future<?> result : results) {
      if (result.state() == Future.State.FAILED) {
        throw failureOf(result);
      }
    }
  }

  private static IOException failureOf(Future<?> result) {
    return switch (result.exceptionNow()) {
      case IOException e -> e;
      case RuntimeException e -> throw e;
      case Throwable e -> new IOException(e);
    };
  }

  /** Empty if the member does not answer, in which case another one takes the snapshot. */
  private MemberStatus statusOf(ObservedMember member) {
    MemberStatus[] status = {MemberStatus.getDefaultInstance()};
    try {
      connection.call(member, client -> status[0] = client.status());
    } catch (AdminException e) {
      if (!e.isRetryable()) {
        throw e;
      }
    }
    return status[0];
  }

  private Part take(ObservedShard shard, StoreUrl folder) throws IOException {
    try (SnapshotStore store = SnapshotStore.open(folder)) {
      List<StoredObject> earlier = store.objects().list(SnapshotSeries.MANUAL.folder() + "/");
      ClusterAccess.Backup backup = backUp(shard, store);
      String path = backup.snapshot().path();
      return new Part(
          shard.id(),
          folder,
          new Stored(backup.snapshot(), store.description()),
          backup.takenMs(),
          earlier.stream().noneMatch(each -> each.name().startsWith(path)));
    }
  }

  private static boolean isConsistent(List<Part> parts) throws IOException {
    ClusterCut cut = new ClusterCut();
    for (Part part : parts) {
      try (SnapshotStore store = SnapshotStore.open(part.folder())) {
        cut.add(store, part.stored().snapshot());
      }
    }
    return cut.isConsistent();
  }

  /** A restore takes the newest snapshots, so these would hide an earlier, consistent set. */
  private void discard(List<Part> parts) {
    for (Part part : parts) {
      try (SnapshotStore store = SnapshotStore.open(part.folder())) {
        if (part.isNew()) {
          store.delete(part.stored().snapshot());
        }
      } catch (IOException e) {
        listener.message(
            "warning: delete " + part.stored().snapshot().path() + ": " + e.getMessage());
      }
    }
  }

  /** Returns the member that should take the shard's snapshot. */
  public static ObservedMember requireSource(ObservedShard shard) {
    return sources(shard).stream()
        .findFirst()
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.UNAVAILABLE, "no data node of shard " + shard.id() + " is available"));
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

  private ClusterAccess.Backup backUp(ObservedShard shard, SnapshotStore store) throws IOException {
    Iterator<ObservedMember> sources = sources(shard).iterator();
    while (true) {
      ObservedMember source = sources.next();
      report(source.name() + " makes a snapshot");
      try {
        return connection.backUp(source, shard.commitIndex(), store, timeout);
      } catch (AdminException e) {
        if (!e.isRetryable() || !sources.hasNext()) {
          throw e;
        }
        report(e.getMessage());
      }
    }
  }

  /** Several shards may take their snapshots at once. */
  private synchronized void report(String message) {
    listener.message(message);
  }

  private void recordBackup(ObservedShard shard, long takenMs) {
    for (ObservedMember member : sources(shard)) {
      try {
        connection.recordBackup(member, takenMs);
      } catch (AdminException e) {
        listener.message(
            "warning: " + member.name() + " did not record the backup: " + e.getMessage());
      }
    }
  }
}
