package io.engramdb.node.search.query;

import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchErrors;

/**
 * What applies to a request without DIALECT or SCORER. All shards must use the same values.
 *
 * @param flavor words the errors, which only the coordinator meets
 * @param extended whether the cluster supports extended search
 */
public record QueryDefaults(
    int dialect, Scorer scorer, Flavor flavor, boolean extended, QueryLimits limits) {
  public static final QueryDefaults STANDARD =
      new QueryDefaults(1, Scorer.BM25STD, Flavor.REDISEARCH, true);

  public QueryDefaults(int dialect, Scorer scorer, Flavor flavor, boolean extended) {
    this(dialect, scorer, flavor, extended, QueryLimits.STANDARD);
  }

  /** Refuses what the nodes of an earlier release could not compute. */
  public void requireExtended(String name) {
    if (!extended) {
      throw SearchErrors.of("ERR " + name + " is available once all nodes are upgraded");
    }
  }
}
