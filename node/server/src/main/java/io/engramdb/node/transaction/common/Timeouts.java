package io.engramdb.node.transaction.common;

/** The times on which coordinators and participants must agree. */
public final class Timeouts {
  /** After this time a waiting call is answered, so that a dead coordinator is noticed. */
  public static final long CALL_WAIT_MS = 1_000;

  /** How long a request waits for a locked key. */
  public static final long LOCK_WAIT_MS = 5_000;

  /**
   * The drafts of an attempt may fix their times so far apart, besides the skew of their clocks.
   */
  public static final long TIME_SPREAD_MS = 50;

  private Timeouts() {}
}
