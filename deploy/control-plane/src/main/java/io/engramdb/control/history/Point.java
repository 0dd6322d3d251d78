package io.engramdb.control.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The samples of one series within one step. A metric that was never measured is absent. */
record Point(Map<Metric, Point.Summary> metrics) {
  static final Point EMPTY = new Point(Map.of());

  private static final int ENTRY_BYTES = Byte.BYTES + Character.BYTES + 2 * Float.BYTES;
  private static final Map<Integer, Metric> BY_CODE =
      Arrays.stream(Metric.values()).collect(Collectors.toMap(each -> each.code, each -> each));

  /** The peak keeps a short outage or burst visible in a long step. */
  record Summary(int samples, float mean, float peak) {
    Summary plus(Summary other) {
      int total = samples + other.samples;
      double sum = (double) mean * samples + (double) other.mean * other.samples;
      return new Summary(total, (float) (sum / total), Math.max(peak, other.peak));
    }
  }

  static Point of(Map<Metric, Double> sample) {
    Map<Metric, Summary> metrics = new EnumMap<>(Metric.class);
    sample.forEach(
        (metric, value) ->
            metrics.put(metric, new Summary(1, value.floatValue(), value.floatValue())));
    return new Point(metrics);
  }

  Point plus(Point other) {
    Map<Metric, Summary> merged = new EnumMap<>(Metric.class);
    merged.putAll(metrics);
    other.metrics.forEach((metric, summary) -> merged.merge(metric, summary, Summary::plus));
    return new Point(merged);
  }

  byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(metrics.size() * ENTRY_BYTES);
    metrics.forEach(
        (metric, summary) ->
            bytes
                .put((byte) metric.code)
                .putChar((char) Math.min(summary.samples, Character.MAX_VALUE))
                .putFloat(summary.mean)
                .putFloat(summary.peak));
    return bytes.array();
  }

  /** Skips the metrics of later releases, and entries that cannot be right. */
  static Point decode(byte[] encoded) {
    Map<Metric, Summary> metrics = new EnumMap<>(Metric.class);
    for (ByteBuffer bytes = ByteBuffer.wrap(encoded); bytes.remaining() >= ENTRY_BYTES; ) {
      Metric metric = BY_CODE.get(Byte.toUnsignedInt(bytes.get()));
      Summary summary = new Summary(bytes.getChar(), bytes.getFloat(), bytes.getFloat());
      if (metric != null && summary.samples > 0 && Float.isFinite(summary.mean + summary.peak)) {
        metrics.put(metric, summary);
      }
    }
    return new Point(metrics);
  }
}
