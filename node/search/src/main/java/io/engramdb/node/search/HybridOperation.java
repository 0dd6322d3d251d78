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
    ShardIndexes indexes,
    IndexDefinition index,
    Aggregation job,
    NodeCursors cursors,
    Request request,
    long startNs)
    implements JobOperation<Aggregation.Part> {
  private static final double NANOS_PER_MS = 1e6;

  @Override
  public boolean mergesInLinearTime() {
    return false;
  }

  @Override
  public Reply merge(List<Aggregation.Part> parts, QueryBudget budget) {
    if (job.hasCursor()) {
      List<AggregateResult> rankings = job.mergeRankings(parts, budget);
      return new HybridReply.CursorIds(
          () -> cursors.openUnread(rankings, budget, index, request.user()));
    }
    AggregateResult result = job.merge(parts, budget);
    return request.defaults().flavor() == Flavor.VALKEY
        ? result::write
        : new HybridReply.Rows(result, (System.nanoTime() - startNs) / NANOS_PER_MS);
  }
}
