package io.engramdb.node.commands;

import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.metrics.MetricSource;
import java.util.Locale;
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
    line(name, String.format(Locale.ROOT, value == Math.rint(value) ? "%.0f" : "%.4f", value));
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
        String.format(
            Locale.ROOT,
            "p50=%.3f,p99=%.3f,p99.9=%.3f",
            histogram.percentileNs(50) / 1e3,
            histogram.percentileNs(99) / 1e3,
            histogram.percentileNs(99.9) / 1e3));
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
