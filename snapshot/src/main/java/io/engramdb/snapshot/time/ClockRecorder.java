package io.engramdb.snapshot.time;

import io.engramdb.snapshot.time.ClockHistory.Gap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Builds the {@link ClockHistory} of a log from its DATA records. One thread. */
public final class ClockRecorder {
  /** The shortest silence goes first. Its times then count as shown, which only refuses more. */
  static final int MAX_SILENCES = 32;

  /** The oldest gap goes first. A history then takes at most 11 KB of a manifest. */
  static final int MAX_GAPS = 256;

  private final List<Gap> gaps = new ArrayList<>();
  private long from;
  private long lastLogTime;
  private long lastTerm;

  public void record(long term, long logTime) {
    if (logTime > lastLogTime) {
      if (lastLogTime == 0
          || LogTime.era(logTime) != LogTime.era(lastLogTime)
          || (term != lastTerm && logTime - lastLogTime >= Eras.MIN_JUMP_MS)) {
        add(new Gap(lastLogTime, logTime));
      }
      lastLogTime = logTime;
    }
    lastTerm = term;
  }

  private void add(Gap gap) {
    gaps.add(gap);
    List<Gap> silences =
        gaps.stream()
            .filter(each -> LogTime.era(each.before()) == LogTime.era(each.after()))
            .sorted(Comparator.comparingLong(each -> each.after() - each.before()))
            .toList();
    if (silences.size() > MAX_SILENCES) {
      gaps.remove(silences.getFirst());
    } else if (gaps.size() > MAX_GAPS) {
      from = gaps.removeFirst().after();
    }
  }

  /** Continues after a snapshot with this history, term and log time. */
  public void restore(ClockHistory saved, long term, long logTime) {
    boolean isKnown = !saved.equals(ClockHistory.NONE);
    gaps.clear();
    gaps.addAll(saved.gaps());
    from = isKnown ? saved.from() : logTime;
    lastLogTime = isKnown ? saved.to() : logTime;
    lastTerm = term;
    record(term, logTime);
  }

  /** Continues where another recorder is. */
  public void restore(ClockRecorder other) {
    restore(other.history(), other.lastTerm, other.lastLogTime);
  }

  public ClockHistory history() {
    return new ClockHistory(from, lastLogTime, gaps);
  }
}
