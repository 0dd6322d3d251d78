package io.engramdb.node.search.query;

import io.engramdb.node.search.model.Scorer;

/** What applies to a request without DIALECT or SCORER. All shards must use the same values. */
public record QueryDefaults(int dialect, Scorer scorer) {
  public static final QueryDefaults STANDARD = new QueryDefaults(1, Scorer.BM25STD);
}
