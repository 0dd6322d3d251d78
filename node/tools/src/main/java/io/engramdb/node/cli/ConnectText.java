package io.engramdb.node.cli;

import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.local.CertificateMaker;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.ClusterMember;
import io.engramdb.node.orchestration.local.ClusterSettings;
import java.util.stream.Collectors;

/** Tells how to connect to a cluster. */
final class ConnectText {
  private ConnectText() {}

  static String of(ClusterDirectory files, ClusterFile cluster) {
    ClusterSettings settings = cluster.settings();
    StringBuilder command = new StringBuilder("redis-cli");
    if (settings.clusterEnabled()) {
      command.append(" -c");
    }
    command.append(" -h ").append(settings.host()).append(" -p ").append(settings.port());
    if (settings.tls()) {
      command.append(" --tls --cacert ").append(CertificateMaker.authorityFile(files.tls()));
    }
    if (settings.user() != null) {
      command.append(" --user ").append(settings.user());
    }
    if (settings.password() != null) {
      command.append(" --askpass");
    }
    String nodes =
        cluster.members().stream()
            .filter(ClusterMember::holdsData)
            .map(member -> new HostPort(member.host(), member.port()).toString())
            .collect(Collectors.joining(","));
    return "nodes:    "
        + nodes
        + "\nconnect:  "
        + command
        + StatusText.optionalLine("endpoint: ", cluster.addresses(cluster::endpointPort))
        + StatusText.optionalLine("sentinel: ", cluster.addresses(cluster::sentinelPort))
        + monitoring(cluster);
  }

  /** Where figures and health of the data nodes are, if anywhere. */
  private static String monitoring(ClusterFile cluster) {
    ClusterSettings settings = cluster.settings();
    return settings.metricsPort() == 0
        ? ""
        : cluster.members().stream()
            .filter(ClusterMember::holdsData)
            .map(each -> new HostPort(each.host(), cluster.metricsPort(each)))
            .map(address -> "http://" + address + "/metrics")
            .collect(Collectors.joining(" ", "\nmetrics:  ", ""));
  }
}
