package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.transaction.common.Faults;

/** Ends an attempt or a request for another reason than an error that the client gets. */
@SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
public final class Interruption extends RuntimeException implements Faults.Expected {
  /** The attempt has written nothing, and another may succeed. */
  public static final Interruption RETRY = new Interruption("retry");

  /** As {@link #RETRY}, for a request that was taken for a read and needs exclusive locks. */
  public static final Interruption WRITES = new Interruption("writes");

  /** As {@link #RETRY}, for a slow read that should wait without its locks. */
  static final Interruption UNLOCK = new Interruption("unlock");

  /** The request has written nothing, and this node cannot coordinate it. */
  public static final Interruption NOT_RUN = new Interruption("not run");

  /** The request would block, but its client has closed its side. */
  public static final Interruption ABANDONED = new Interruption("abandoned");

  /** The attempt of a group is slow, so its members go on alone. */
  static final Interruption DISBAND = new Interruption("disband");

  /** The request may have committed. */
  static final Interruption UNKNOWN = new Interruption("unknown outcome");

  private Interruption(String message) {
    super(message, null, false, false);
  }
}
