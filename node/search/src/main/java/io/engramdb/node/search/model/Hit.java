package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.Map;

/**
 * A document that a {@link Selection} has found.
 *
 * @param version the number of the batch of changes that last indexed the document
 * @param sortKey the value of {@link Selection#sortBy}; {@link Value#NULL} if there is none
 * @param distances by the names that the query gave them
 */
public record Hit(
    Bytes key, long version, double score, Value sortKey, Map<String, Double> distances) {}
