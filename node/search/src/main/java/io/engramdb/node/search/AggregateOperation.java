package io.engramdb.node.search;

import io.engramdb.node.search.aggregate.AggregateResult;
import io.engramdb.node.search.aggregate.Aggregation;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** FT.AGGREGATE. Its cursor stays on the node that merges the parts. */
record AggregateOperation(
    ShardIndexes indexes,
    IndexDefinition index,
    Aggregation job,
    NodeCursors cursors,
    @Nullable String user)
    implements JobOperation<Aggregation.Part> {

  /** The later steps may evaluate costly expressions on a few rows. */
  @Override
  public boolean mergesInLinearTime() {
    return false;
  }

  @Override
  public Reply merge(List<Aggregation.Part> parts, QueryBudget budget) {
    AggregateResult result = job.merge(parts, budget);
    return result.wantsCursor() ? cursors.opening(result, budget, index, user) : result::write;
  }
}
