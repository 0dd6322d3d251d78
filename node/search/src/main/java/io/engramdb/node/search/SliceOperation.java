package io.engramdb.node.search;

import io.engramdb.node.search.aggregate.SliceJob;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import java.util.List;

/** A shard's part in one round of a {@link CursorFill}. */
record SliceOperation(ShardIndexes indexes, IndexDefinition index, SliceJob job)
    implements JobOperation<SliceJob.Slice> {

  @Override
  public Reply merge(List<SliceJob.Slice> parts, QueryBudget budget) {
    throw new IllegalStateException("a cursor's stream merges its slices");
  }
}
