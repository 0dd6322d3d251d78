package io.engramdb.node.clock;

import io.engramdb.snapshot.time.LogTime;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/** Decides which time the clocks of a shard's voters show together. */
final class ClockQuorum {
  /** A clock outside these years has never been set, or is broken. It has no vote. */
  private static final long MIN_MS = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();

  private static final long MAX_MS = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

  private ClockQuorum() {}

  static int size(int voters) {
    return voters / 2 + 1;
  }

  /** Returns a time on which a quorum agrees: the own clock's if that is close to it. */
  static OptionalLong agreedMs(Collection<Long> clocks, int voters, long ownMs) {
    List<Long> sorted =
        clocks.stream().filter(ms -> MIN_MS <= ms && ms <= MAX_MS).sorted().toList();
    int quorum = size(voters);
    for (int first = 0; first + quorum <= sorted.size(); first++) {
      if (sorted.get(first + quorum - 1) - sorted.get(first) <= LogTime.TOLERANCE_MS) {
        // Every majority of neighbors contains the median.
        long medianMs = sorted.get(sorted.size() / 2);
        return OptionalLong.of(
            Math.abs(ownMs - medianMs) <= LogTime.TOLERANCE_MS ? ownMs : medianMs);
      }
    }
    return OptionalLong.empty();
  }

  /** Without agreement, the earliest clock that the log does not contradict expires the least. */
  static OptionalLong safestMs(Collection<Long> clocks, long lastRecordMs) {
    long earliestMs = Math.max(MIN_MS, lastRecordMs - LogTime.TOLERANCE_MS);
    return clocks.stream().mapToLong(ms -> ms).filter(ms -> earliestMs <= ms && ms <= MAX_MS).min();
  }
}
