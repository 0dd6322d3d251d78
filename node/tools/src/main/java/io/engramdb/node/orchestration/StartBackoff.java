package io.engramdb.node.orchestration;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Spaces the starts of a member that keeps crashing: 1, 2, 4 … up to 60 seconds apart. */
final class StartBackoff {

  private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Start(long atNanos, long delayNanos, int unconfirmed) {}

  private final Map<String, Start> starts = new HashMap<>();
  private final LongSupplier nanoTime;

  StartBackoff(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  boolean isDue(String member) {
    Start last = starts.get(member);
    return last == null || nanoTime.getAsLong() - last.atNanos >= last.delayNanos;
  }

  void started(String member) {
    long now = nanoTime.getAsLong();
    // A start that failed counts however long it took.
    starts
        .values()
        .removeIf(start -> start.unconfirmed == 0 && now - start.atNanos > 2 * MAX_DELAY_NANOS);
    starts.merge(
        member,
        new Start(now, FIRST_DELAY_NANOS, 1),
        (last, _) ->
            new Start(now, Math.min(MAX_DELAY_NANOS, 2 * last.delayNanos), last.unconfirmed + 1));
  }

  void cameUp(String member) {
    starts.computeIfPresent(member, (_, last) -> new Start(last.atNanos, last.delayNanos, 0));
  }

  /** Returns how often the member was started since it was last up. */
  int unconfirmedStarts(String member) {
    Start last = starts.get(member);
    return last == null ? 0 : last.unconfirmed;
  }

  /** Resets the delays of members that have come up. */
  void forgetRecovered() {
    starts.values().removeIf(start -> start.unconfirmed == 0);
  }
}
