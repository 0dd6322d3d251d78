package io.engramdb.node.search;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.aggregate.RowStream;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.security.PrefixCheck;
import io.engramdb.node.shard.ShardState;
import java.util.List;

/** Runs a command inside a transaction or script, which cannot wait for other threads or nodes. */
final class Inline {
  private Inline() {}

  static void execute(
      SearchNode node, ExecutionContext context, Request request, ReplyWriter reply) {
    IndexDefinition index = node.definitions().find(request.indexName());
    if (index == null) {
      throw request.noSuchIndex();
    }
    PrefixCheck.require(context, request.args(), index.prefixes(), request.access());
    try (QueryBudget planMemory = node.newBudget(0)) {
      switch (Planner.parseInline(node, request, index, planMemory)) {
        case Plan.Constant constant ->
            constant.reply().write(reply, node.shapeFor(context.client(), reply));
        case Plan.Streamed streamed -> openCursor(node, context, streamed, planMemory, reply);
        case Operation<?> operation -> run(node, context, operation.onOneShard(), reply);
      }
    }
  }

  private static void openCursor(
      SearchNode node,
      ExecutionContext context,
      Plan.Streamed plan,
      QueryBudget planMemory,
      ReplyWriter reply) {
    requireAllData(node, context);
    String user = plan.request().user();
    RowStream stream = plan.open(node.state() != ShardState.LEADING, planMemory);
    stream.completeSmallResult(false);
    try (QueryBudget budget = newBudget(node, stream.timeoutMs())) {
      new CursorFill(node, stream, plan.index(), user, budget).runInline(context);
      node.cursors()
          .opening(stream.firstResult(), budget, plan.index(), user)
          .write(reply, node.shapeFor(context.client(), reply));
    }
  }

  /** Limits the time for which a command blocks the shard thread. */
  static QueryBudget newBudget(SearchNode node, long requestedMs) {
    long wantedMs = node.timeoutMs(requestedMs);
    return node.newQueryBudget(
        Math.min(wantedMs == 0 ? Long.MAX_VALUE : wantedMs, ShardIndexes.MAX_INLINE_MS));
  }

  private static <P> void run(
      SearchNode node, ExecutionContext context, Operation<P> operation, ReplyWriter reply) {
    requireAllData(node, context);
    try (QueryBudget budget = newBudget(node, operation.timeoutMs())) {
      operation
          .merge(List.of(operation.runInline(context, budget)), budget)
          .write(reply, node.shapeFor(context.client(), reply));
    }
  }

  /** Refuses unless this node can give the whole answer by itself. */
  static void requireAllData(SearchNode node, ExecutionContext context) {
    if (!node.hasAllSlots()) {
      throw new CommandError(
          "CROSSSLOT",
          "A transaction or script cannot use an index that spans several shards."
              + " Send the command on its own");
    }
    boolean inCluster = context.keyspaces().hasSlots();
    if (inCluster && node.state() != ShardState.LEADING && !context.client().readsOnReplica()) {
      throw CommandError.err(
          "A transaction or script can use an index only on the primary, or after READONLY");
    }
  }
}
