package io.engramdb.node.search;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.model.QueryBudget;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A parsed command for which each shard computes a part. Any thread may encode, decode and merge.
 *
 * @param <P> one shard's part
 */
non-sealed interface Operation<P> extends Plan {

  /** 0 means none, and -1 the default. */
  default long timeoutMs() {
    return -1;
  }

  /** The same operation where one part covers all slots, which may spare work. */
  default Operation<P> onOneShard() {
    return this;
  }

  /** Whether small parts are sure to merge quickly, so that the shard thread may do it. */
  default boolean mergesInLinearTime() {
    return true;
  }

  CompletableFuture<Answer<P>> run(QueryBudget budget);

  /** Computes the part inside a transaction or script. */
  P runInline(ExecutionContext context, QueryBudget budget);

  byte[] encode(P part, QueryBudget budget);

  P decode(byte[] encoded, QueryBudget budget);

  Reply merge(List<P> parts, QueryBudget budget);
}
