package io.engramdb.node.search;

import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.results.DocumentSearch;
import io.engramdb.node.search.results.SearchResult;
import java.util.List;

/** FT.SEARCH. */
record SearchOperation(ShardIndexes indexes, IndexDefinition index, DocumentSearch job)
    implements JobOperation<SearchResult> {

  @Override
  public SearchOperation onOneShard() {
    return new SearchOperation(indexes, index, job.onOneShard());
  }

  @Override
  public Reply merge(List<SearchResult> parts, QueryBudget budget) {
    SearchResult result = job.merge(parts, budget);
    return (reply, shape) -> job.reply(result, reply, shape);
  }
}
