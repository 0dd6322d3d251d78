package io.engramdb.node.metrics;

import org.jspecify.annotations.NullMarked;

/**
 * The metrics of a feature, registered in {@link ShardMetrics#sources}. A metric is called {@code
 * SECTION_NAME} in INFO and {@code engram_SECTION_NAME} in Prometheus. Shard thread only.
 */
@NullMarked
public interface MetricSource {

  /** The name of the INFO section, in lower case. */
  String section();

  /** Spells {@code SECTION_NAME} for INFO, where a field must be named as in Redis. */
  default String infoField(String name) {
    return name;
  }

  /** Whether Redis 8 has the section from a module, and therefore in {@code INFO modules}. */
  default boolean isOfModule() {
    return false;
  }

  void report(Sink sink);

  /** Clears the counters, for CONFIG RESETSTAT. */
  void reset();

  /** Receives the current values. */
  interface Sink {
    void gauge(String name, String help, double value);

    /**
     * Prometheus appends {@code _info} to the name, and has the text in the label {@code value}.
     */
    void text(String name, String help, String value);

    /** Prometheus appends {@code _total} to the name. */
    void counter(String name, String help, long value);

    /** Prometheus appends {@code _seconds} to the name, and INFO {@code _usec}. */
    void durations(String name, String help, LatencyHistogram histogram);

    /**
     * Returns the sink for one of several things of a kind. Its metrics are {@code
     * SECTION_KIND_ID_NAME} in INFO, and {@code engram_SECTION_KIND_NAME} with the label {@code
     * KIND} in Prometheus, which gets only its gauges and counters.
     */
    Sink of(String kind, String id);

    /** Adds a field to INFO under exactly this name, and nothing to Prometheus. */
    default void onlyInfo(String field, Object value) {}

    /** Returns a sink for {@code engram_PREFIX_NAME} that INFO omits. Labels come in pairs. */
    Sink onlyMetrics(String prefix, String... labels);
  }
}
