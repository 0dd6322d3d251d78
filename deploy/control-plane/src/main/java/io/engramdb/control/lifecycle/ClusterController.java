package io.engramdb.control.lifecycle;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.snapshot.RestoreErrors;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Carries out the operations of one cluster, and heals it between them. */
final class ClusterController {
  /** With the worker's backoff, these attempts outlast a failover of a restore's source. */
  private static final int MAX_CREATION_ATTEMPTS = 8;

  private final ClusterJobs.Services services;
  private final Resources resources;
  private final ClusterHandle handle;
  private final ClusterDriver driver;
  private final TopologyWatcher watcher;
  private final PolicyWriter policy;
  private final Instant started;
  private int creationAttempts;

  ClusterController(ClusterJobs.Services services, Cluster cluster) {
    this.services = services;
    this.started = services.clock().instant();
    this.resources = services.resources();
    this.handle = services.handles().of(cluster);
    this.driver = handle.driver();
    this.watcher = new TopologyWatcher(resources, handle, services.events());
    this.policy = new PolicyWriter(resources, handle, services.events(), services.clock());
  }

  /** Runs beside {@link #advance}, so that a long operation delays no event. */
  void observe(Cluster cluster) throws InterruptedException {
    watcher.observe(cluster.name());
  }

  /** Separate from {@link #observe}, which must not back off when a node refuses the policy. */
  void applyPolicy(Cluster cluster) throws IOException, InterruptedException {
    Topology topology = handle.topology();
    if (topology.has(Outage.Kind.LOGIN_REFUSED)) {
      policy.restoreLogin(cluster);
    } else if (topology.members().stream().anyMatch(each -> each.isDataNode() && each.online())) {
      policy.apply(cluster.name());
    }
  }

  private void configureNodes(Cluster cluster) throws IOException, InterruptedException {
    watcher.observe(cluster.name());
    policy.apply(cluster.name());
    handle.encryption().observe();
  }

  /**
   * Makes one attempt. It is synchronized because a deletion waits for the attempt it interrupts.
   */
  synchronized void advance(Cluster cluster) throws IOException, InterruptedException {
    try {
      switch (cluster.operation()) {
        case Operation.Create create -> create(cluster, create);
        case Operation.Adopt _ -> adopt(cluster);
        case Operation.Reshape reshape -> reshape(cluster, reshape);
        case Operation.Failover failover -> failover(cluster, failover);
        case Operation.Upgrade upgrade -> upgrade(cluster, upgrade);
        case Operation.Delete delete -> delete(cluster, delete);
        case null -> heal(cluster);
      }
    } catch (IOException | RuntimeException e) {
      Failures.rethrowIfStopped();
      if (cluster.operation() != null) {
        reportDelay(cluster, handle.explain(Failures.describe(e)));
      }
      throw e;
    }
  }

  private void reportDelay(Cluster cluster, String cause) {
    change(
        cluster,
        current -> {
          if (current.failure() == null && current.phase() != Cluster.Phase.CREATING) {
            services
                .events()
                .publish(
                    current,
                    "OperationDelayed",
                    "An operation failed and will be retried: " + cause);
          }
          return current.withFailure(cause);
        });
    if (cluster.isRunning()) {
      driver.heal();
    }
  }

  private void heal(Cluster cluster) {
    if (cluster.isRunning()) {
      driver.heal();
      handle.resetProgress();
      Cluster.Shape actual = driver.shape(cluster.shape());
      if (!actual.equals(cluster.shape())) {
        follow(cluster, actual);
      }
      if (handle.outgoingShape() != null && driver.isConverged()) {
        handle.setOutgoingShape(null);
      }
      handle.encryption().apply();
    }
  }

  /** Takes over a shape that was set with the provisioner's own tools. */
  private void follow(Cluster cluster, Cluster.Shape actual) {
    change(
        cluster,
        current -> {
          handle.setOutgoingShape(
              Objects.requireNonNullElse(handle.outgoingShape(), current.shape()));
          services
              .events()
              .publish(
                  current,
                  "ClusterChangedExternally",
                  "The cluster was changed outside the API to %s, in the window %s."
                      .formatted(actual.describe(), actual.snapshotWindow()));
          return current
              .with(actual, current.options())
              .settle(current.phase(), services.clock().instant());
        });
  }

  private void create(Cluster cluster, Operation.Create create)
      throws IOException, InterruptedException {
    boolean exists = driver.exists();
    try {
      if (!exists) {
        creationAttempts++;
        services.restores().create(cluster, create.source());
      }
      services.handles().refresh(cluster); // Names the nodes for the progress.
      driver.start();
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      Failures.rethrowIfStopped();
      if (Failures.isTransient(e)
          && (creationAttempts < MAX_CREATION_ATTEMPTS || driver.exists())) {
        throw e;
      }
      driver.stop();
      if (create.source() == null) {
        fail(
            cluster,
            Cluster.Phase.CREATE_FAILED,
            "CreateClusterFailed",
            "The creation failed: " + Failures.describe(e));
      } else {
        fail(
            cluster,
            Cluster.Phase.RESTORE_FAILED,
            "ClusterRestoreFailed",
            RestoreErrors.describe(create.source(), Failures.describe(e)));
      }
      return;
    }
    if (create.source() != null) {
      services.restores().release(cluster);
    }
    // A region refuses transactions during its copy, and an earlier attempt has configured it.
    if (!services.regions().isJoining(cluster)) {
      configureNodes(cluster);
    }
    services.regions().join(cluster);
    succeed(
        cluster,
        "CreateClusterComplete",
        "The cluster was created with " + cluster.shape().describe() + ".");
  }

  private void adopt(Cluster cluster) throws InterruptedException {
    if (!watcher.observe(cluster.name()).isServing()) {
      driver.start();
      watcher.observe(cluster.name());
    }
    succeed(cluster, "AdoptClusterComplete", "The cluster was adopted.");
  }

  private void reshape(Cluster cluster, Operation.Reshape reshape)
      throws IOException, InterruptedException {
    try {
      driver.update(cluster);
      if (reshape.restart()) {
        driver.requestRestart();
      }
    } catch (AdminException e) {
      Failures.rethrowIfStopped();
      if (Failures.isTransient(e)) {
        throw e;
      }
      resources
          .store()
          .atomically(
              () -> {
                change(cluster, current -> current.with(reshape.previous(), current.options()));
                fail(
                    cluster,
                    Cluster.Phase.RUNNING,
                    "ClusterScalingFailed",
                    "Scaling failed: " + e.getMessage());
              });
      return;
    }
    driver.reconcile();
    configureNodes(cluster);
    handle.setOutgoingShape(null);
    succeed(
        cluster,
        "ClusterScalingComplete",
        "Scaling to " + cluster.shape().describe() + " is complete.");
  }

  private void failover(Cluster cluster, Operation.Failover failover) throws InterruptedException {
    try {
      if (watcher.observe(cluster.name()).members().stream()
          .anyMatch(member -> member.isPrimary() && member.name().equals(failover.primary()))) {
        driver.failover(failover.primary());
      }
      watcher.observe(cluster.name()); // Publishes the event.
      settle(cluster, Cluster.Phase.RUNNING, null, () -> {});
    } catch (AdminException e) {
      Failures.rethrowIfStopped();
      fail(
          cluster,
          Cluster.Phase.RUNNING,
          "FailoverFailed",
          "The failover failed: " + e.getMessage());
    }
  }

  private void upgrade(Cluster cluster, Operation.Upgrade upgrade)
      throws IOException, InterruptedException {
    try {
      driver.upgrade();
      handle.observe();
      handle.encryption().apply();
    } catch (AdminException e) {
      Failures.rethrowIfStopped();
      if (e.reason() != Reason.FAILED_PRECONDITION) {
        throw e;
      }
      fail(
          cluster,
          Cluster.Phase.RUNNING,
          "ServiceUpdateFailed",
          "The upgrade was refused: " + e.getMessage());
      return;
    }
    configureNodes(cluster);
    resources
        .store()
        .atomically(
            () -> {
              services.updates().markComplete(cluster);
              succeed(
                  cluster,
                  "ServiceUpdateComplete",
                  "The upgrade to " + upgrade.serviceUpdate() + " is complete.");
            });
  }

  private void delete(Cluster cluster, Operation.Delete delete)
      throws IOException, InterruptedException {
    if (cluster.site().adoptedFrom() != null) {
      policy.unlock();
    }
    services.regions().leave(cluster);
    if (delete.finalSnapshot() != null) {
      Snapshot snapshot =
          services
              .snapshots()
              .takeFinal(
                  delete.finalSnapshot(), Collections.max(List.of(started, delete.startTime())));
      if (!snapshot.isReadable()) {
        keep(cluster, snapshot);
        return;
      }
    }
    driver.destroy();
    services.snapshots().deleteAutomated(cluster);
    resources
        .store()
        .atomically(
            () -> {
              services
                  .events()
                  .publish(cluster, "DeleteClusterComplete", "The cluster was deleted.");
              services.tags().removeAll(cluster);
              resources.serviceUpdates().delete(cluster.name());
              resources.policyChanges().delete(cluster.name());
              resources.appliedPolicies().delete(cluster.name());
              resources.autoscaling().delete(cluster.name());
              resources.nodeNames().delete(cluster.name());
              resources.regionalClusters().delete(cluster.name());
              resources.clusters().delete(cluster.name());
              services.handles().forget(cluster);
            });
  }

  private void keep(Cluster cluster, Snapshot failed) throws InterruptedException {
    String message = "The cluster was kept because its final snapshot failed: " + failed.failure();
    try {
      Topology topology = handle.observe();
      if (!topology.isServing() && !topology.has(Outage.Kind.LOGIN_REFUSED)) {
        driver.start();
      }
    } catch (AdminException e) {
      Failures.rethrowIfStopped();
      message += ". It does not start: " + e.getMessage();
    }
    fail(cluster, Cluster.Phase.RUNNING, "DeleteClusterFailed", message);
  }

  private void succeed(Cluster cluster, String event, String message) {
    settle(
        cluster,
        Cluster.Phase.RUNNING,
        null,
        () -> services.events().publish(cluster, event, message));
  }

  private void fail(Cluster cluster, Cluster.Phase phase, String event, String cause) {
    String message = handle.explain(cause);
    settle(cluster, phase, message, () -> services.events().publish(cluster, event, message));
  }

  private void settle(
      Cluster cluster, Cluster.Phase phase, @Nullable String failure, Runnable publish) {
    handle.resetProgress();
    change(
        cluster,
        current -> {
          publish.run();
          return current.settle(phase, services.clock().instant()).withFailure(failure);
        });
  }

  /** Changes the stored cluster, unless a request has replaced its operation meanwhile. */
  private void change(Cluster cluster, UnaryOperator<Cluster> change) {
    resources
        .store()
        .atomically(
            () ->
                resources
                    .clusters()
                    .find(cluster.name())
                    .filter(
                        current ->
                            current.id().equals(cluster.id())
                                && Objects.equals(current.operation(), cluster.operation()))
                    .map(change)
                    .ifPresent(resources.clusters()::put));
  }
}
