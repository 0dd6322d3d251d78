package io.engramdb.control.snapshot;

import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.tag.Tags;
import io.engramdb.control.worker.Failures;
import io.engramdb.control.worker.Workers;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.restore.SnapshotFiles;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Carries out the tasks of snapshots. */
public record SnapshotController(
    Resources resources,
    ClusterHandles handles,
    BackupStores stores,
    Events events,
    Tags tags,
    Clock clock) {
  private static final int MAX_PARALLEL_TASKS = 8;

  /** How long a snapshot waits for a cluster that is busy or failing over. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** An export uses the oldest of these versions that can hold the data. */
  private static final List<Integer> RDB_VERSIONS = List.of(RdbVersion.REDIS_7_2, 12, 14);

  /** Fails a snapshot at once, with a message that is already worded for the API. */
  private static final class LastingOutage extends IOException {
    private static final long serialVersionUID = 1L;

    LastingOutage(Outage outage) {
      super(outage.message());
    }
  }

  private interface Work {
    List<Snapshot.Part> run() throws IOException;
  }

  public void start(Workers workers) {
    Semaphore slots = new Semaphore(MAX_PARALLEL_TASKS, true);
    workers.repeatForEach(
        "snapshot",
        Duration.ofSeconds(1),
        () -> resources.snapshotsWithTask().stream().map(Snapshot::name).toList(),
        name -> {
          Instant deadline = clock.instant().plus(PATIENCE);
          return () -> {
            slots.acquire();
            try {
              Optional<Snapshot> snapshot = resources.snapshots().find(name);
              if (snapshot.isPresent()) {
                advance(snapshot.get(), deadline);
              }
            } finally {
              slots.release();
            }
          };
        });
  }

  /** Stops a cluster with its final snapshot, and returns that as available or failed. */
  public Snapshot takeFinal(String name, Instant firstAttempt)
      throws IOException, InterruptedException {
    Snapshot snapshot = resources.snapshots().get(name);
    if (snapshot.task() instanceof Snapshot.Take) {
      ClusterHandle handle = handles.of(snapshot.cluster());
      finish(
          snapshot,
          "Snapshot",
          "Final snapshot " + name,
          firstAttempt.plus(PATIENCE),
          () -> {
            Topology topology = handles.refresh(snapshot.cluster());
            if (!topology.isServing() && !topology.has(Outage.Kind.LOGIN_REFUSED)) {
              handle.driver().start(); // An attempt that was killed may have stopped it.
            }
            return take(snapshot, handle.driver()::stopWithSnapshot);
          });
    }
    return resources.snapshots().get(name);
  }

  /** Deletes the daily snapshots and the archive. An adopted cluster keeps the files. */
  public void deleteAutomated(Cluster cluster) {
    resources.automatedSnapshots(cluster).forEach(this::forget);
    StoreUrl store = StoreUrl.parse(cluster.site().backupStore());
    try {
      if (cluster.site().adoptedFrom() == null) {
        SnapshotParts.clear(store);
      }
    } catch (IOException e) {
      events.publish(
          cluster,
          "BackupCleanupFailed",
          "Backups remain in " + store + ": " + Failures.describe(e));
    }
  }

  private void advance(Snapshot snapshot, Instant deadline)
      throws IOException, InterruptedException {
    switch (snapshot.task()) {
      case Snapshot.Take take when !take.beforeDeletion() ->
          finish(
              snapshot,
              "Snapshot",
              "Snapshot " + snapshot.name(),
              deadline,
              () -> take(snapshot, handles.of(snapshot.cluster()).driver()::backup));
      case Snapshot.Copy copy ->
          finish(
              snapshot,
              "SnapshotCopy",
              "The copy of snapshot " + copy.source() + " to " + snapshot.name(),
              deadline,
              () ->
                  new WholeSnapshots(handles)
                      .copy(
                          resources.snapshots().get(copy.source()),
                          StoreUrl.parse(snapshot.store())));
      case Snapshot.Export export ->
          finish(
              snapshot,
              "SnapshotExport",
              "The export of snapshot " + snapshot.name() + " to " + export.bucket(),
              deadline,
              () -> export(snapshot, export));
      case Snapshot.Delete _ -> {
        try {
          SnapshotParts.delete(snapshot);
        } catch (IOException e) {
          Failures.rethrowIfStopped();
          update(snapshot, current -> current.delayed(explain(snapshot, e)));
          throw e;
        }
        forget(snapshot);
      }
      case null, default -> {}
    }
  }

  private void finish(Snapshot snapshot, String event, String subject, Instant deadline, Work work)
      throws IOException, InterruptedException {
    try {
      List<Snapshot.Part> parts = work.run();
      save(snapshot, snapshot.complete(parts), event + "Complete", subject + " is complete.");
    } catch (IOException | RuntimeException e) {
      Failures.rethrowIfStopped();
      String cause = explain(snapshot, e);
      if (Failures.isTransient(e) && clock.instant().isBefore(deadline)) {
        update(snapshot, current -> current.delayed(cause));
        throw e;
      }
      save(snapshot, snapshot.fail(cause), event + "Failed", subject + " failed: " + cause);
    }
  }

  private String explain(Snapshot snapshot, Exception failure) {
    return failure instanceof LastingOutage
        ? Failures.describe(failure)
        : handles.explain(snapshot.cluster(), Failures.describe(failure));
  }

  private List<Snapshot.Part> take(Snapshot snapshot, Consumer<StoreUrl> backup)
      throws IOException {
    StoreUrl store = StoreUrl.parse(snapshot.store());
    Topology topology = handles.refresh(snapshot.cluster());
    Outage outage = topology.outage();
    if (outage != null && outage.isLasting()) {
      throw new LastingOutage(outage);
    }
    if (outage != null && outage.hidesState()) {
      throw new AdminException(Reason.UNAVAILABLE, outage.message());
    }
    if (outage == null && snapshot.failure() != null) {
      // This attempt may take long, and a deletion must not take it for a failing one.
      update(snapshot, current -> current.delayed(null));
    }
    SnapshotParts.clear(store);
    backup.accept(store);
    SnapshotParts.deleteSuperseded(store);
    List<Snapshot.Part> parts =
        SnapshotParts.match(SnapshotParts.list(store, SnapshotSeries.MANUAL), topology);
    if (parts.isEmpty()) {
      throw new IOException(store + " does not have one snapshot of each shard");
    }
    return parts;
  }

  private List<Snapshot.Part> export(Snapshot snapshot, Snapshot.Export export) throws IOException {
    Map<StoreUrl, Integer> missing = new LinkedHashMap<>();
    for (int i = 0; i < snapshot.parts().size(); i++) {
      StoreUrl target =
          stores.s3Object(export.bucket(), export.prefix() + "-" + Topology.shardName(i) + ".rdb");
      try (ObjectStore bucket = ObjectStores.open(target.parent())) {
        if (bucket.find(target.lastName()) == null) {
          missing.put(target, i);
        } else if (!export.started()) {
          throw new IOException(target + " already exists");
        }
      }
    }
    resources
        .snapshots()
        .put(snapshot.begin(new Snapshot.Export(export.bucket(), export.prefix(), true)));
    new WholeSnapshots(handles)
        .read(
            snapshot,
            (root, parts) -> {
              for (Map.Entry<StoreUrl, Integer> each : missing.entrySet()) {
                Snapshot.Part part = parts.get(each.getValue());
                try (SnapshotStore store = SnapshotParts.open(root, part.folder())) {
                  exportPart(store, store.get(part.path()), each.getKey());
                }
              }
            });
    return snapshot.parts();
  }

  private static void exportPart(SnapshotStore store, StoredSnapshot part, StoreUrl target)
      throws IOException {
    for (int version : RDB_VERSIONS) {
      try {
        SnapshotFiles.export(store, part, version, target);
        return;
      } catch (IOException e) {
        if (!(e.getCause() instanceof RdbException) || version == RDB_VERSIONS.getLast()) {
          throw e;
        }
      }
    }
  }

  private void save(Snapshot snapshot, Snapshot result, String event, String message) {
    update(
        snapshot,
        _ -> {
          events.publish(snapshot.cluster(), event, message);
          return result;
        });
  }

  /** Changes the stored snapshot, unless its cluster's deletion has ended the task meanwhile. */
  private void update(Snapshot snapshot, UnaryOperator<Snapshot> change) {
    resources
        .store()
        .atomically(
            () ->
                resources
                    .snapshots()
                    .find(snapshot.name())
                    .filter(
                        current ->
                            current.store().equals(snapshot.store())
                                && current.status().equals(snapshot.status()))
                    .map(change)
                    .ifPresent(resources.snapshots()::put));
  }

  private void forget(Snapshot snapshot) {
    resources
        .store()
        .atomically(
            () -> {
              resources.snapshots().delete(snapshot.name());
              tags.removeAll(snapshot);
            });
  }
}
