package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A range of a time series, in a bounded number of points.
 *
 * @param stepMillis the width of the bucket that starts at each point; 0 if the points are samples
 * @param hasEarlier whether the series has samples before the range
 */
record SeriesPlot(
    long fromMillis, long toMillis, long stepMillis, boolean hasEarlier, List<Point> points) {
  static final int MAX_POINTS = 500;

  /** The shard serves nobody else while it aggregates. */
  static final long MAX_SAMPLES = 10_000_000;

  /** A sample or a bucket. NaN is no value, and only a bucket has extremes. */
  record Point(
      long timeMillis, @Nullable Double value, @Nullable Double min, @Nullable Double max) {}

  static SeriesPlot read(DataRequest request) throws IOException {
    ConsoleRequest body = request.body();
    byte[] key = body.base64("Key");
    long from = body.number("FromMillis", 0, Long.MAX_VALUE, 0);
    long to = body.number("ToMillis", 0, Long.MAX_VALUE, Long.MAX_VALUE);
    require(from <= to, "FromMillis must not be after ToMillis.");
    try (NodeConnection node = request.nodes().connectToPrimary(request.nodes().shardOf(key))) {
      node.call("CLIENT", "NO-TOUCH", "ON");
      if (!node.call("TYPE", key).text().equals(SeriesReader.TYPE)) {
        throw KeyReader.missing();
      }
      SeriesReader series = new SeriesReader(node, key);
      long first = series.firstMillis();
      long end = Math.min(to, series.lastMillis());
      long longest = longestRange(series.lastMillis() - first, series.sampleCount());
      long start = Math.max(Math.max(from, first), end - longest);
      return start > end
          ? new SeriesPlot(from, to, 0, first < from, List.of())
          : read(node, key, start, end, first < start);
    }
  }

  /** The duration that has {@link #MAX_SAMPLES} if the samples are spread evenly. */
  static long longestRange(long spanMillis, long samples) {
    return samples <= MAX_SAMPLES ? spanMillis : spanMillis / (samples - 1) * MAX_SAMPLES;
  }

  private static SeriesPlot read(
      NodeConnection node, byte[] key, long from, long to, boolean hasEarlier) throws IOException {
    Reply rows = node.call("TS.RANGE", key, from, to, "COUNT", MAX_POINTS + 1);
    long step = rows.elements().size() <= MAX_POINTS ? 0 : (to - from) / MAX_POINTS + 1;
    if (step > 0) {
      // countAll keeps the buckets that have only NaN, which interrupt the line.
      String aggregators = "avg,min,max,countAll";
      rows = node.call("TS.RANGE", key, from, to, "ALIGN", from, "AGGREGATION", aggregators, step);
    }
    List<Point> points =
        rows.elements().stream()
            .map(row -> new Point(row.at(0).number(), value(row, 1), value(row, 2), value(row, 3)))
            .toList();
    return new SeriesPlot(from, to, step, hasEarlier, points);
  }

  private static @Nullable Double value(Reply row, int column) {
    double value =
        column < row.elements().size() ? Double.parseDouble(row.at(column).text()) : Double.NaN;
    return Double.isNaN(value) ? null : value;
  }
}
