package io.engramdb.control.diagnosis;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Role;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.admin.v1.MemberStatus;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The actions for a cluster's verdict, and for a node's details and log. */
public final class DiagnosisActions {
  private static final int MAX_LOG_LINES = 500;
  private static final int MAX_LOG_BYTES = 1 << 20;
  private static final int MAX_LINE_CHARS = 2000;

  record OneCluster(String clusterName) {}

  record OneNode(String clusterName, String nodeName) {}

  /** What only the admin API reports. All is absent while the node is down. */
  record NodeDetails(
      @Nullable String version, @Nullable Long diskFreeBytes, @Nullable Long diskTotalBytes) {}

  record Log(List<String> lines) {}

  private final Resources resources;
  private final ClusterHandles handles;
  private final Clock clock;
  private final Examiner examiner;

  public DiagnosisActions(Resources resources, ClusterHandles handles, Clock clock) {
    this.resources = resources;
    this.handles = handles;
    this.clock = clock;
    examiner = new Examiner(clock);
  }

  public void register(ActionDispatcher api) {
    api.read("DescribeClusterVerdict", OneCluster.class, this::verdict);
    api.read("DescribeNode", OneNode.class, this::node);
    api.readWithCaller("ReadNodeLog", OneNode.class, this::log);
  }

  /** Prepares the first verdict of each cluster that has been created, adopted or found running. */
  public void examineNewClusters() {
    for (Cluster cluster : resources.clusters().all()) {
      if (cluster.isRunning() && handles.of(cluster).topology().isServing()) {
        examiner.examineOnce(cluster.id(), handles.of(cluster).driver()::connect);
      }
    }
  }

  private Verdict verdict(OneCluster request) {
    Cluster cluster = resources.runningCluster(request.clusterName());
    ClusterHandle handle = handles.of(cluster);
    Topology topology = handles.topology(cluster);
    Verdict unobserved = Verdict.ofUnobserved(topology, clock.instant());
    if (unobserved != null) {
      return unobserved; // Its message may be a command with the cluster's directory.
    }
    Examination examination = examiner.latest(cluster.id(), handle.driver()::connect);
    return Verdict.of(
            new Verdict.Evidence(
                topology, examination, cluster.createTime(), !cluster.isIdle(), handle.names()::of))
        .explained(handle::explain);
  }

  private NodeDetails node(OneNode request) {
    Cluster cluster = resources.runningCluster(request.clusterName());
    Topology.Member member = handles.member(cluster, request.nodeName());
    Optional<MemberStatus> status =
        examiner.latest(cluster.id(), handles.of(cluster).driver()::connect).status(member);
    Optional<Diagnostics> disk =
        status.map(MemberStatus::getDiagnostics).filter(facts -> facts.getDiskTotalBytes() > 0);
    return new NodeDetails(
        status.map(MemberStatus::getVersion).orElse(null),
        disk.map(Diagnostics::getDiskFreeBytes).orElse(null),
        disk.map(Diagnostics::getDiskTotalBytes).orElse(null));
  }

  private Log log(Caller caller, OneNode request) {
    if (caller.role() != Role.ADMINISTRATOR) {
      throw ApiException.denied("A log may contain data, so a read-only caller cannot read it.");
    }
    Cluster cluster = resources.runningCluster(request.clusterName());
    Topology.Member member = handles.member(cluster, request.nodeName());
    ClusterHandle handle = handles.of(cluster);
    try {
      List<String> lines =
          handle.driver().logTail(member.name(), MAX_LOG_LINES, MAX_LOG_BYTES).lines().toList();
      return new Log(
          lines.stream()
              .skip(Math.max(0, lines.size() - MAX_LOG_LINES))
              .map(line -> Names.abbreviate(line, MAX_LINE_CHARS))
              .toList());
    } catch (IOException | AdminException e) {
      throw new ApiException(
          500, "LogUnavailable", "The log cannot be read: " + handle.explain(Failures.describe(e)));
    }
  }
}
