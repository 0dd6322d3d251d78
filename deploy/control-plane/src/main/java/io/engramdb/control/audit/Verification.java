package io.engramdb.control.audit;

import java.util.List;

/**
 * The result of verifying the audit log.
 *
 * @param entries how many were read
 * @param prunedThrough the last entry that the retention has removed, or 0
 * @param head {@code SEQUENCE:HASH} of the newest entry
 * @param problemCount may exceed the number of listed problems
 */
public record Verification(
    boolean intact,
    long entries,
    long prunedThrough,
    String head,
    long problemCount,
    List<Problem> problems) {

  /** What has happened to an entry. */
  public enum Kind {
    CHANGED,
    REMOVED,
    INSERTED,
    MOVED,
    UNLINKED,
    PRUNED_WHILE_DAMAGED,
    UNEXPECTED_HEAD
  }

  /** A problem, with the number of the first entry that it concerns. */
  public record Problem(Kind kind, long sequence, String message) {}
}
