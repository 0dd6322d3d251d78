package io.engramdb.node.search;

import io.engramdb.node.search.model.IndexDefinition;
import java.util.HashMap;
import java.util.Map;

/** Counts the queries that this node has planned for each index. Shard thread only. */
final class IndexUsage {
  /**
   * The use of one index.
   *
   * @param dialects has the bit of each dialect's number
   */
  record Counts(long queries, int dialects) {
    private static final Counts NONE = new Counts(0, 0);

    boolean hasUsed(int dialect) {
      return (dialects & (1 << dialect)) != 0;
    }
  }

  private final Map<String, Counts> byName = new HashMap<>();

  void count(IndexDefinition index, int dialect) {
    Counts old = of(index);
    byName.put(index.name(), new Counts(old.queries + 1, old.dialects | (1 << dialect)));
  }

  Counts of(IndexDefinition index) {
    return byName.getOrDefault(index.name(), Counts.NONE);
  }

  void forget(String indexName) {
    byName.remove(indexName);
  }
}
