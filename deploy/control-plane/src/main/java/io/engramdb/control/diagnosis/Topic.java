package io.engramdb.control.diagnosis;

import io.engramdb.node.doctor.Check;
import io.engramdb.node.doctor.Finding;
import io.engramdb.node.doctor.Outcome;
import io.engramdb.node.doctor.Remedy;
import java.util.List;

/**
 * Names the problem that a check has found. A check that is not listed here gets a general name.
 */
record Topic(String label, String headline) {
  /** What stops clients soon precedes what was chosen at creation. */
  private static final List<Check> URGENT =
      List.of(Check.AVAILABILITY, Check.MEMORY, Check.DISK, Check.CERTIFICATES, Check.ENCRYPTION);

  /** Orders problems of equal severity, from 0. On one machine, MACHINES always warns. */
  static int urgency(Check check) {
    if (check == Check.MACHINES) {
      return Integer.MAX_VALUE;
    }
    return URGENT.contains(check) ? URGENT.indexOf(check) : URGENT.size();
  }

  static Topic of(Check check, Outcome status, List<Finding> findings) {
    boolean failed = status == Outcome.FAIL;
    return switch (check) {
      case AVAILABILITY ->
          failed
              ? outage(findings)
              : new Topic("node starting", "Your data is available, and a node is starting");
      case MEMORY ->
          failed
              ? new Topic("memory full", "Memory is full")
              : new Topic("memory filling", "Memory is nearly full");
      case DISK -> new Topic("check disks", "A node's disk needs attention");
      case ZONES -> new Topic("low redundancy", "Your data is on disk, but redundancy is low");
      case MACHINES -> new Topic("one machine", "Your data depends on one machine");
      case BACKUPS ->
          failed
              ? new Topic("no recent backup", "Your data has no recent backup")
              : backupWarning(findings);
      case ARCHIVE -> new Topic("check archive", "Not every point in time can be restored");
      case AUTHENTICATION -> new Topic("open access", "Clients can connect without a password");
      case TLS -> new Topic("no TLS", "Connections are not encrypted");
      case CERTIFICATES -> new Topic("check certificates", "A certificate must be renewed");
      default ->
          new Topic("check " + check.id(), "The check of " + check.id() + " found a problem");
    };
  }

  private static Topic outage(List<Finding> findings) {
    return findings.stream().allMatch(Causes::isAboutNode)
        ? new Topic("node down", "Your data is available, but not every node serves")
        : new Topic("unavailable", "Some or all of your data is unavailable");
  }

  private static Topic backupWarning(List<Finding> findings) {
    return findings.stream().allMatch(each -> Remedy.of(each).orElse(null) == Remedy.AWAIT_SNAPSHOT)
        ? new Topic("backup scheduled", "Your first backup is scheduled")
        : new Topic("check backups", "Daily snapshots need attention");
  }
}
