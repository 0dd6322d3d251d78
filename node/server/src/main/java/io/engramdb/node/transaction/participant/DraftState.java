package io.engramdb.node.transaction.participant;

/** The life of a {@link Draft}. {@link #canTransitionTo} is the full table. */
enum DraftState {
  /** It keeps its keys until the coordinator's next call. */
  IDLE,
  /** A call waits for a lock or for the shard, or is running. */
  IN_CALL,
  /** Its transaction needs no further lock, so an older one waits instead of dropping it. */
  SEALED,
  /** It has no keys any more: it was dropped, or taken for a vote or a decision. */
  CLOSED;

  boolean canTransitionTo(DraftState next) {
    return switch (this) {
      case IDLE -> next != IDLE;
      case IN_CALL -> next == IDLE || next == CLOSED;
      case SEALED -> next == CLOSED;
      case CLOSED -> false;
    };
  }
}
