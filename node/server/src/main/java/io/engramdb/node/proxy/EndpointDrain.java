package io.engramdb.node.proxy;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Settles the outstanding requests of one client when the endpoint's node stops. */
@NullMarked
final class EndpointDrain {
  /** How long requests still wait for a primary. It leaves time to deliver the other replies. */
  private static final long PRIMARY_WAIT_MS = 1200;

  private final ReplyOrder order;
  private final LongSupplier clock;
  private final long deadlineMs;

  EndpointDrain(ReplyOrder order, LongSupplier clock) {
    this.order = order;
    this.clock = clock;
    deadlineMs = clock.getAsLong() + PRIMARY_WAIT_MS;
  }

  boolean isOverdue() {
    return clock.getAsLong() >= deadlineMs;
  }

  /** Whether no outstanding request has run, and none is worth waiting for. */
  boolean dropsRemainder() {
    Operation head = order.head();
    // A client that repeats the rest of a transaction would run it without MULTI.
    if (head == null || head.position > 0 || !(head.blocking || isOverdue())) {
      return false;
    }
    for (Operation next = head; next != null; next = next.next) {
      if (!next.push && (next.isComplete() || !next.parts.stream().allMatch(Request::isUnsent))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Half-closes the links of a blocking command once all earlier replies are delivered. The primary
   * then sends the reply or closes the link, so no popped element is lost on the way.
   */
  void cancelBlocked() {
    Operation head = order.head();
    if (head != null && head.blocking) {
      for (Request part : head.parts) {
        if (part.backend != null) {
          part.backend.halfClose();
        }
      }
    }
  }
}
