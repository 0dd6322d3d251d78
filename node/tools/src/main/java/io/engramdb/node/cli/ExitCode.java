package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterReport;

/** Exit codes of the {@code engram} command; part of its interface. */
final class ExitCode {
  /** Done; for {@code status}: every member is up and a primary serves. */
  static final int OK = 0;

  /** The work could not be done. */
  static final int FAILED = 1;

  /** {@code status}: a primary serves, but a member is missing. */
  static final int DEGRADED = 1;

  /** {@code status}: no primary serves. */
  static final int DOWN = 2;

  /** Used by the launcher script: no Java 25, no Maven, or the build failed. */
  static final int LAUNCHER = 3;

  /** {@code get}: the key did not exist. */
  static final int NO_KEY = 2;

  /** {@code region verify}, {@code import --verify}: not everything was compared. */
  static final int UNVERIFIED = 2;

  /** {@code region conflicts}, {@code transactions}: a region or a shard has not answered. */
  static final int INCOMPLETE = 2;

  /** {@code changes}: the cursor is damaged. */
  static final int CURSOR_INVALID = 4;

  /** {@code changes}: the cursor belongs to another cluster. */
  static final int CURSOR_FOREIGN = 5;

  /** {@code changes}: the changes after the cursor are no longer kept. */
  static final int CURSOR_EXPIRED = 6;

  /** The command line itself is wrong. */
  static final int USAGE = 64;

  private ExitCode() {}

  /** Returns the exit code of {@code status} for a state of the cluster. */
  static int ofState(String state) {
    return switch (state) {
      case ClusterReport.OK -> OK;
      case ClusterReport.DEGRADED -> DEGRADED;
      default -> DOWN;
    };
  }
}
