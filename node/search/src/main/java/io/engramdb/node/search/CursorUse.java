package io.engramdb.node.search;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.Parts.Freshness;
import io.engramdb.node.search.aggregate.RowStream;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.ShardState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An FT.CURSOR command on the node that has the cursor. It computes the page first if the cursor
 * streams, and closes the cursor if that fails. Shard thread only.
 *
 * @param index null if the request names none that exists
 */
record CursorUse(SearchNode node, CursorRequest cursor, @Nullable IndexDefinition index) {
  /** After this time a page may be short, so that a selective FILTER does not exceed TIMEOUT. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * Throws at once if this node has no such cursor.
   *
   * @param reserve receives the greatest length of the page's reply, and may throw
   */
  CompletableFuture<Reply> start(LongConsumer reserve) {
    IndexDefinition known = index;
    RowStream stream = known == null ? null : node.cursors().beginFill(cursor, known);
    if (known == null || stream == null) {
      return CompletableFuture.completedFuture(node.cursors().use(cursor, index, reserve));
    }
    QueryBudget budget = node.newQueryBudget(node.timeoutMs(stream.timeoutMs()));
    boolean onReplica = stream.origin().readsReplica() && node.state() == ShardState.FOLLOWING;
    return new CursorFill(node, stream, known, cursor.request().user(), budget)
        .impatientAfter(PATIENCE_NANOS)
        .start(onReplica ? Freshness.ANY_REPLICA : Freshness.PRIMARY)
        .whenComplete((_, _) -> budget.close())
        .thenApply(
            exists -> {
              if (!exists) {
                throw cursor.request().noSuchIndex();
              }
              node.cursors().endFill(cursor);
              return node.cursors().use(cursor, known, reserve);
            })
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                node.cursors().closeAfterLoss(cursor, known);
              }
            });
  }

  /** Serves a transaction or script. */
  Reply runInline(ExecutionContext context) {
    IndexDefinition known = index;
    RowStream stream = known == null ? null : node.cursors().beginFill(cursor, known);
    if (known != null && stream != null) {
      try {
        Inline.requireAllData(node, context);
      } catch (CommandError refused) {
        node.cursors().endFill(cursor);
        throw refused;
      }
      fillInline(context, stream, known);
    }
    return node.cursors().use(cursor, index, _ -> {});
  }

  private void fillInline(ExecutionContext context, RowStream stream, IndexDefinition known) {
    try {
      try (QueryBudget budget = Inline.newBudget(node, stream.timeoutMs())) {
        new CursorFill(node, stream, known, cursor.request().user(), budget).runInline(context);
      }
      node.cursors().endFill(cursor);
    } catch (RuntimeException e) {
      node.cursors().closeAfterLoss(cursor, known);
      throw e;
    }
  }
}
