package io.engramdb.control.platform;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.node.admin.AdminException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps one handle for each cluster. */
public final class ClusterHandles {
  private final Platform platform;
  private final Resources resources;
  private final CallerText callerText;
  private final Map<String, ClusterHandle> byId = new ConcurrentHashMap<>();

  public ClusterHandles(Platform platform, Resources resources, CallerText callerText) {
    this.resources = resources;
    this.callerText = callerText;
    this.platform = platform;
  }

  public Platform platform() {
    return platform;
  }

  public ClusterHandle of(Cluster cluster) {
    return byId.computeIfAbsent(
        cluster.id(),
        _ ->
            new ClusterHandle(
                cluster, platform, new NodeNaming(resources, cluster.name()), callerText));
  }

  /** Brings the archive of a cluster up to the present, if it serves. */
  public void archive(Cluster cluster) {
    if (topology(cluster).isServing()) {
      of(cluster).driver().archive();
    }
  }

  /** Returns the last observation of a running cluster, and makes one if there is none yet. */
  public Topology topology(Cluster cluster) {
    if (!cluster.isRunning()) {
      return Topology.UNKNOWN;
    }
    Topology last = of(cluster).topology();
    return last.shards().isEmpty() ? refresh(cluster) : last;
  }

  public Topology refresh(Cluster cluster) {
    try {
      return of(cluster).observe();
    } catch (AdminException unreadable) {
      return of(cluster).topology();
    }
  }

  /** Finds a member by its name in the API. */
  public Topology.Member member(Cluster cluster, String nodeName) {
    return topology(cluster).members().stream()
        .filter(member -> of(cluster).names().of(member.name()).equals(nodeName))
        .findFirst()
        .orElseThrow(
            () ->
                ApiException.invalid(
                    "Cluster " + cluster.name() + " has no node " + nodeName + "."));
  }

  /** Also true if an operation may be about to place a member there. */
  public boolean occupiesZone(Cluster cluster, String zone) {
    return cluster.operation() != null
        || topology(cluster).members().stream().anyMatch(member -> member.zone().equals(zone));
  }

  /** As {@link ClusterHandle#explain}, also for a cluster that was deleted. */
  public String explain(Cluster cluster, String message) {
    ClusterHandle handle = byId.get(cluster.id());
    return handle == null ? callerText.rewrite(message) : handle.explain(message);
  }

  public void forget(Cluster cluster) {
    byId.remove(cluster.id());
  }
}
