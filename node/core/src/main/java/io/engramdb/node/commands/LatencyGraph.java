package io.engramdb.node.commands;

import io.engramdb.node.metrics.LatencyEvents;
import io.engramdb.node.metrics.LatencyEvents.Sample;
import java.util.List;

/** What LATENCY GRAPH draws: a column for each event, its age below it. */
final class LatencyGraph {
  private static final int WIDTH = 80;
  private static final int HEIGHT = 8;
  private static final int MINUTE_S = 60;
  private static final int HOUR_S = 60 * MINUTE_S;
  private static final int DAY_S = 24 * HOUR_S;

  private LatencyGraph() {}

  /** The newest events of a kind, oldest first. */
  static String of(LatencyEvents.Series series, long nowSeconds) {
    List<Sample> all = series.samples();
    List<Sample> shown = all.subList(Math.max(0, all.size() - WIDTH), all.size());
    long high = shown.stream().mapToLong(Sample::elapsedMs).max().orElseThrow();
    long low = shown.stream().mapToLong(Sample::elapsedMs).min().orElseThrow();
    StringBuilder text = new StringBuilder();
    text.append(series.kind().wireName()).append(" - high ").append(high).append(" ms, low ");
    text.append(low).append(" ms (all time high ").append(series.longestMs()).append(" ms)\n");
    text.append("-".repeat(WIDTH)).append('\n');
    for (int row = HEIGHT; row > 0; row--) {
      for (Sample sample : shown) {
        // The lowest row is there for every event.
        boolean filled = row == 1 || sample.elapsedMs() * HEIGHT > high * (row - 1);
        text.append(filled ? '#' : ' ');
      }
      endLine(text);
    }
    List<String> ages = shown.stream().map(sample -> age(nowSeconds - sample.atSeconds())).toList();
    int letters = ages.stream().mapToInt(String::length).max().orElseThrow();
    for (int i = 0; i < letters; i++) {
      for (String age : ages) {
        text.append(i < age.length() ? age.charAt(i) : ' ');
      }
      endLine(text);
    }
    return text.toString();
  }

  private static void endLine(StringBuilder text) {
    int end = text.length();
    while (text.charAt(end - 1) == ' ') {
      end--;
    }
    text.setLength(end);
    text.append('\n');
  }

  private static String age(long seconds) {
    if (seconds < MINUTE_S) {
      return Math.max(0, seconds) + "s";
    }
    if (seconds < HOUR_S) {
      return seconds / MINUTE_S + "m";
    }
    return seconds < DAY_S ? seconds / HOUR_S + "h" : seconds / DAY_S + "d";
  }
}
