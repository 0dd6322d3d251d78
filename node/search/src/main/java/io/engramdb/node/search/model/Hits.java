package io.engramdb.node.search.model;

import java.util.List;

/**
 * One shard's result of a {@link Selection}.
 *
 * @param total all matches, also those beyond the limit; at most k under KNN
 */
public record Hits(long total, List<Hit> hits) {}
