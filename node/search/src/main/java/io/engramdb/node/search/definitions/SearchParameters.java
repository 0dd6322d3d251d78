package io.engramdb.node.search.definitions;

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

  /** An offset and a count of this size still add up to an int. */
  private static final int MOST_RESULTS = 1_000_000_000;

  /** The shape of replies under RESP3. AUTO chooses by the client's library. */
  public enum Resp3Replies {
    AUTO,
    MAPS,
    ARRAYS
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
        results < 0 ? MOST_RESULTS : Math.clamp(results, 0, MOST_RESULTS));
  }

  public Resp3Replies resp3Replies() {
    return Resp3Replies.valueOf(
        configuration.text("search-resp3-replies").toUpperCase(Locale.ROOT));
  }
}
