package io.engramdb.node.search.query;

import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query string with its options applied.
 *
 * @param distanceNames those of KNN and of named ranges. They differ from each other and from the
 *     names of all fields
 */
public record ParsedQuery(Query filter, Selection.@Nullable Knn knn, List<String> distanceNames) {}
