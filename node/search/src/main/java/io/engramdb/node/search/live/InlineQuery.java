package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.SearchJob;
import java.util.HashSet;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A read within a transaction or script. It blocks the shard thread until the index has the
 * transaction's own writes. The batches that carry them are not complete, so other queries wait for
 * the transaction's end.
 */
final class InlineQuery {
  private static final long MAX_WAIT_NANOS =
      TimeUnit.MILLISECONDS.toNanos(ShardIndexes.MAX_INLINE_MS);

  private final LiveContext context;
  private final LiveIndex index;
  private final QueryBudget budget;
  private final long deadlineNanos = System.nanoTime() + MAX_WAIT_NANOS;

  InlineQuery(LiveContext context, LiveIndex index, QueryBudget budget) {
    this.context = context;
    this.index = index;
    this.budget = budget;
    // The reply then waits for all earlier writes, and for the lease.
    var _ = context.database().countKeys();
  }

  <T> T read(FieldUse use, IndexQuery.Reading<T> reading) {
    return read(catchUp(use), reading);
  }

  IndexStatus status() {
    CommandError failure = index.failure();
    if (failure != null) {
      return StatusQuery.failed(failure);
    }
    IndexFeed feed = catchUp(null);
    IndexStatistics statistics = read(feed, Index::statistics);
    int unlinked = feed.shared.progress().unlinked();
    return new IndexStatus(statistics, feed.isWalking(), feed.progress(), unlinked, null);
  }

  <P> P search(SearchJob<P, ?> job) {
    IndexFeed feed = catchUp(FieldUse.of(job.selection(), index.definition));
    Hits hits = read(feed, (locked, visible) -> locked.select(job.selection(), visible, budget));
    SearchJob.PartBuilder<P> builder = job.newPart(hits.total(), budget);
    try (HitLoader loader = new HitLoader(feed, job.needs(), budget)) {
      loader.load(SearchQuery.addWithoutContent(job, hits.hits(), builder), new HashSet<>());
      while (loader.hasNext()) {
        budget.checkTime();
        loader.next().addTo(builder, budget);
      }
    }
    return builder.build();
  }

  /** Queues what the index lacks for a use. Without one, it leaves out the backfill. */
  private IndexFeed catchUp(@Nullable FieldUse use) {
    IndexFeed feed = requireFeed();
    // Closes the transaction's batches, even if it writes nothing.
    index.advanceSoon();
    removeExpired(feed);
    while (true) {
      budget.checkTime();
      boolean all = feed.queueChanges(true);
      if (!index.check(feed)) {
        feed = requireFeed();
        removeExpired(feed);
      } else if (all && (use == null ? feed.newest().number() > 0 : feed.serves(use, budget))) {
        return feed;
      } else if (System.nanoTime() - deadlineNanos > 0) {
        throw SearchErrors.TIMEOUT;
      } else if (all && feed.mayWalk()) {
        feed.walk(true);
      } else if (feed.account.queuedChanges() > 0) {
        read(feed, (locked, _) -> locked);
      } else if (all && !feed.mayWalk()) {
        // Nothing is evicted or spilled for the backfill while this thread waits.
        throw CommandError.DOES_NOT_FIT;
      }
    }
  }

  private IndexFeed requireFeed() {
    IndexFeed feed = index.open();
    if (feed == null) {
      throw Objects.requireNonNullElse(index.failure(), CommandError.LOADING);
    }
    return feed;
  }

  private void removeExpired(IndexFeed feed) {
    Keyspaces keyspaces = context.keyspaces();
    boolean deletes = keyspaces.expiryMode() == ExpiryMode.PRIMARY;
    if (deletes) {
      for (Bytes key : feed.documents.due(keyspaces.nowMs(), Integer.MAX_VALUE)) {
        budget.checkTime();
        Entry entry = context.database().find(key.array());
        if (entry != null) {
          entry.expireColdFields();
        }
      }
    }
    long hiddenCount = feed.documents.hiddenCount();
    feed.documents.moveHorizon(deletes ? Documents.NO_HORIZON : keyspaces.nowMs(), feed::changing);
    // A linearizable read on a replica fails if it has hidden something (R5).
    keyspaces.stats().hiddenExpired += feed.documents.hiddenCount() - hiddenCount;
  }

  private <T> T read(IndexFeed feed, IndexQuery.Reading<T> reading) {
    lock(feed);
    try {
      return reading.read(feed.shared.index, LiveQuery.visibleSlots(context));
    } finally {
      feed.shared.release();
    }
  }

  private void lock(IndexFeed feed) {
    CompletableFuture<Batch.Version> granted =
        feed.shared.acquire(feed.newest().number(), SharedIndex.Access.INLINE);
    long waitNanos =
        Math.min(
            TimeUnit.MILLISECONDS.toNanos(budget.remainingMs()), deadlineNanos - System.nanoTime());
    try {
      granted.get(waitNanos, TimeUnit.NANOSECONDS);
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | ExecutionException | CancellationException e) {
      // The build has failed, or the time is up.
      index.check(feed);
    }
    Futures.whenDone(
        granted,
        (_, refusal) -> {
          if (refusal == null) {
            feed.shared.release();
          }
        });
    throw Objects.requireNonNullElse(index.failure(), SearchErrors.TIMEOUT);
  }
}
