package io.engramdb.node.search;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.results.Profile;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** FT.PROFILE: a query whose reply also says how long it took. */
record ProfileOperation<P>(Operation<P> query, long startNs, long parsingNs)
    implements Operation<P> {

  @Override
  public long timeoutMs() {
    return query.timeoutMs();
  }

  @Override
  public boolean mergesInLinearTime() {
    return query.mergesInLinearTime();
  }

  @Override
  public Operation<P> onOneShard() {
    return new ProfileOperation<>(query.onOneShard(), startNs, parsingNs);
  }

  @Override
  public CompletableFuture<Answer<P>> run(QueryBudget budget) {
    return query.run(budget);
  }

  @Override
  public P runInline(ExecutionContext context, QueryBudget budget) {
    return query.runInline(context, budget);
  }

  @Override
  public byte[] encode(P part, QueryBudget budget) {
    return query.encode(part, budget);
  }

  @Override
  public P decode(byte[] encoded, QueryBudget budget) {
    return query.decode(encoded, budget);
  }

  @Override
  public Reply merge(List<P> parts, QueryBudget budget) {
    Reply results = query.merge(parts, budget);
    Profile profile = new Profile(parsingNs, System.nanoTime() - startNs, parts.size());
    return (reply, shape) -> results.writeProfiled(reply, shape, profile);
  }
}
