package io.engramdb.node.search.definitions;

import io.engramdb.node.config.Configuration;
import java.util.Locale;

/** The current values of the {@code search-*} directives. Thread-safe. */
public record SearchParameters(Configuration configuration) {
  static final String TIMEOUT = "search-timeout";
  static final String DEFAULT_DIALECT = "search-default-dialect";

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

  public Resp3Replies resp3Replies() {
    return Resp3Replies.valueOf(
        configuration.text("search-resp3-replies").toUpperCase(Locale.ROOT));
  }
}
