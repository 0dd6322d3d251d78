package io.engramdb.node.monitoring;

import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.metrics.MetricSource;
import org.jspecify.annotations.NullMarked;

/** Adds the metrics of a feature to a scrape. */
@NullMarked
record SourceMetrics(MetricsText text, String prefix) implements MetricSource.Sink {

  static void addTo(MetricsText text, MetricSource source) {
    source.report(new SourceMetrics(text, "engram_" + source.section() + '_'));
  }

  @Override
  public void gauge(String name, String help, double value) {
    text.gauge(prefix + name, help, value);
  }

  @Override
  public void text(String name, String help, String value) {
    text.facts(prefix + name, help, "value", value);
  }

  @Override
  public void counter(String name, String help, long value) {
    text.counter(prefix + name, help, (double) value);
  }

  @Override
  public void durations(String name, String help, LatencyHistogram histogram) {
    text.histogram(prefix + name + "_seconds", help, histogram);
  }
}
