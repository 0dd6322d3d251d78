package io.engramdb.node.orchestration;

import java.time.Duration;

/**
 * How long the reconciler waits for its next step.
 *
 * @param followsLoading whether the time starts again whenever a member has loaded more of its data
 */
public record WaitLimit(Duration duration, boolean followsLoading) {

  public static WaitLimit fixed(Duration duration) {
    return new WaitLimit(duration, false);
  }

  /** For defaults, which must suit any amount of data. */
  public static WaitLimit afterLoading(Duration duration) {
    return new WaitLimit(duration, true);
  }
}
