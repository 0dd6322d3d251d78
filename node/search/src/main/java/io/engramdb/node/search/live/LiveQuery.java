package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.KeyspaceStats;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read of an index that sees every acknowledged write and shows no uncommitted one. Its methods
 * run on the shard thread, except where noted.
 *
 * <p>An attempt removes what has expired, queues all changes, and selects on the pool once the
 * index has applied them. It is repeated if the build or the shard's slots have changed meanwhile.
 *
 * @param <S> what it selects
 * @param <T> its result
 */
abstract class LiveQuery<S, T> {
  private static final Logger LOG = LoggerFactory.getLogger(LiveQuery.class);

  /** Keys that are deleted at a time while active expiry cannot run. */
  private static final int EXPIRED_PER_SLICE = 1000;

  /**
   * What held when an attempt started.
   *
   * @param role see {@link ReadRoles#role}
   */
  record Attempt(IndexFeed feed, long role, SlotSet slots, long slotsVersion, long hiddenCount) {}

  final CompletableFuture<Answer<T>> result = new CompletableFuture<>();
  final LiveContext context;
  final LiveIndex index;
  final QueryBudget budget;
  private @Nullable IndexFeed retaining;
  private long sequence;
  private boolean hidExpired;

  LiveQuery(LiveContext context, LiveIndex index, QueryBudget budget) {
    this.context = context;
    this.index = index;
    this.budget = budget;
  }

  /** The fields that it reads of the index. Asked only during a backfill. */
  FieldUse fieldUse() {
    return FieldUse.NONE;
  }

  boolean awaitsBackfill(IndexFeed feed) {
    return feed.isWalking() && !feed.serves(fieldUse(), budget);
  }

  /** Called just before an attempt requests the lock. */
  SharedIndex.Access prepare(IndexFeed feed) {
    return SharedIndex.Access.AT_LEAST;
  }

  /**
   * Reads the index under its lock, on the pool. The returned step follows without the lock.
   *
   * @param visible null if the index has no keys of other slots
   */
  abstract Supplier<S> select(Index locked, @Nullable SlotSet visible);

  /** Goes on with a valid selection, and finally calls {@link #finish} or {@link #start}. */
  abstract void selected(Attempt attempt, long version, S selection);

  /** Ends the query because the index is down. */
  void indexFailed(long role, CommandError error) {
    fail(error);
  }

  /** Frees what an attempt holds. */
  void endAttempt() {
    releaseChanges();
  }

  /** Starts an attempt. */
  final void start() {
    endAttempt();
    sequence = 0;
    guarded(this::tryStart);
  }

  private void tryStart() {
    FeatureShard shard = context.shard();
    shard.updateTime();
    IndexFeed feed = index.open();
    boolean deletes = shard.state() == ShardState.LEADING && !shard.keyspaces().source().exists();
    if (feed != null && deletes && !deleteExpired(feed)) {
      context.scheduler().schedule(this::start, 0);
      return;
    }
    // Expiry may have woken blocked clients, whose commands can change anything.
    feed = index.open();
    long role = context.roles().role();
    CommandError failure = index.failure();
    if (index.isClosed()) {
      throw IndexUnavailableException.definitionChanged();
    } else if (role != ReadRoles.NONE && failure != null) {
      indexFailed(role, failure);
    } else if (role == ReadRoles.NONE || feed == null) {
      throw context.roles().unavailable();
    } else {
      long hiddenCount = feed.documents.hiddenCount();
      feed.documents.moveHorizon(deletes ? Documents.NO_HORIZON : shard.nowMs(), feed::changing);
      if (index.queueChanges() && !awaitsBackfill(feed)) {
        ShardSlots slots = shard.keyspaces().slots();
        acquire(new Attempt(feed, role, slots.visible(), slots.version(), hiddenCount));
      } else {
        index.await(this);
      }
    }
  }

  /** Deletes a slice of the expired keys and fields (R5), and returns whether none is left. */
  private boolean deleteExpired(IndexFeed feed) {
    FeatureShard shard = context.shard();
    if (context.database().nextExpiryMs() > shard.nowMs()) {
      return true;
    }
    if (shard.isExecuting()) {
      return false;
    }
    KeyspaceStats stats = shard.keyspaces().stats();
    long expiredBefore = stats.expiredKeys + stats.expiredFields;
    long timeMs = shard.expireForRead();
    if (context.database().nextExpiryMs() > timeMs || shard.state() != ShardState.LEADING) {
      return true;
    }
    if (stats.expiredKeys + stats.expiredFields - expiredBefore >= EXPIRED_PER_SLICE) {
      return false;
    }
    List<Bytes> due = feed.documents.due(timeMs, EXPIRED_PER_SLICE);
    shard.expireKeys(0, due);
    return due.size() < EXPIRED_PER_SLICE;
  }

  private void acquire(Attempt attempt) {
    IndexFeed feed = attempt.feed();
    SlotSet visible = visibleSlots(context);
    SharedIndex.Access access = prepare(feed);
    retaining = feed;
    feed.recent.retain(this, feed.newest().number());
    Futures.whenDone(
        feed.shared.acquire(feed.newest().number(), access),
        (version, buildEnded) -> {
          if (buildEnded != null) {
            context.scheduler().execute(this::start);
          } else {
            onPool(
                () -> selectAndUnlock(feed.shared, visible),
                selection -> validate(attempt, version, selection));
          }
        },
        thrown -> context.scheduler().execute(() -> fail(thrown)));
  }

  /** The mask for a selection, or null if none is needed until the slots change. */
  static @Nullable SlotSet visibleSlots(LiveContext context) {
    ShardSlots slots = context.keyspaces().slots();
    boolean masks =
        context.keyspaces().hasSlots()
            && (slots.arriving() != null || context.database().countBeyond(slots.visible()) > 0);
    return masks ? slots.visible() : null;
  }

  private S selectAndUnlock(SharedIndex shared, @Nullable SlotSet visible) {
    Supplier<S> rest;
    try {
      budget.checkTime();
      rest = select(shared.index, visible);
    } finally {
      shared.release();
    }
    return rest.get();
  }

  private void validate(Attempt attempt, Batch.Version version, S selection) {
    if (!attempt.feed().equals(index.feed())
        || attempt.feed().shared.hasFailed()
        || attempt.slotsVersion() != context.keyspaces().slots().version()
        || attempt.role() != context.roles().role()) {
      start();
      return;
    }
    long changes = version.epoch() == attempt.role() ? version.sequence() : 0;
    sequence = Math.max(changes, context.roles().slotsSequence());
    hidExpired = attempt.feed().documents.hiddenCount() != attempt.hiddenCount();
    selected(attempt, version.number(), selection);
  }

  /** Ends the retention of the changes that {@link IndexFeed#hasChangedSince} needs. */
  final void releaseChanges() {
    if (retaining != null) {
      retaining.recent.release(this);
      retaining = null;
    }
  }

  /** Runs work on the pool, and then a step on the shard thread. Any thread. */
  final <R> void onPool(Supplier<R> work, Consumer<R> step) {
    context
        .pool()
        .execute(
            () -> {
              try {
                R value = work.get();
                context.scheduler().execute(() -> guarded(() -> step.accept(value)));
              } catch (RuntimeException | Error e) {
                context.scheduler().execute(() -> fail(e));
              }
            });
  }

  private void guarded(Runnable step) {
    if (!result.isDone()) {
      try {
        budget.checkTime();
        step.run();
      } catch (RuntimeException e) {
        fail(e);
      }
    }
  }

  /** Fails the query if its time is up or it was canceled. */
  final void checkTime() {
    guarded(() -> {});
  }

  final void finish(Attempt attempt, T value) {
    finish(attempt.role(), attempt.slots(), value);
  }

  final void finish(long role, SlotSet slots, T value) {
    endAttempt();
    Answer<T> answer = new Answer<>(value, slots, role != ReadRoles.REPLICA, hidExpired);
    context.roles().confirm(role, sequence, result, answer);
  }

  final void fail(Throwable cause) {
    endAttempt();
    index.forget(this);
    result.completeExceptionally(publicFailure(cause));
  }

  /** Returns a {@link CommandError} or an {@link IndexUnavailableException}. */
  static RuntimeException publicFailure(Throwable cause) {
    return switch (cause) {
      case CommandError error -> error;
      case IndexUnavailableException unavailable -> unavailable;
      case ColdReadException _ -> CommandError.FLASH_READ_FAILED;
      default -> {
        Futures.haltIfViolation(cause);
        LOG.error("A search has failed", cause);
        yield CommandError.err("internal error, see the server's log");
      }
    };
  }
}
