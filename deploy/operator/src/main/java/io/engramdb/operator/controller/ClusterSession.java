package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Reconciler;
import io.engramdb.node.orchestration.Step;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.manifest.StorePod;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Duration;
import java.time.Instant;

/** Manages one resource, a pass at a time. A new session can take over after any write. */
final class ClusterSession implements AutoCloseable {
  static final Duration IDLE = Duration.ofSeconds(5);

  private static final Duration WAITING = Duration.ofSeconds(1);
  private static final Duration NEXT_STEP = Duration.ofMillis(50);

  private final ClusterObjects objects;
  private final InventoryStore store;
  private final Workloads workloads;
  private final MemberConnections connections;
  private final SpecAdmission admission;
  private final SharedObjects shared;
  private final KubernetesProvisioner provisioner;
  private final AccessPolicy policy;
  private final Publisher publisher;
  private final RegionMembership regions;
  private final Reconciler reconciler;
  private final SilentMachines silentMachines;
  private final ShardScaling scaling;
  private final ScaleSelector selector;
  private Duration delay = IDLE;

  ClusterSession(ClusterObjects objects, OperatorSettings settings) {
    this.objects = objects;
    Secrets secrets = new Secrets(objects);
    store = new InventoryStore(objects);
    workloads = new Workloads(objects);
    connections = new MemberConnections(store, workloads, new AdminLogin(secrets));
    publisher = new Publisher(objects);
    regions = new RegionMembership(objects, connections, publisher);
    admission = new SpecAdmission(objects, settings, store, workloads, connections, regions);
    shared = new SharedObjects(objects, settings.namespace());
    provisioner = new KubernetesProvisioner(store, workloads, connections);
    policy = new AccessPolicy(store, secrets, connections, publisher);
    silentMachines = new SilentMachines(SilentMachines::isSilent, publisher::unreachable);
    scaling = new ShardScaling(store, connections, admission);
    selector = new ScaleSelector(objects);
    reconciler =
        new Reconciler(provisioner, connections, publisher, Integer.MAX_VALUE, System::nanoTime);
  }

  boolean manages(EngramCluster resource) {
    return objects.uid().equals(resource.getMetadata().getUid());
  }

  /** Executes at most one step of the reconciler, and returns the time until the next pass. */
  Duration pass(EngramCluster resource) {
    StatusReport report = new StatusReport(resource);
    Cleanup cleanup = new Cleanup(objects, resource);
    if (resource.isMarkedForDeletion()) {
      report.progressing("Deleting", "applying the deletion policy");
      report.problems.attempt(() -> cleanup.advance(store));
      if (!resource.getFinalizers().isEmpty()) {
        publisher.status(resource, report.withoutMembers());
      }
      return WAITING;
    }
    cleanup.updateFinalizer();
    delay = IDLE;
    workloads.load();
    connections.forgetAnswers();
    try {
      store.load();
      admission.admit(resource.getSpec()).ifPresent(report::refused);
    } catch (AdminException e) {
      report.refused(new Finding("Deferred", e.getMessage()));
    }
    boolean exists = store.exists() && store.get().owner().equals(objects.uid());
    publisher.status(
        resource, exists ? converge(resource.getSpec(), report) : report.withoutMembers());
    return delay;
  }

  private ClusterState converge(ClusterSpec spec, StatusReport report) {
    Problems problems = report.problems;
    // First, because a query of a member on a dead machine takes long to fail.
    problems.attempt(() -> silentMachines.withdraw(workloads.all(store.get()), Instant.now()));
    problems.attempt(() -> diagnoseStorage(report));
    shared.apply(store.get(), problems);
    workloads.all(store.get()).forEach(each -> problems.attempt(() -> workloads.refresh(each)));
    problems.attempt(() -> markRemovedShards(report));
    problems.attempt(() -> advance(report));
    problems.attempt(provisioner::recordProvenRevisions);
    if (admitsClients()) {
      problems.attempt(() -> policy.apply(problems));
    }
    problems.attempt(
        () -> regions.advance(store.get(), admitsClients()).ifPresent(report::regions));
    if (regions.isChanging() && delay.equals(IDLE)) {
      delay = WAITING;
    }
    problems.attempt(() -> scaling.poll(spec, report).ifPresent(each -> announce(each, report)));
    problems.attempt(selector::refresh);
    return report.of(
        store.get(), workloads.all(store.get()), connections.latest(), selector.isNeeded());
  }

  private void announce(ScalingEvent decision, StatusReport report) {
    publisher.decision(decision);
    if (decision.kind() != ScalingEvent.Kind.HOLD) {
      report.progressing("Reconciling", decision.message());
      delay = NEXT_STEP;
    }
  }

  private void diagnoseStorage(StatusReport report) {
    new StorageDiagnosis(name -> objects.find(PersistentVolumeClaim.class, name), Instant.now())
        .of(workloads.all(store.get()))
        .ifPresent(report::unusableStorage);
  }

  private void advance(StatusReport report) {
    provisioner.recordPrepared();
    Reconciler.Round round = reconciler.advance(store.get().goal());
    Step step = round.completed();
    if (round.converged()) {
      store.put(store.get().converged());
      report.problems.attempt(policy::restoreNodeParameters);
    } else {
      report.progressing("Reconciling", step == null ? reconciler.obstacle() : step.description());
      delay = step == null ? WAITING : NEXT_STEP;
    }
  }

  /** A restored shard starts with one voter, which must not acknowledge writes alone. */
  private boolean admitsClients() {
    return !store.get().unfinished().contains(Inventory.Operation.RESTORE);
  }

  private void markRemovedShards(StatusReport report) {
    Inventory inventory = store.get();
    ClusterSpec.Backup backup = inventory.spec().backup();
    if (backup != null
        && !inventory.roster().removed().isEmpty()
        && !new StoreTasks(objects)
            .run(objects.owned(new StorePod(inventory, backup).markRemovedShards()))) {
      report.progressing("Reconciling", "mark the removed shards in the backup store");
      delay = WAITING;
    }
  }

  @Override
  public void close() {
    regions.close();
    connections.close();
  }
}
