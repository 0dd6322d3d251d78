package io.engramdb.node.monitoring;

import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.metrics.MetricSource;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Adds the metrics of a feature to a scrape. */
@NullMarked
record SourceMetrics(MetricsText text, String prefix, List<String> labels)
    implements MetricSource.Sink {

  static void addTo(MetricsText text, MetricSource source) {
    source.report(new SourceMetrics(text, "engram_" + source.section() + '_', List.of()));
  }

  @Override
  public void gauge(String name, String help, double value) {
    text.gauge(prefix + name, help, value, labels.toArray(String[]::new));
  }

  @Override
  public void text(String name, String help, String value) {
    if (labels.isEmpty()) {
      text.facts(prefix + name, help, "value", value);
    }
  }

  @Override
  public void counter(String name, String help, long value) {
    text.counter(prefix + name, help, (double) value, labels.toArray(String[]::new));
  }

  @Override
  public void durations(String name, String help, LatencyHistogram histogram) {
    if (labels.isEmpty()) {
      text.histogram(prefix + name + "_seconds", help, histogram);
    }
  }

  @Override
  public MetricSource.Sink of(String kind, String id) {
    return new SourceMetrics(text, prefix + kind + '_', List.of(kind, id));
  }

  @Override
  public MetricSource.Sink onlyMetrics(String newPrefix, String... newLabels) {
    return new SourceMetrics(text, "engram_" + newPrefix + '_', List.of(newLabels));
  }
}
