package io.engramdb.node.session;

import org.jspecify.annotations.NullMarked;

/**
 * Why a {@link Session} has not taken its client's next request. The connection keeps the request
 * and submits it again when it is resumed.
 */
@NullMarked
enum WaitReason {
  /** No request waits. */
  NONE,
  /** The previous command is blocked, or its change takes effect only when it commits. */
  PREVIOUS_COMMAND,
  /** The client has too many unread replies. */
  OUTPUT,
  /** Other work holds the memory that the request needs. */
  MEMORY,
  /** A script is running, or the request must wait for its turn to run one. */
  SCRIPT,
  /** {@code CLIENT PAUSE} applies to the request. */
  PAUSE,
  /** The shard admits no such request now, because of backpressure or a change of its state. */
  ADMISSION,
  /** A blocking command, such as {@code BLPOP}, waits for a failover or for memory. */
  BLOCKING_COMMAND,
  /** A key of the request is being migrated. */
  HELD_KEYS,
  /** A linearizable read waits until the replica has caught up. */
  READ_BARRIER,
  /** Another thread verifies the request's token. */
  LOGIN,
  /** Values are being read from flash. */
  PREFETCH;

  /** Whether the server causes the wait, rather than the client. */
  boolean isCausedByServer() {
    return this != NONE && this != OUTPUT;
  }

  /**
   * Whether the client counts as blocked, so that closing the connection abandons the request. A
   * worker that has given up must not take a job later.
   */
  boolean countsAsBlocked() {
    return this == PAUSE || this == BLOCKING_COMMAND;
  }
}
