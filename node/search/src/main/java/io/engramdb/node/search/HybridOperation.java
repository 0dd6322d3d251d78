package io.engramdb.node.search;

import io.engramdb.node.search.aggregate.AggregateResult;
import io.engramdb.node.search.aggregate.Aggregation;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import java.util.List;

/** FT.HYBRID. valkey-search answers it like an aggregation. */
record HybridOperation(
    ShardIndexes indexes, IndexDefinition index, Aggregation job, Flavor flavor, long startNs)
    implements JobOperation<Aggregation.Part> {
  private static final double NANOS_PER_MS = 1e6;

  @Override
  public boolean mergesInLinearTime() {
    return false;
  }

  @Override
  public Reply merge(List<Aggregation.Part> parts, QueryBudget budget) {
    AggregateResult result = job.merge(parts, budget);
    double elapsedMs = (System.nanoTime() - startNs) / NANOS_PER_MS;
    return flavor == Flavor.VALKEY
        ? result::write
        : (reply, shape) -> result.writeHybrid(reply, shape, elapsedMs);
  }
}
