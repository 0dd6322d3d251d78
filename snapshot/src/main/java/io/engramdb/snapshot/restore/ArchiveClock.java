package io.engramdb.snapshot.restore;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.time.ClockHistory;
import io.engramdb.snapshot.time.Eras;
import io.engramdb.snapshot.time.LogTime;
import io.engramdb.snapshot.time.Occurrence;
import io.engramdb.snapshot.time.UnclearTimeException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Translates users' times for one archived history. Reads nothing unless the clock was stepped. */
@NullMarked
public final class ArchiveClock {
  /** Ends the refusal of an unclear time. Programs without that option replace it. */
  public static final String CHOICE_ADVICE = "; choose with --occurrence first or last";

  private final @Nullable Eras eras;
  private final Occurrence occurrence;
  private final long coveredLogTime;
  private final int firstEra;

  ArchiveClock(ArchivedTimes times, ClockHistory history, SegmentHead last, Occurrence occurrence)
      throws IOException {
    this.occurrence = occurrence;
    coveredLogTime = last.coveredLogTime();
    long nowMs = Math.max(last.coveredMs(), System.currentTimeMillis());
    eras = LogTime.era(coveredLogTime) == 0 ? null : Eras.read(history.over(times), nowMs);
    firstEra = eras == null ? 0 : LogTime.era(times.firstFrom(1));
  }

  /**
   * Returns the log time at which the shard's clock showed a time.
   *
   * @throws ArchiveException if that is unclear, and the user has not chosen
   */
  public long locate(long ms) throws IOException {
    try {
      return eras == null ? ms : eras.locate(ms, occurrence);
    } catch (UnclearTimeException e) {
      ArchiveException refusal = new ArchiveException(e.getMessage() + CHOICE_ADVICE);
      refusal.initCause(e);
      throw refusal;
    }
  }

  /** See {@link Eras#earliest}. */
  public long earliest(long ms) {
    return eras == null ? ms : eras.earliest(ms);
  }

  /** Returns the last log time at which the shard's clock showed or skipped a time. */
  public long latest(long ms) throws IOException {
    return eras == null ? ms : eras.locate(ms, Occurrence.LAST);
  }

  /** Whether every write up to this time is archived. */
  public boolean reaches(long ms) throws IOException {
    return locate(ms) <= coveredLogTime;
  }

  /** Describes the steps since the start of the archive, oldest first. */
  public List<String> steps() {
    return eras == null ? List.of() : eras.stepsFrom(firstEra);
  }

  long lowestMs(long fromLogTime) {
    return eras == null ? fromLogTime : eras.lowestMs(fromLogTime);
  }

  long correctedMs(long logTime) {
    return eras == null ? logTime : eras.correctedMs(logTime);
  }

  /**
   * Whether another shard was gone when this clock showed a time.
   *
   * @param removed that shard's clock, which has missed the steps after its removal
   */
  public boolean isAfterRemoval(long ms, long removedMs, ArchiveClock removed) throws IOException {
    if (eras == null) {
      return removedMs <= ms;
    }
    boolean wasRepeat = removed.earliest(removedMs) < removed.latest(removedMs);
    return eras.locate(removedMs, wasRepeat ? Occurrence.LAST : Occurrence.FIRST) <= locate(ms);
  }
}
