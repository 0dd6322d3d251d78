package io.engramdb.snapshot.time;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The eras of one log. Translates a user's time into a {@link LogTime}. */
public final class Eras {
  /** What {@link Records} returns if there is no such record. */
  public static final long NONE = 0;

  /** A shorter silence in the log is never taken for a start with a wrong clock. */
  static final long MIN_JUMP_MS = Duration.ofMinutes(10).toMillis();

  /** Looks up the log times of DATA records. */
  public interface Records {
    long lastBefore(long logTime) throws IOException;

    long firstFrom(long logTime) throws IOException;

    /** The term of the first record with this time; {@link #NONE} if it may end there. */
    long termAt(long logTime) throws IOException;
  }

  /** Excludes {@code endMs}, at which the next era begins if the clock did not move. */
  private record Era(int number, long beginMs, long endMs) {}

  private final Records records;
  private final List<Era> eras;

  private Eras(Records records, List<Era> eras) {
    this.records = records;
    this.eras = eras;
  }

  /**
   * Finds the eras, with two lookups for each.
   *
   * @param nowMs the last era has lasted until then, even if its newest records are missing
   */
  public static Eras read(Records records, long nowMs) throws IOException {
    List<Era> eras = new ArrayList<>();
    long begin = records.firstFrom(1);
    do {
      long boundary = LogTime.of(LogTime.era(begin) + 1, 0);
      long next = records.firstFrom(boundary);
      long endMs =
          next == NONE ? nowMs + LogTime.TOLERANCE_MS : LogTime.ms(records.lastBefore(boundary));
      eras.add(new Era(LogTime.era(begin), LogTime.ms(begin), endMs));
      begin = next;
    } while (begin != NONE);
    return new Eras(records, eras);
  }

  /**
   * Returns the log time at which the shard's clock showed a time. With a chosen occurrence, a
   * skipped time means the moment of the jump.
   *
   * @throws UnclearTimeException if the time needs a choice and has none
   */
  public long locate(long ms, Occurrence occurrence) throws IOException {
    if (ms > LogTime.MAX_MS) {
      return Long.MAX_VALUE;
    }
    List<Long> shown = new ArrayList<>();
    List<Long> skipped = new ArrayList<>();
    for (int i = 0; i < eras.size(); i++) {
      Era era = eras.get(i);
      long logTime = LogTime.of(era.number(), ms);
      if (wasSkipped(i, ms)) {
        skipped.add(logTime);
      } else if (era.beginMs() <= ms && ms < era.endMs()) {
        shown.add(logTime);
      }
    }
    List<Long> found = shown.isEmpty() ? skipped : shown;
    if (found.isEmpty()) {
      return earliest(ms);
    }
    if (occurrence == Occurrence.ONLY && shown.size() != 1) {
      throw new UnclearTimeException(
          Instant.ofEpochMilli(ms)
              + (shown.isEmpty() ? " was skipped" : " occurred more than once")
              + ", because the shard's clock was wrong and was set "
              + String.join(", then ", stepsFrom(LogTime.era(found.getFirst()))));
    }
    return occurrence == Occurrence.FIRST ? found.getFirst() : found.getLast();
  }

  /** Whether the clock was stepped before the first known time, so that any may be a repeat. */
  public boolean lacksEarlierEras() {
    return eras.getFirst().number() > 0;
  }

  /** Returns a log time before which every record has an earlier time than this one. */
  public long earliest(long ms) {
    Era era = eras.stream().filter(each -> ms < each.endMs()).findFirst().orElse(eras.getLast());
    return LogTime.of(era.number(), ms);
  }

  /** Returns the lowest time that the clock has shown from a log time on. */
  public long lowestMs(long fromLogTime) {
    return eras.stream()
        .filter(each -> each.number() > LogTime.era(fromLogTime))
        .mapToLong(Era::beginMs)
        .reduce(LogTime.ms(fromLogTime), Math::min);
  }

  /** Returns what the present clock would have shown at a log time. This orders several logs. */
  public long correctedMs(long logTime) {
    return LogTime.ms(logTime) + stepsSinceMs(LogTime.era(logTime));
  }

  private long stepsSinceMs(int era) {
    return IntStream.range(0, eras.size() - 1)
        .filter(i -> eras.get(i).number() >= era)
        .mapToLong(this::stepMs)
        .sum();
  }

  /** Describes each step of the clock from the end of an era on, oldest first. */
  public List<String> stepsFrom(int era) {
    return IntStream.range(0, eras.size() - 1)
        .filter(i -> eras.get(i).number() >= era && stepMs(i) != 0)
        .mapToObj(
            i ->
                "from "
                    + Instant.ofEpochMilli(eras.get(i).endMs())
                    + " to "
                    + Instant.ofEpochMilli(eras.get(i + 1).beginMs()))
        .toList();
  }

  private long stepMs(int afterIndex) {
    return eras.get(afterIndex + 1).beginMs() - eras.get(afterIndex).endMs();
  }

  /**
   * Whether the clock jumped over the time, at the end of an era or within it. A start with a fast
   * clock logs no step. It leaves a new term, after a silence that is at least as long as the later
   * correction.
   */
  private boolean wasSkipped(int index, long ms) throws IOException {
    Era era = eras.get(index);
    if (ms >= era.endMs()) {
      return index + 1 < eras.size() && ms < eras.get(index + 1).beginMs();
    }
    // Logged steps forward explain their part of the correction.
    long aheadMs = -Math.max(stepsSinceMs(era.number()), stepsSinceMs(0));
    if (aheadMs <= LogTime.TOLERANCE_MS || (index > 0 && ms < era.beginMs())) {
      return false;
    }
    long after = LogTime.of(era.number(), ms) + 1;
    long next = records.firstFrom(after);
    long previous = records.lastBefore(after);
    return next - previous >= Math.max(aheadMs - LogTime.TOLERANCE_MS, MIN_JUMP_MS)
        && ms >= LogTime.ms(next) - aheadMs
        && (previous == NONE || mayHaveRestarted(previous, next));
  }

  private boolean mayHaveRestarted(long fromLogTime, long toLogTime) throws IOException {
    long term = records.termAt(fromLogTime);
    return term == NONE || term != records.termAt(toLogTime);
  }
}
