package io.engramdb.node.doctor;

import java.util.Arrays;
import java.util.Optional;

/** The remedies that other front ends word differently, in the words of the command line. */
public enum Remedy {
  START_VOTERS("Start a majority of its voters, including a data node."),
  START_MEMBER("Read its log and start it. If its disk is lost, run engram replace."),
  USE_THREE_ZONES("Run voters in three zones and data nodes in at least two (docs/operations.md)."),
  USE_THREE_MACHINES(
      "Run three voters, two or more with data, on separate machines (docs/install.md)."),
  SET_PASSWORDS("Find nopass in ACL LIST, and give those users a password or turn them off."),
  USE_CLIENT_TLS("Set tls-port and port 0, or create the cluster with --tls (docs/security.md)."),
  USE_CLUSTER_TLS("Set tls-cluster yes on all members (docs/security.md)."),
  TAKE_SNAPSHOT("Run engram snapshot create STORE."),
  AWAIT_SNAPSHOT("Wait for it, or run engram snapshot create STORE."),
  SCHEDULE_BACKUPS(
      "Set snapshot-store, snapshot-window and snapshot-retention-days (docs/backup.md)."),
  ARCHIVE_LOG("Set snapshot-store and archive yes (docs/backup.md)."),
  REPAIR_STORE(
      "Read the error in INFO persistence, and check the store's address, credentials and space."),
  ADD_MEMORY(
      "Raise the heap and maxmemory, add shards, or set a maxmemory-policy (docs/sizing.md)."),
  ADD_FLASH(
      "Raise flash-size or the heap, add shards, or set a maxmemory-policy (docs/sizing.md)."),
  EQUALIZE_HEAPS("Give its data nodes and snapshotters the same heap."),
  FINISH_UPGRADE("Complete the rolling upgrade (docs/upgrading.md)."),
  UPGRADE_MEMBER("Upgrade it to this release."),
  FINISH_OPERATION("Wait for it, or repeat its command if it was interrupted."),
  REACH_MEMBER("Start it or make its admin port reachable, then run engram doctor again."),
  CHECK_AGAIN("Run engram doctor again when all members answer."),
  CHECK_CLOCKS_AGAIN("Run engram doctor again, or check NTP on each machine.");

  final String text;

  Remedy(String text) {
    this.text = text;
  }

  /** Empty if the finding's remedy suits every front end. */
  public static Optional<Remedy> of(Finding finding) {
    return Arrays.stream(values()).filter(each -> each.text.equals(finding.remedy())).findAny();
  }
}
