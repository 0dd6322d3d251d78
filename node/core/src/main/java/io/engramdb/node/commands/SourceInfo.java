package io.engramdb.node.commands;

import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.metrics.MetricSource;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Writes the metrics of a feature as lines of INFO. */
@NullMarked
record SourceInfo(MetricSource source, String prefix, BiConsumer<String, Object> lines)
    implements MetricSource.Sink {

  SourceInfo(MetricSource source, BiConsumer<String, Object> lines) {
    this(source, source.section() + '_', lines);
  }

  String title() {
    String section = source.section();
    return Character.toUpperCase(section.charAt(0)) + section.substring(1);
  }

  void write() {
    source.report(this);
  }

  @Override
  public void gauge(String name, String help, double value) {
    long whole = (long) value;
    line(name, value == (double) whole ? Long.toString(whole) : FixedPoint.text(value, 4));
  }

  @Override
  public void text(String name, String help, String value) {
    line(name, value);
  }

  @Override
  public void counter(String name, String help, long value) {
    line(name, value);
  }

  @Override
  public void durations(String name, String help, LatencyHistogram histogram) {
    line(
        name + "_usec",
        ("p50=" + usec(histogram, 50))
            + (",p99=" + usec(histogram, 99))
            + (",p99.9=" + usec(histogram, 99.9)));
  }

  private static String usec(LatencyHistogram histogram, double percent) {
    return FixedPoint.text((double) histogram.percentileNs(percent) / 1e3, 3);
  }

  @Override
  public MetricSource.Sink of(String kind, String id) {
    return new SourceInfo(source, prefix + kind + '_' + id + '_', lines);
  }

  @Override
  public void onlyInfo(String field, Object value) {
    lines.accept(field, value);
  }

  @Override
  public MetricSource.Sink onlyMetrics(String ignoredPrefix, String... labels) {
    return new SourceInfo(source, (_, _) -> {});
  }

  private void line(String name, Object value) {
    lines.accept(source.infoField(prefix + name), value);
  }
}
