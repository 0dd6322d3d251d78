package io.engramdb.node.proxy;

import io.engramdb.node.proxy.MemoryQueues.Verdict;
import org.jspecify.annotations.NullMarked;

/**
 * One client's wait while {@link SpanSupport} is undecided. All its requests share one deadline, so
 * a pipeline waits only once.
 */
@NullMarked
final class SpanWait {
  private final EndpointService endpoint;
  private final Planner planner;

  /** 0 unless a request has had to wait. */
  private long deadlineMs;

  SpanWait(EndpointService endpoint, Planner planner) {
    this.endpoint = endpoint;
    this.planner = planner;
  }

  Verdict ask(Operation operation) {
    if (!endpoint.spans.isUndecided()) {
      deadlineMs = 0;
      return Verdict.PROCEED;
    }
    if (!planner.needsSpanSupport(operation)) {
      return Verdict.PROCEED;
    }
    if (deadlineMs == 0) {
      deadlineMs = endpoint.nowMs() + endpoint.timeoutMs();
    }
    return isWaiting() ? Verdict.WAIT : Verdict.REFUSE;
  }

  boolean isWaiting() {
    return endpoint.nowMs() < deadlineMs && endpoint.spans.isUndecided();
  }
}
