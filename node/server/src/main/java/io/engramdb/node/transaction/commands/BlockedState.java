package io.engramdb.node.transaction.commands;

/** What a {@link BlockedCommand} is doing. */
enum BlockedState {
  /** Its next try is scheduled. */
  READY,
  /**
   * It runs without blocking, and may take an element. So a timeout or CLIENT UNBLOCK must wait.
   */
  TRYING,
  /** It has found nothing, and has a wakeup on each shard. */
  WAITING,
  /** It has ended because its client has lost a permission. */
  REJECTED,
  /** It has ended in any other way. */
  ENDED;

  boolean isFinal() {
    return this == REJECTED || this == ENDED;
  }

  boolean canTransitionTo(BlockedState next) {
    return switch (this) {
      case READY -> next == TRYING || next.isFinal();
      case TRYING, WAITING -> next == READY || next == WAITING || next == ENDED;
      case REJECTED, ENDED -> false;
    };
  }
}
