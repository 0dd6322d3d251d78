package io.engramdb.control.lifecycle;

import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.MemberSettings;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.retention.SnapshotWindow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares the backup settings that the nodes of one cluster run with to those of the API. Nodes
 * read them only at their start, so the repair is a rolling restart.
 */
final class BackupDrift {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String STORE = "snapshot-store";
  private static final String WINDOW = "snapshot-window";
  private static final String RETENTION = "snapshot-retention-days";

  private final ClusterJobs.Services services;

  /** The difference that was last repaired. If a restart does not end it, another would not. */
  private @Nullable List<Cluster.Shape> repaired;

  BackupDrift(ClusterJobs.Services services) {
    this.services = services;
  }

  void check(Cluster cluster) {
    ClusterHandle handle = services.handles().of(cluster);
    Topology topology = handle.topology();
    if (!cluster.isIdle()
        || !topology.isServing()
        || !topology.members().stream().allMatch(Topology.Member::online)) {
      return;
    }
    for (Topology.Member node : topology.members()) {
      if (node.isDataNode()) {
        Cluster.Shape running = runningShape(cluster, handle, node);
        if (!running.equals(cluster.shape())) {
          repair(cluster, handle, node, running);
          return;
        }
      }
    }
    repaired = null;
  }

  /** A node that writes to another store makes none of this cluster's backups. */
  private static Cluster.Shape runningShape(
      Cluster cluster, ClusterHandle handle, Topology.Member node) {
    Map<String, String> values;
    try (MemberClient client = handle.connect(node, TIMEOUT)) {
      values = MemberSettings.readDirectives(client, List.of(STORE, WINDOW, RETENTION));
    }
    Cluster.Shape shape = cluster.shape();
    String store = values.getOrDefault(STORE, "");
    String window = values.getOrDefault(WINDOW, "");
    if (store.isEmpty() || isForeign(store, cluster.site())) {
      return shape.withBackups(shape.snapshotWindow(), 0);
    }
    return shape.withBackups(
        isSameWindow(window, shape.snapshotWindow()) ? shape.snapshotWindow() : window,
        Integer.parseInt(values.getOrDefault(RETENTION, "0")));
  }

  /** The owner of an adopted cluster may choose its store. */
  private static boolean isForeign(String store, Cluster.Site site) {
    return site.adoptedFrom() == null
        && !StoreUrl.parse(store)
            .toString()
            .startsWith(StoreUrl.parse(site.backupStore()).toString());
  }

  private static boolean isSameWindow(String first, String second) {
    return (first.isEmpty() || second.isEmpty())
        ? first.equals(second)
        : SnapshotWindow.parse(first).equals(SnapshotWindow.parse(second));
  }

  private void repair(
      Cluster cluster, ClusterHandle handle, Topology.Member node, Cluster.Shape running) {
    List<Cluster.Shape> difference = List.of(running, cluster.shape());
    // Another tool may be changing the cluster, and the API follows such changes.
    if (difference.equals(repaired)
        || !handle.driver().isConverged()
        || !handle.driver().shape(cluster.shape()).equals(cluster.shape())) {
      return;
    }
    Resources resources = services.resources();
    Events events = services.events();
    resources
        .store()
        .atomically(
            () -> {
              if (resources.clusters().find(cluster.name()).equals(Optional.of(cluster))
                  && !resources.isSnapshotting(cluster)) {
                repaired = difference;
                resources
                    .clusters()
                    .put(
                        cluster.begin(
                            new Operation.Reshape(
                                services.clock().instant(), cluster.shape(), running, true)));
                events.publish(
                    cluster,
                    "DriftDetected",
                    "Node %s runs with other backup settings than the cluster's. The nodes restart one at a time."
                        .formatted(handle.names().of(node.name())));
              }
            });
  }
}
