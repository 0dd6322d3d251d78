package io.engramdb.node.search.query;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchErrors;

/**
 * What applies to a request without DIALECT or SCORER. All shards must use the same values.
 *
 * @param flavor words the errors, which only the coordinator meets
 * @param version of the cluster, as the coordinator knows it
 */
public record QueryDefaults(
    int dialect, Scorer scorer, Flavor flavor, FeatureVersion version, QueryLimits limits) {
  public static final QueryDefaults STANDARD =
      new QueryDefaults(1, Scorer.BM25STD, Flavor.REDISEARCH, true);

  public QueryDefaults(int dialect, Scorer scorer, Flavor flavor, boolean extended) {
    this(
        dialect,
        scorer,
        flavor,
        extended ? FeatureVersion.LATEST : FeatureVersion.EXTENSIONS,
        QueryLimits.STANDARD);
  }

  /** Whether the cluster supports extended search. */
  public boolean extended() {
    return version.supportsExtendedSearch();
  }

  /** Refuses what the nodes of an earlier release could not compute. */
  public void requireExtended(String name) {
    require(extended(), name);
  }

  /** Refuses what the nodes of release 0.4 could not compute. */
  public void requireRedis8Forms(String name) {
    require(version.supportsRedis8Forms(), name);
  }

  private static void require(boolean supported, String name) {
    if (!supported) {
      throw SearchErrors.of("ERR " + name + " is available once all nodes are upgraded");
    }
  }
}
