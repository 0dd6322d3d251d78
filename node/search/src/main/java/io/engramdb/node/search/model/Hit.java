package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document that a {@link Selection} has found.
 *
 * @param version the number of the batch of changes that last indexed the document
 * @param sortKey the value of {@link Selection#sortBy}; {@link Value#NULL} if there is none
 * @param distances by the names that the query gave them
 * @param explanation of the score, if the selection asks for it
 */
public record Hit(
    Bytes key,
    long version,
    double score,
    Value sortKey,
    Map<String, Double> distances,
    @Nullable Explanation explanation) {

  public Hit(Bytes key, long version, double score, Value sortKey, Map<String, Double> distances) {
    this(key, version, score, sortKey, distances, null);
  }

  public Hit withScore(double newScore, @Nullable Explanation how) {
    return new Hit(key, version, newScore, sortKey, distances, how);
  }
}
