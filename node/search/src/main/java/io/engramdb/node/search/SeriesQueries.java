package io.engramdb.node.search;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Failures;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.fanout.EncodedPart;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.fanout.v1.SeriesQuery;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.timeseries.LabelCommands;
import io.engramdb.node.timeseries.LabelQuery;
import io.engramdb.node.timeseries.TimeSeriesFeature;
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
      SeriesGathering gathering = new SeriesGathering(node, query, context.client(), readsReplica);
      gathering.start(node.turns().begin());
      context.defer(gathering);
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
    SeriesPart part = new SeriesPart(node, query, series.getDatabase(), budget, Long.MAX_VALUE);
    QueryTurns.Attempt attempt = node.turns().beginPart();
    return part.runHere(false)
        .thenCompose(
            local ->
                node.compute(
                    budget, () -> new EncodedPart(local.slots(), local.value().encode(part))))
        .whenComplete((_, _) -> attempt.close())
        .exceptionally(
            failure -> {
              throw explain(attempt, Failures.causeOf(failure));
            });
  }

  /** Other queries can leave too little memory even to parse a request. */
  RuntimeException failedToStart(RuntimeException failure) {
    try (QueryTurns.Attempt attempt = node.turns().beginPart()) {
      return explain(attempt, failure);
    }
  }

  /** Tells the other node whether its query may fit later. */
  private static RuntimeException explain(QueryTurns.Attempt attempt, RuntimeException cause) {
    boolean isBusy = attempt.hasCompeted() && cause.equals(CommandError.DOES_NOT_FIT);
    return isBusy ? SeriesPart.BUSY : cause;
  }
}
