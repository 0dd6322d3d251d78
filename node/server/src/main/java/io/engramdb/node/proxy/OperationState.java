package io.engramdb.node.proxy;

import io.engramdb.node.base.Invariant;
import org.jspecify.annotations.NullMarked;

/** How far the output of an {@link Operation} has come. */
@NullMarked
enum OperationState {
  /** Output is outstanding, and the client has received none of it. */
  PENDING,
  /** As PENDING, but the replies of the parts did not fit and are discarded. */
  OVERFLOWED,
  /** Output passes to the client as it arrives, so the request cannot be repeated. */
  STREAMING,
  /** All output has arrived, and waits for earlier operations. */
  COMPLETE,
  /** All output has arrived, and the client has received its beginning. */
  DELIVERING,
  /** The client's connection has all output. */
  DELIVERED;

  boolean canTransitionTo(OperationState next) {
    return switch (this) {
      // New routes may leave an overflowed read with one part, whose reply then passes through.
      case PENDING, OVERFLOWED -> next == OVERFLOWED || next == STREAMING || next == COMPLETE;
      case STREAMING -> next == STREAMING || next == DELIVERING;
      case COMPLETE, DELIVERING -> next == DELIVERING || next == DELIVERED;
      case DELIVERED -> false;
    };
  }

  void checkTransitionTo(OperationState next) {
    if (!canTransitionTo(next)) {
      Invariant.check(false, "illegal operation transition " + this + " -> " + next);
    }
  }
}
