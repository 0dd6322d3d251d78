package io.engramdb.control.history;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One series over a time range, in equal steps. Null means that nothing was measured.
 *
 * @param sampledSeconds how much of each step the samples cover
 */
record Timeline(
    Instant startTime, long stepSeconds, List<Long> sampledSeconds, Map<String, Values> metrics) {
  /** Aligning the steps can add one. */
  static final int MAX_STEPS = 360;

  /** The mean and the highest of the samples in each step. */
  record Values(List<@Nullable Float> mean, List<@Nullable Float> peak) {}

  /** Times are epoch seconds. */
  static Timeline read(
      HistoryFile file, String cluster, String series, long from, long to, long now)
      throws IOException {
    Tier tier = Tier.covering(now - from);
    long step =
        tier.stepSeconds * Math.max(1, Math.ceilDiv(to - from, tier.stepSeconds * MAX_STEPS));
    long start = from - Math.floorMod(from, step);
    int steps = Math.toIntExact((to - start) / step + 1);
    List<Point> points = new ArrayList<>(Collections.nCopies(steps, Point.EMPTY));
    file.read(cluster, series, tier, start, start + steps * step - 1)
        .forEach(
            (time, point) -> {
              int index = (int) ((time - start) / step);
              points.set(index, points.get(index).plus(point));
            });
    Map<String, Values> metrics = new TreeMap<>();
    for (Metric metric : Metric.values()) {
      if (points.stream().anyMatch(point -> point.metrics().containsKey(metric))) {
        metrics.put(
            metric.id(),
            new Values(
                column(points, metric, Point.Summary::mean),
                column(points, metric, Point.Summary::peak)));
      }
    }
    return new Timeline(
        Instant.ofEpochSecond(start),
        step,
        points.stream().map(Timeline::sampledSeconds).toList(),
        metrics);
  }

  /** Every sample has this metric. */
  private static long sampledSeconds(Point point) {
    Point.Summary summary = point.metrics().get(Metric.NODES_DOWN);
    return summary == null ? 0 : summary.samples() * Tier.FINE.stepSeconds;
  }

  private static List<@Nullable Float> column(
      List<Point> points, Metric metric, Function<Point.Summary, Float> part) {
    List<@Nullable Float> column = new ArrayList<>();
    for (Point point : points) {
      Point.Summary summary = point.metrics().get(metric);
      column.add(summary == null ? null : part.apply(summary));
    }
    return column;
  }
}
