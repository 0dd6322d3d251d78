package io.engramdb.node.orchestration;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How long a command waits for its next step.
 *
 * @param followsProgress whether the time starts again whenever the members make progress
 */
public record WaitLimit(Duration duration, boolean followsProgress) {

  public static WaitLimit fixed(Duration duration) {
    return new WaitLimit(duration, false);
  }

  /** For defaults, which must suit any amount of data and any speed of the machine. */
  public static WaitLimit withoutProgress(Duration duration) {
    return new WaitLimit(duration, true);
  }

  /** A given {@code --wait-seconds} is fixed, and its default follows progress. */
  public static WaitLimit ofFlag(@Nullable Integer seconds, Duration byDefault) {
    return seconds == null ? withoutProgress(byDefault) : fixed(Duration.ofSeconds(seconds));
  }
}
