package io.engramdb.control.lifecycle;

import io.engramdb.control.event.Events;
import io.engramdb.control.model.AppliedPolicy;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.PolicyChange;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterDriver.ClientFilter;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.DriftRepair;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.MemberSettings;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a cluster's policy in force. It writes the policy to each new process, because some
 * directives are not in the catalog, and keeps what that process then prints as its baseline. A
 * node that departs from its baseline gets the policy again; whatever that changes was drift.
 */
final class PolicyWriter {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyWriter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /** Shorter failures are part of any failover or restart. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Resources resources;
  private final ClusterHandle handle;
  private final Events events;
  private final Clock clock;
  private final Map<String, DriftRepair> baselines = new HashMap<>();

  /** The policy that the baselines belong to. */
  private @Nullable Policy written;

  /** What the running pass has repaired. */
  private final Set<String> drift = new TreeSet<>();

  private boolean repairing;
  private long nextCheckNanos = System.nanoTime();
  private @Nullable Instant failingSince;
  private boolean failureReported;

  PolicyWriter(Resources resources, ClusterHandle handle, Events events, Clock clock) {
    this.resources = resources;
    this.handle = handle;
    this.events = events;
    this.clock = clock;
  }

  synchronized void apply(String clusterName) throws IOException, InterruptedException {
    List<Topology.Member> all =
        handle.topology().members().stream().filter(Topology.Member::isDataNode).toList();
    baselines.keySet().retainAll(all.stream().map(PolicyWriter::process).toList());
    if (System.nanoTime() - nextCheckNanos < 0
        && resources.policyChanges().find(clusterName).isEmpty()
        && all.stream().allMatch(node -> !node.online() || hasBaseline(node))) {
      return;
    }
    PolicyPlan plan = resources.store().transaction(() -> begin(clusterName));
    drift.clear();
    repairing = false;
    try {
      converge(plan, all);
      nextCheckNanos = System.nanoTime() + CHECK_INTERVAL.toNanos();
      failingSince = null;
      failureReported = false;
      handle.setPolicyFailure(null);
    } catch (IOException | AdminException e) {
      Failures.rethrowIfStopped();
      reportFailure(plan.cluster(), handle.explain(Failures.describe(e)));
      throw e;
    } finally {
      if (!drift.isEmpty()) {
        reportDrift(plan.cluster(), String.join(", ", drift));
      }
    }
  }

  /** Gives an adopted cluster back to its users. A cluster that is down must not block that. */
  synchronized void unlock() throws InterruptedException {
    for (Topology.Member node : handle.topology().members()) {
      if (node.isDataNode() && node.online()) {
        try (MemberClient client = handle.connect(node, TIMEOUT)) {
          NodePolicy.unlock(client);
          return;
        } catch (AdminException e) {
          Failures.rethrowIfStopped();
          LOG.warn("Cannot lift the restrictions through {}: {}", node.name(), e.getMessage());
        }
      }
    }
  }

  /** Lets the control plane back into an open cluster from which its user was removed. */
  synchronized void restoreLogin(Cluster cluster) {
    ManagementUser manager = ManagementUser.of(handle.driver());
    if (manager.isOwned()
        && handle.topology().members().stream()
            .filter(Topology.Member::isDataNode)
            .anyMatch(manager::restoreAsDefaultUser)) {
      reportDrift(cluster, "user " + manager.login().user());
    }
  }

  /** Records the directives before they are written, so that a crash cannot leave one behind. */
  private PolicyPlan begin(String clusterName) {
    PolicyPlan plan = PolicyPlan.of(resources.clusters().get(clusterName), resources);
    resources
        .appliedPolicies()
        .find(clusterName)
        .ifPresent(applied -> save(applied.withDirectives(plan.directivesInDoubt())));
    return plan;
  }

  private void converge(PolicyPlan plan, List<Topology.Member> all) throws IOException {
    // What a requested change alters is no drift.
    boolean unchanged = written == null ? plan.change() == null : written.equals(plan.policy());
    boolean firstPass = written == null;
    if (!unchanged) {
      baselines.clear();
    }
    written = plan.policy();
    ClientFilter filter = applyFilter(plan, unchanged);
    NodePolicy policy =
        new NodePolicy(plan, listOnNodes(plan, filter), ManagementUser.of(handle.driver()));
    // The first write repairs the whole catalog, so it goes to a node that can tell drift.
    List<Topology.Member> online =
        all.stream()
            .filter(Topology.Member::online)
            .sorted(
                Comparator.comparing((Topology.Member node) -> !hasBaseline(node))
                    .thenComparing(node -> !node.isPrimary()))
            .toList();
    if (online.isEmpty()) {
      throw new IOException("no data node is online");
    }
    for (Topology.Member node : online) {
      converge(node, policy, firstPass);
    }
    boolean filtered = filter == ClientFilter.ON_NODES || filter == ClientFilter.IN_FORCE;
    AppliedPolicy reached =
        online.size() == all.size()
            ? plan.goal()
            : plan.goal().withDirectives(plan.directivesOfMissedNodes());
    resources.store().atomically(() -> confirm(plan, reached, filtered));
    if (!filtered) {
      throw new IOException("the operator has not applied the security groups yet");
    }
  }

  /** Where the platform filters, a list on the nodes would refuse clients that the API admits. */
  private static @Nullable List<String> listOnNodes(PolicyPlan plan, ClientFilter filter) {
    List<String> ranges = plan.policy().allowList();
    return (ranges == null || filter == ClientFilter.ON_NODES) ? ranges : List.of();
  }

  private ClientFilter applyFilter(PolicyPlan plan, boolean unchanged) {
    List<String> ranges = plan.policy().allowList();
    ClientFilter filter =
        ranges == null ? ClientFilter.IN_FORCE : handle.driver().clientFilter(ranges);
    if (ranges == null || filter != ClientFilter.DIFFERENT) {
      return filter;
    }
    handle.driver().filterClients(ranges);
    if (unchanged && plan.change() == null) {
      repairing = true;
      drift.add("the allow list");
    }
    return handle.driver().clientFilter(ranges);
  }

  private boolean hasBaseline(Topology.Member node) {
    DriftRepair repair = baselines.get(process(node));
    return repair != null && repair.hasBaseline();
  }

  private void converge(Topology.Member node, NodePolicy policy, boolean firstPass) {
    String allowList = MemberSettings.parameter(NodePolicy.ALLOW_LIST);
    try (MemberClient client = handle.connect(node, TIMEOUT)) {
      DriftRepair.Policy pass =
          new DriftRepair.Policy() {
            @Override
            public MemberSettings read() {
              return policy.read(client);
            }

            @Override
            public boolean write(MemberSettings present, @Nullable Set<String> departed) {
              if (departed != null && departed.isEmpty()) {
                return false;
              }
              repairing |= departed != null;
              policy.write(client, present);
              return true;
            }

            @Override
            public boolean wasInForce(String setting, boolean hasBaseline) {
              return hasBaseline || (node.isPrimary() && policy.isExpected(setting, firstPass));
            }
          };
      for (String setting :
          baselines.computeIfAbsent(process(node), _ -> new DriftRepair()).run(pass)) {
        drift.add(setting.equals(allowList) ? "the allow list" : setting);
      }
    }
  }

  private void confirm(PolicyPlan plan, AppliedPolicy reached, boolean filtered) {
    String name = plan.cluster().name();
    if (current(plan.cluster()).isEmpty()) {
      return;
    }
    AppliedPolicy before = resources.appliedPolicies().find(name).orElse(AppliedPolicy.none(name));
    save(filtered ? reached : reached.withSecurityGroups(before.securityGroups()));
    if (filtered && plan.change() != null) {
      resources
          .policyChanges()
          .find(name)
          .filter(plan.change()::equals)
          .ifPresent(_ -> resources.policyChanges().delete(name));
    }
  }

  private void save(AppliedPolicy applied) {
    if (!resources.appliedPolicies().find(applied.name()).equals(Optional.of(applied))) {
      resources.appliedPolicies().put(applied);
    }
  }

  /** Marks the policy as pending, so that the API stops reporting it as in force. */
  private void reportFailure(Cluster cluster, String cause) {
    String message =
        "Users, parameters or security groups are not in force on every node: " + cause;
    handle.setPolicyFailure(message);
    Instant since = Objects.requireNonNullElse(failingSince, clock.instant());
    failingSince = since;
    if (failureReported || (!repairing && clock.instant().isBefore(since.plus(PATIENCE)))) {
      return;
    }
    resources
        .store()
        .atomically(
            () -> {
              if (current(cluster).filter(Cluster::isRunning).isPresent()) {
                failureReported = true;
                resources.policyChanges().put(new PolicyChange(cluster.name(), UUID.randomUUID()));
                events.publish(cluster, "SettingsDelayed", message);
              }
            });
  }

  private void reportDrift(Cluster cluster, String settings) {
    events.publish(
        cluster,
        "DriftRepaired",
        "Settings had been changed outside the API, and were restored: " + settings + ".");
  }

  private Optional<Cluster> current(Cluster cluster) {
    return resources.clusters().find(cluster.name()).filter(each -> each.id().equals(cluster.id()));
  }

  private static String process(Topology.Member member) {
    return member.name() + "/" + member.processId();
  }
}
