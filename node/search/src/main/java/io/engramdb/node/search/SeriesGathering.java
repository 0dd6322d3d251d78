package io.engramdb.node.search;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.fanout.Gather;
import io.engramdb.node.search.fanout.Part;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.timeseries.LabelQuery;
import io.engramdb.node.timeseries.LabelReply;
import io.engramdb.node.timeseries.Matches;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One label query on the node that its client asked. If other queries or replies have the memory
 * that it needs, it starts again {@linkplain QueryTurns in its turn}. Shard thread only.
 */
final class SeriesGathering implements AsyncReply, QueryTurns.Query {
  private final SearchNode node;
  private final MemoryBudget ledger;
  private final LabelQuery query;
  private final ClientState client;
  private final boolean readsReplica;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<LabelReply> result = new CompletableFuture<>();

  /** Null while the query waits. */
  private @Nullable Run run;

  /** Keeps the room for the reply from its check until it is written. */
  private long heldReplyBytes;

  SeriesGathering(SearchNode node, LabelQuery query, ClientState client, boolean readsReplica) {
    this.node = node;
    ledger = node.host().shard().memory().budget();
    this.query = query;
    this.client = client;
    this.readsReplica = readsReplica;
  }

  @Override
  public void start(QueryTurns.Attempt attempt) {
    Run started = new Run(attempt);
    run = started;
    try {
      Futures.whenDone(started.start(), started::ended, result::completeExceptionally);
    } catch (RuntimeException e) {
      started.ended(null, e);
    }
  }

  /** One attempt, with a timeout of its own. */
  private final class Run {
    private final QueryTurns.Attempt attempt;
    private final QueryBudget budget;
    private final SeriesPart own;
    private final Gather<Matches> gather;

    Run(QueryTurns.Attempt attempt) {
      this.attempt = attempt;
      long timeoutMs = node.parameters().timeoutMs();
      budget = node.newBudget(timeoutMs);
      own = new SeriesPart(node, query, client.database, budget, attempt.maxBytes());
      Gather.Options options =
          new Gather.Options(readsReplica && node.state() == ShardState.FOLLOWING, timeoutMs > 0);
      gather = new Gather<>(node.host().peers()::routes, node.client(), own, budget, options);
    }

    CompletableFuture<LabelReply> start() {
      budget.reserve(MemoryCost.PARSED.copies() * query.args().sizeBytes());
      return gather.start().thenCompose(parts -> node.compute(budget, () -> merge(parts)));
    }

    private LabelReply merge(List<Part<Matches>> parts) {
      List<Matches> decoded = new ArrayList<>();
      for (Part<Matches> part : parts) {
        decoded.add(
            switch (part) {
              case Part.Local<Matches> local -> local.value();
              case Part.Remote<Matches> remote -> Matches.decode(remote.encoded().bytes(), own);
            });
      }
      return new LabelReply(query, decoded, own);
    }

    void ended(@Nullable LabelReply reply, Throwable failure) {
      if (result.isDone()) {
        return;
      }
      if (!attempt.isLast() && lacksMemoryOfOthers(reply, failure)) {
        stop();
        node.turns().await(SeriesGathering.this);
      } else if (reply == null) {
        result.completeExceptionally(failure);
      } else {
        holdForReply(Math.clamp(ledger.availableBytes(), 0, reply.maxBytes()));
        result.complete(reply);
      }
    }

    private boolean lacksMemoryOfOthers(@Nullable LabelReply reply, Throwable failure) {
      if (reply != null) {
        return attempt.hasCompeted() && reply.maxBytes() > ledger.availableBytes();
      }
      RuntimeException cause = Failures.causeOf(failure);
      return SeriesPart.isBusy(cause)
          || (attempt.hasCompeted() && cause.equals(CommandError.DOES_NOT_FIT));
    }

    void stop() {
      run = null;
      gather.cancel();
      budget.close();
      attempt.close();
    }
  }

  private void holdForReply(long bytes) {
    ledger.charge(MemoryBudget.Use.REPLIES, bytes - heldReplyBytes);
    heldReplyBytes = bytes;
  }

  @Override
  public CompletableFuture<?> completion() {
    return result;
  }

  @Override
  public Args request() {
    return query.args();
  }

  @Override
  public long startNanos() {
    return startNanos;
  }

  @Override
  public void write(ReplyWriter reply) {
    holdForReply(0);
    if (result.isCompletedExceptionally()) {
      throw Failures.causeOf(result.exceptionNow());
    }
    result.resultNow().write(client, reply);
  }

  @Override
  public void ended() {
    result.cancel(false);
    holdForReply(0);
    if (run != null) {
      run.stop();
    }
    node.turns().leave(this, !result.isCompletedExceptionally());
  }
}
