package io.engramdb.node.transaction.coordinator;

/** How far an {@link Attempt} has come. {@link #canTransitionTo} is the full table. */
enum AttemptState {
  /** Its commands run on drafts. */
  EXECUTING,
  /** All commands have run. The participants prepare, or confirm what they have read. */
  VOTING,
  /** Its only participant was told to commit in one phase, and so decides. */
  ONE_PHASE,
  /** The decision is in the coordinator's log, but not yet applied by all participants. */
  DECIDED,
  /** It has written nothing, and its reads are confirmed. */
  CONFIRMED,
  /** Every participant has committed its writes. */
  COMMITTED,
  /** It has written nothing, and never will. */
  ABORTED,
  /** It may have committed, and this node cannot tell. */
  IN_DOUBT;

  boolean canTransitionTo(AttemptState next) {
    return switch (this) {
      case EXECUTING -> next == VOTING || next == ABORTED;
      case VOTING -> next == ONE_PHASE || next == DECIDED || next == CONFIRMED || next == ABORTED;
      case ONE_PHASE -> next == COMMITTED || next == ABORTED || next == IN_DOUBT;
      case DECIDED -> next == COMMITTED || next == IN_DOUBT;
      case CONFIRMED, COMMITTED, ABORTED, IN_DOUBT -> false;
    };
  }

  /** Whether it may commit now, so that only the protocol ends it. */
  boolean isCommitting() {
    return this == ONE_PHASE || this == DECIDED;
  }

  boolean isFinal() {
    return this != EXECUTING && this != VOTING && !isCommitting();
  }
}
