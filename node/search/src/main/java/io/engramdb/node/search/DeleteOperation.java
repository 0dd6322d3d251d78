package io.engramdb.node.search;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Deletes the documents of an index. Repeating it is harmless, and nobody needs the count. */
record DeleteOperation(ShardIndexes indexes, IndexDefinition index) implements Operation<Long> {

  /** Giving up halfway would help nobody. */
  @Override
  public long timeoutMs() {
    return 0;
  }

  @Override
  public CompletableFuture<Answer<Long>> run(QueryBudget budget) {
    return indexes.deleteDocuments(index, budget);
  }

  @Override
  public Long runInline(ExecutionContext context, QueryBudget budget) {
    return indexes.deleteDocumentsInline(context, index, budget);
  }

  @Override
  public byte[] encode(Long part, QueryBudget budget) {
    return new byte[0];
  }

  @Override
  public Long decode(byte[] encoded, QueryBudget budget) {
    return 0L;
  }

  @Override
  public Reply merge(List<Long> parts, QueryBudget budget) {
    return (reply, _) -> reply.ok();
  }
}
