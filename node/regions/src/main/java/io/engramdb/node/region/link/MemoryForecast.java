package io.engramdb.node.region.link;

import java.util.ArrayDeque;

/** Extrapolates the growth of the journals during the last minute. One thread. */
final class MemoryForecast {
  static final double NEVER = -1;

  private static final long WINDOW_MS = 60_000;

  /** A shorter period would mistake the ordinary rise and fall of the journals for a trend. */
  private static final long MIN_WINDOW_MS = 5000;

  private record Sample(long timeMs, long bytes) {}

  private final ArrayDeque<Sample> samples = new ArrayDeque<>();

  /** Journals shrink as long as the stable time keeps up, so only an older one counts. */
  void sample(long timeMs, long stableMs, long journalBytes) {
    if (timeMs - stableMs < MIN_WINDOW_MS) {
      samples.clear();
    }
    samples.add(new Sample(timeMs, journalBytes));
    while (timeMs - samples.getFirst().timeMs() > WINDOW_MS) {
      samples.removeFirst();
    }
  }

  /** Returns when the journals will have grown by that much, or {@link #NEVER}. */
  double secondsUntil(long freeBytes) {
    if (samples.isEmpty()) {
      return NEVER;
    }
    long periodMs = samples.getLast().timeMs() - samples.getFirst().timeMs();
    long growthBytes = samples.getLast().bytes() - samples.getFirst().bytes();
    if (periodMs < MIN_WINDOW_MS || growthBytes <= 0) {
      return NEVER;
    }
    return Math.rint((double) Math.max(0, freeBytes) / growthBytes * periodMs / 1000);
  }
}
