package io.engramdb.node.search;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Failures;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.fanout.EncodedPart;
import io.engramdb.node.search.fanout.Gather;
import io.engramdb.node.search.fanout.Part;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.fanout.v1.SeriesQuery;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.timeseries.LabelCommands;
import io.engramdb.node.timeseries.LabelQuery;
import io.engramdb.node.timeseries.LabelReply;
import io.engramdb.node.timeseries.Matches;
import io.engramdb.node.timeseries.TimeSeriesFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the label queries of time series, which gather from all shards as searches do. A quick
 * one on a node with all slots is an ordinary command. Shard thread only.
 */
record SeriesQueries(SearchNode node) implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    table.include(new LabelCommands(this::execute), TimeSeriesFeature.MODULE);
  }

  private void execute(ExecutionContext context, LabelQuery query, ReplyWriter reply) {
    if (!context.mayDefer()) {
      // A transaction or script in a further database runs on the shard that has it all.
      if (context.client().database == 0) {
        Inline.requireAllData(node, context);
      }
      query.run(context, reply);
      return;
    }
    boolean readsReplica =
        node.state() == ShardState.FOLLOWING
            && (context.client().readsOnReplica() || !context.keyspaces().hasSlots());
    boolean isAlone = node.hasAllSlots() && (readsReplica || node.state() == ShardState.LEADING);
    if (!isAlone || !query.runIfQuick(context, reply)) {
      context.defer(new Gathering(query, context.client(), readsReplica));
    }
  }

  /** Computes this shard's part for another node, which checks the client's permissions. */
  CompletableFuture<EncodedPart> serve(PartRequest request, QueryBudget budget) {
    SeriesQuery series = request.getSeries();
    Args args =
        Args.of(
            request.getWordsList().stream().map(ByteString::toByteArray).toArray(byte[][]::new));
    LabelQuery query =
        new LabelQuery(LabelQuery.Kind.valueOf(series.getKind()), args, budget::reserve);
    SeriesPart part = new SeriesPart(node, query, series.getDatabase(), budget);
    return part.runHere(false)
        .thenCompose(
            local ->
                node.compute(
                    budget, () -> new EncodedPart(local.slots(), local.value().encode(part))));
  }

  /** One query on the node that its client asked. */
  private final class Gathering implements AsyncReply {
    private final LabelQuery query;
    private final ClientState client;
    private final long startNanos = System.nanoTime();
    private final QueryBudget budget;
    private final SeriesPart own;
    private final Gather<Matches> gather;
    private final CompletableFuture<LabelReply> result;

    Gathering(LabelQuery query, ClientState client, boolean readsReplica) {
      this.query = query;
      this.client = client;
      long timeoutMs = node.parameters().timeoutMs();
      budget = node.newBudget(timeoutMs);
      budget.reserve(MemoryCost.PARSED.copies() * query.args().sizeBytes());
      own = new SeriesPart(node, query, client.database, budget);
      Gather.Options options = new Gather.Options(readsReplica, timeoutMs > 0);
      gather = new Gather<>(node.host().peers()::routes, node.client(), own, budget, options);
      result = gather.start().thenCompose(parts -> node.compute(budget, () -> merge(parts)));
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
      if (result.isCompletedExceptionally()) {
        throw Failures.causeOf(result.exceptionNow());
      }
      result.resultNow().write(client, reply);
    }

    @Override
    public void ended() {
      gather.cancel();
      budget.close();
    }
  }
}
