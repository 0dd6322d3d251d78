package io.engramdb.snapshot.time;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What {@link Eras} needs to know of a log's records, in a form that outlives them: where the clock
 * was stepped or may have jumped. It covers the log times after {@code from} up to {@code to}.
 *
 * @param from 0 for the start of the log, otherwise the time of a record
 * @param gaps oldest first. The clock has shown every time between them
 */
public record ClockHistory(long from, long to, List<Gap> gaps) {
  /** Covers nothing. */
  public static final ClockHistory NONE = new ClockHistory(0, 0, List.of());

  /** The times of two consecutive records. Before the log's first record, the time is 0. */
  public record Gap(long before, long after) {
    boolean contains(long logTime) {
      return before < logTime && logTime <= after;
    }
  }

  public ClockHistory {
    gaps = List.copyOf(gaps);
  }

  /** Reads the result of {@link #text}, or throws {@link IllegalArgumentException}. */
  public static ClockHistory parse(String text) {
    long[] times = Arrays.stream(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    if (times.length % 2 != 0) {
      throw new IllegalArgumentException("a gap of the clock lacks its end");
    }
    List<Gap> gaps = new ArrayList<>();
    for (int i = 1; i < times.length - 1; i += 2) {
      gaps.add(new Gap(times[i], times[i + 1]));
    }
    return new ClockHistory(times[0], times[times.length - 1], gaps);
  }

  /** The stored form: all log times in ascending order. */
  public String text() {
    return from
        + gaps.stream()
            .map(gap -> " " + gap.before() + " " + gap.after())
            .collect(Collectors.joining())
        + " "
        + to;
  }

  /** Returns the one of two histories of a log that reaches further. */
  public static ClockHistory newer(ClockHistory one, ClockHistory other) {
    return other.to > one.to ? other : one;
  }

  /** Answers for the times that this history covers, and asks the retained records for others. */
  public Eras.Records over(Eras.Records retained) {
    return new Eras.Records() {
      @Override
      public long lastBefore(long logTime) throws IOException {
        if (logTime <= from || logTime > to) {
          return Math.max(retained.lastBefore(logTime), logTime > to ? to : Eras.NONE);
        }
        return gapAt(logTime).before();
      }

      @Override
      public long firstFrom(long logTime) throws IOException {
        if (logTime <= from) {
          long first = retained.firstFrom(logTime);
          return first == Eras.NONE ? from : Math.min(first, from);
        }
        return logTime > to ? retained.firstFrom(logTime) : gapAt(logTime).after();
      }

      @Override
      public long termAt(long logTime) throws IOException {
        boolean endsTerm = gaps.stream().anyMatch(gap -> gap.before() == logTime);
        return endsTerm ? Eras.NONE : retained.termAt(logTime);
      }
    };
  }

  private Gap gapAt(long logTime) {
    return gaps.stream()
        .filter(gap -> gap.contains(logTime))
        .findFirst()
        .orElseGet(() -> new Gap(logTime - 1, logTime));
  }
}
