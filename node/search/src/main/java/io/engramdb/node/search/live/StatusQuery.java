package io.engramdb.node.search.live;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.model.QueryBudget;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads an index's statistics, also during its backfill and while it is down. */
final class StatusQuery extends LiveQuery<IndexStatistics, IndexStatus> {
  private boolean backfilling;
  private double progress;

  StatusQuery(LiveContext context, LiveIndex index, QueryBudget budget) {
    super(context, index, budget);
  }

  static IndexStatus failed(CommandError error) {
    return new IndexStatus(IndexStatistics.EMPTY, false, 0, 0, error.getMessage());
  }

  @Override
  boolean awaitsBackfill(IndexFeed feed) {
    return false;
  }

  @Override
  SharedIndex.Access prepare(IndexFeed feed) {
    // Noted first, so that a count is never called complete too early.
    backfilling = feed.isWalking();
    progress = feed.progress();
    return SharedIndex.Access.AT_LEAST;
  }

  @Override
  Supplier<IndexStatistics> select(Index locked, @Nullable SlotSet visible) {
    IndexStatistics statistics = locked.statistics(visible);
    return () -> statistics;
  }

  @Override
  void selected(Attempt attempt, long version, IndexStatistics statistics) {
    int unlinked = attempt.feed().shared.progress().unlinked();
    finish(attempt, new IndexStatus(statistics, backfilling, progress, unlinked, null));
  }

  @Override
  void indexFailed(long role, CommandError error) {
    finish(role, context.keyspaces().slots().visible(), failed(error));
  }
}
