package io.engramdb.control.lifecycle;

import io.engramdb.control.event.Events;
import io.engramdb.control.maintenance.ServiceUpdates;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.multiregion.RegionLinker;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.snapshot.DailySnapshots;
import io.engramdb.control.snapshot.Restores;
import io.engramdb.control.snapshot.SnapshotController;
import io.engramdb.control.store.Table;
import io.engramdb.control.tag.Tags;
import io.engramdb.control.worker.Workers;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Schedules the background jobs of each cluster. */
public final class ClusterJobs {
  private static final Duration CONTROL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(15);

  /** What the jobs work with. */
  public record Services(
      Resources resources,
      ClusterHandles handles,
      Restores restores,
      SnapshotController snapshots,
      ServiceUpdates updates,
      RegionLinker regions,
      Events events,
      Tags tags,
      Clock clock) {}

  private interface ClusterJob {
    void run(Cluster cluster) throws IOException, InterruptedException;
  }

  /** The key changes when a deletion starts, which interrupts the running operation. */
  private record Key(String name, String id, boolean deleting) {
    Key(Cluster cluster) {
      this(cluster.name(), cluster.id(), cluster.phase() == Cluster.Phase.DELETING);
    }
  }

  private final Services services;
  private final Table<Cluster> clusters;
  private final Workers workers;
  private final Map<String, ClusterController> controllers = new ConcurrentHashMap<>();

  public ClusterJobs(Services services, Workers workers) {
    this.services = services;
    this.clusters = services.resources().clusters();
    this.workers = workers;
  }

  /** Earlier releases did not record what is in force. Without a pending change, everything is. */
  public static void recordSettledPolicies(Resources resources) {
    for (Cluster cluster : resources.clusters().all()) {
      if (cluster.isRunning()
          && !resources.isPolicyPending(cluster.name())
          && resources.appliedPolicies().find(cluster.name()).isEmpty()) {
        resources.appliedPolicies().put(PolicyPlan.of(cluster, resources).goal());
      }
    }
  }

  public void start() {
    schedule("operate", CONTROL_INTERVAL, _ -> true, () -> this::operate);
    schedule(
        "monitor",
        CONTROL_INTERVAL,
        Cluster::isRunning,
        () -> cluster -> controller(cluster).observe(cluster));
    schedule(
        "policy",
        CONTROL_INTERVAL,
        Cluster::isRunning,
        () -> cluster -> controller(cluster).applyPolicy(cluster));
    schedule(
        "encryption",
        CONTROL_INTERVAL,
        cluster -> cluster.isRunning() && cluster.site().kmsKeyId() != null,
        () -> cluster -> services.handles().of(cluster).encryption().observe());
    schedule(
        "backup-settings",
        REVIEW_INTERVAL,
        Cluster::isRunning,
        () -> new BackupDrift(services)::check);
    schedule("service-updates", REVIEW_INTERVAL, Cluster::isIdle, () -> services.updates()::review);
    schedule(
        "daily-snapshots",
        REVIEW_INTERVAL,
        cluster -> cluster.isRunning() && cluster.shape().retentionDays() > 0,
        () ->
            new DailySnapshots(
                    services.resources(),
                    services.handles(),
                    services.events(),
                    services.tags(),
                    services.clock())
                ::refresh);
  }

  private void operate(Cluster cluster) throws IOException, InterruptedException {
    controller(cluster).advance(cluster);
    if (cluster.phase() == Cluster.Phase.DELETING) {
      controllers.remove(cluster.id());
    }
  }

  private ClusterController controller(Cluster cluster) {
    return controllers.computeIfAbsent(cluster.id(), _ -> new ClusterController(services, cluster));
  }

  private void schedule(
      String name, Duration interval, Predicate<Cluster> applies, Supplier<ClusterJob> jobs) {
    workers.repeatForEach(
        name,
        interval,
        () -> clusters.all().stream().filter(applies).map(Key::new).toList(),
        key -> {
          ClusterJob job = jobs.get();
          return () -> {
            Optional<Cluster> cluster =
                clusters.find(key.name()).filter(current -> new Key(current).equals(key));
            if (cluster.isPresent()) {
              Thread.currentThread().setName(name + "-" + key.name());
              job.run(cluster.get());
            }
          };
        });
  }
}
