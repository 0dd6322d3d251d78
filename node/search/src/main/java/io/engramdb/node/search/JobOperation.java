package io.engramdb.node.search;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import java.util.concurrent.CompletableFuture;

/** An operation whose parts a {@link SearchJob} computes and encodes. */
interface JobOperation<P> extends Operation<P> {
  ShardIndexes indexes();

  IndexDefinition index();

  SearchJob<P, ?> job();

  @Override
  default long timeoutMs() {
    return job().timeoutMs();
  }

  @Override
  default CompletableFuture<Answer<P>> run(QueryBudget budget) {
    return indexes().run(index(), job(), budget);
  }

  @Override
  default P runInline(ExecutionContext context, QueryBudget budget) {
    return indexes().runInline(index(), job(), budget);
  }

  @Override
  default byte[] encode(P part, QueryBudget budget) {
    return job().encode(part, budget);
  }

  @Override
  default P decode(byte[] encoded, QueryBudget budget) {
    return job().decode(encoded, budget);
  }
}
