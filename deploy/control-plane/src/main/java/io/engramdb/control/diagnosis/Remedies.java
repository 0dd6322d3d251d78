package io.engramdb.control.diagnosis;

import io.engramdb.node.doctor.Finding;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Words the doctor's remedies for callers of the API, who have no directives and no command line.
 */
final class Remedies {
  private static final String SET_RETENTION = "Set a snapshot retention in the cluster's settings.";
  private static final String UPDATE = "Apply the cluster's service update.";
  private static final String USE_TLS =
      "TLS is chosen at creation. To get it, restore a snapshot into a new cluster.";
  private static final String GROW =
      "Scale to a larger node type or more shards, delete data, or set a maxmemory-policy in the"
          + " parameter group.";

  /** By the beginning of the doctor's text. Other remedies apply as they are. */
  static final Map<String, String> FOR_THE_API =
      Map.ofEntries(
          Map.entry(
              "Start a majority of its voters",
              "A shard serves again once a majority of its voters is up, including a data node."),
          Map.entry(
              "Read its log and start it",
              "A node that has crashed is restarted, and one that has lost its disk is replaced."
                  + " If it stays down, open the node and read its log."),
          Map.entry(
              "Run voters in three zones",
              "Scale to at least one replica per shard, in a subnet group with three zones."),
          Map.entry(
              "Run three voters, two or more with data",
              "Zones on one machine share its disk. Keep snapshots elsewhere, or run the cluster on"
                  + " Kubernetes with three or more machines."),
          Map.entry("Find nopass in ACL LIST", "Give the cluster an ACL whose users must log in."),
          Map.entry("Set tls-port and port 0", USE_TLS),
          Map.entry("Set tls-cluster yes", USE_TLS),
          Map.entry("Run engram snapshot create", "Take a snapshot."),
          Map.entry("Set snapshot-store, snapshot-window", SET_RETENTION),
          Map.entry("Set snapshot-store and archive", SET_RETENTION),
          Map.entry(
              "Read the error in INFO persistence",
              "Check the backup store's address, credentials and space. The nodes' logs have the"
                  + " error."),
          Map.entry("Raise the heap and maxmemory", GROW),
          Map.entry("Raise flash-size or the heap", GROW),
          Map.entry(
              "Give its data nodes and snapshotters", "Let the change of the node type finish."),
          Map.entry("Complete the rolling upgrade", UPDATE),
          Map.entry("Upgrade it to this release", UPDATE),
          Map.entry("Wait for it, or repeat its command", "Wait until it is complete."),
          Map.entry(
              "Start it or make its admin port reachable",
              "If this lasts, check that engram serve reaches the nodes' admin ports."),
          Map.entry("Run engram doctor again", "The checks repeat every few seconds."));

  private Remedies() {}

  static String describe(List<Finding> findings) {
    return findings.stream()
        .map(Finding::remedy)
        .distinct()
        .map(Remedies::reword)
        .distinct()
        .collect(Collectors.joining(" "));
  }

  private static String reword(String remedy) {
    return FOR_THE_API.entrySet().stream()
        .filter(each -> remedy.startsWith(each.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(remedy);
  }
}
