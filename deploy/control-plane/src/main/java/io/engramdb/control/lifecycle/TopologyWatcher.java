package io.engramdb.control.lifecycle;

import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.admin.AdminException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Observes a cluster and publishes the differences between observations as events. */
final class TopologyWatcher {
  private final Resources resources;
  private final ClusterHandle handle;
  private final Events events;
  private final Map<String, String> primaries = new HashMap<>();

  /** The lost members, by the names of their successors. */
  private final Map<String, String> replacing = new HashMap<>();

  private Map<String, Topology.Member> members = Map.of();
  private Outage.@Nullable Kind lastingOutage;

  TopologyWatcher(Resources resources, ClusterHandle handle, Events events) {
    this.resources = resources;
    this.handle = handle;
    this.events = events;
  }

  synchronized Topology observe(String clusterName) throws InterruptedException {
    Topology topology;
    try {
      topology = handle.observe();
    } catch (AdminException e) {
      Failures.rethrowIfStopped();
      compareOutage(resources.clusters().get(clusterName), handle.topology());
      throw e;
    }
    Failures.rethrowIfStopped();
    Cluster cluster = resources.clusters().get(clusterName);
    compareOutage(cluster, topology);
    if (topology.has(Outage.Kind.LOGIN_REFUSED)) {
      return topology; // The state of the nodes is unknown.
    }
    for (Topology.Shard shard : topology.shards()) {
      shard.primary().ifPresent(primary -> comparePrimary(cluster, shard, primary.name()));
    }
    Map<String, Topology.Member> current =
        topology.members().stream()
            .collect(Collectors.toMap(Topology.Member::name, member -> member));
    // An operation adds, removes and restarts members on purpose.
    if (cluster.isIdle()) {
      current.values().forEach(member -> compareMember(cluster, member, current.keySet()));
    }
    replacing.keySet().retainAll(current.keySet());
    members = current;
    return topology;
  }

  private void compareOutage(Cluster cluster, Topology topology) {
    Outage outage = topology.outage();
    if (outage == null) {
      lastingOutage = null;
    } else if (outage.isLasting() && outage.kind() != lastingOutage && cluster.isRunning()) {
      lastingOutage = outage.kind();
      events.publish(
          cluster,
          outage.kind() == Outage.Kind.STOPPED ? "ClusterStopped" : "LoginRefused",
          outage.message());
    }
  }

  private void comparePrimary(Cluster cluster, Topology.Shard shard, String primary) {
    String previous = primaries.put(shard.id(), primary);
    if (previous != null && !previous.equals(primary) && cluster.isRunning()) {
      events.publish(
          cluster,
          "FailoverComplete",
          "Failover of shard %s from %s to %s is complete."
              .formatted(shard.name(), handle.names().of(previous), handle.names().of(primary)));
    }
  }

  private void compareMember(Cluster cluster, Topology.Member member, Set<String> current) {
    String name = member.name();
    String shown = handle.names().of(name);
    Topology.Member before = members.get(name);
    if (before != null && hasNewProcess(before, member)) {
      events.publish(
          cluster, "NodeRestarted", "Node " + shown + " was restarted after its process ended.");
    }
    if (before == null) {
      members.values().stream()
          .filter(
              lost ->
                  !current.contains(lost.name())
                      && !replacing.containsValue(lost.name())
                      && lost.zone().equals(member.zone()))
          .findFirst()
          .ifPresent(
              lost -> {
                replacing.put(name, lost.name());
                events.publish(
                    cluster,
                    "NodeReplaceStarted",
                    replacement(lost.name(), "is being replaced", shown));
              });
    } else if (!member.online()) {
      if (before.online()) {
        String cause = member.restartStage() == null ? "" : " while it restarts";
        events.publish(
            cluster, "NodeUnavailable", "Node " + shown + " is unavailable" + cause + ".");
      }
    } else if (replacing.containsKey(name)) {
      events.publish(
          cluster,
          "NodeReplaceComplete",
          replacement(replacing.remove(name), "was replaced", shown));
    } else if (!before.online() || !Objects.equals(before.processId(), member.processId())) {
      events.publish(cluster, "NodeRecovered", "Node " + shown + " is available.");
    }
  }

  private static boolean hasNewProcess(Topology.Member before, Topology.Member member) {
    Long process = member.processId();
    return member.restart() != null && process != null && !process.equals(before.processId());
  }

  /** A successor usually inherits the lost node's name. */
  private String replacement(String lost, String verb, String successor) {
    String shown = handle.names().of(lost);
    return "Node " + shown + " " + verb + (shown.equals(successor) ? "" : " by " + successor) + ".";
  }
}
