package io.engramdb.node.search.definitions;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.search.model.QueryLimits;
import java.util.Locale;

/** The current values of the {@code search-*} directives. Thread-safe. */
public record SearchParameters(Configuration configuration) {
  static final String TIMEOUT = "search-timeout";
  static final String DEFAULT_DIALECT = "search-default-dialect";

  static final String MIN_PREFIX = "search-min-prefix";
  static final String MAX_EXPANSIONS = "search-max-prefix-expansions";
  static final String MAX_RESULTS = "search-max-search-results";
  static final String TANH_FACTOR = "search-bm25std-tanh-factor";
  private static final String RESP3_REPLIES = "search-resp3-replies";

  /** An offset and a count of this size still add up to an int. */
  private static final int MOST_RESULTS = 1_000_000_000;

  /** The shape of replies under RESP3. AUTO chooses by the client's library. */
  public enum Resp3Replies {
    AUTO,
    MAPS,
    ARRAYS
  }

  public static void declare(ConfigTable.Builder t) {
    t.integer(TIMEOUT, 10_000, 0, 86_400_000).tunable().clusterWide();
    t.integer(DEFAULT_DIALECT, 1, 1, 4).tunable().clusterWide();
    t.integer(MIN_PREFIX, 2, 1, Integer.MAX_VALUE)
        .since(FeatureVersion.CLOCK_STEPS)
        .tunable()
        .clusterWide();
    t.integer(MAX_EXPANSIONS, 0, 0, Long.MAX_VALUE)
        .since(FeatureVersion.CLOCK_STEPS)
        .tunable()
        .clusterWide();
    t.integer(MAX_RESULTS, 1_000_000, -1, Long.MAX_VALUE)
        .since(FeatureVersion.CLOCK_STEPS)
        .tunable()
        .clusterWide();
    t.integer(TANH_FACTOR, QueryLimits.STANDARD.tanhFactor(), 1, QueryLimits.MAX_TANH_FACTOR)
        .since(FeatureVersion.EXTENDED_TRANSACTIONS)
        .tunable()
        .clusterWide();
    t.oneOf(RESP3_REPLIES, "auto", "auto", "maps", "arrays").tunable().clusterWide();
  }

  /** The timeout of a request that has none of its own; 0 means none. */
  public long timeoutMs() {
    return configuration.number(TIMEOUT);
  }

  public int defaultDialect() {
    return (int) configuration.number(DEFAULT_DIALECT);
  }

  public QueryLimits limits() {
    long expansions = configuration.number(MAX_EXPANSIONS);
    long results = configuration.number(MAX_RESULTS);
    return new QueryLimits(
        (int) configuration.number(MIN_PREFIX),
        expansions == 0 ? QueryLimits.UNLIMITED : Math.clamp(expansions, 1, QueryLimits.UNLIMITED),
        results < 0 ? MOST_RESULTS : Math.clamp(results, 0, MOST_RESULTS),
        (int) configuration.number(TANH_FACTOR));
  }

  public Resp3Replies resp3Replies() {
    return Resp3Replies.valueOf(configuration.text(RESP3_REPLIES).toUpperCase(Locale.ROOT));
  }
}
