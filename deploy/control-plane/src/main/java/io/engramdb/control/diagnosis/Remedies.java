package io.engramdb.control.diagnosis;

import io.engramdb.node.doctor.Finding;
import io.engramdb.node.doctor.Remedy;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Words the doctor's remedies for callers of the API, who have no directives and no command line.
 */
final class Remedies {
  private Remedies() {}

  static String describe(List<Finding> findings) {
    return findings.stream()
        .map(finding -> Remedy.of(finding).map(Remedies::wording).orElse(finding.remedy()))
        .distinct()
        .collect(Collectors.joining(" "));
  }

  static String wording(Remedy remedy) {
    return switch (remedy) {
      case START_VOTERS ->
          "A shard serves again once a majority of its voters is up, including a data node.";
      case START_MEMBER ->
          "A node that has crashed is restarted, and one that has lost its disk is replaced."
              + " If it stays down, open the node and read its log.";
      case USE_THREE_ZONES ->
          "Scale to at least one replica per shard, in a subnet group with three zones.";
      case USE_THREE_MACHINES ->
          "Zones on one machine share its disk. Keep snapshots elsewhere, or run the cluster on"
              + " Kubernetes with three or more machines.";
      case SET_PASSWORDS -> "Give the cluster an ACL whose users must log in.";
      case USE_CLIENT_TLS, USE_CLUSTER_TLS ->
          "TLS is chosen at creation. To get it, restore a snapshot into a new cluster.";
      case TAKE_SNAPSHOT -> "Take a snapshot.";
      case AWAIT_SNAPSHOT -> "None is needed. To have a backup sooner, take a snapshot.";
      case SCHEDULE_BACKUPS, ARCHIVE_LOG -> "Set a snapshot retention in the cluster's settings.";
      case REPAIR_STORE ->
          "Check the backup store's address, credentials and space. The nodes' logs have the"
              + " error.";
      case ADD_MEMORY, ADD_FLASH ->
          "Scale to a larger node type or more shards, delete data, or set a maxmemory-policy in"
              + " the parameter group.";
      case EQUALIZE_HEAPS -> "Let the change of the node type finish.";
      case FINISH_UPGRADE, UPGRADE_MEMBER -> "Apply the cluster's service update.";
      case FINISH_OPERATION -> "Wait until it is complete.";
      case REACH_MEMBER -> "If this lasts, check that engram serve reaches the nodes' admin ports.";
      case CHECK_AGAIN, CHECK_CLOCKS_AGAIN -> "The checks repeat every few seconds.";
    };
  }
}
