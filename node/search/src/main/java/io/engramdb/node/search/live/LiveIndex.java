package io.engramdb.node.search.live;

import io.engramdb.node.base.LogText;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.shard.ShardState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One index of a shard through all its builds. A build ends when the keys are replaced, when memory
 * does not suffice, and at a fault; the next one walks all keys. Shard thread only.
 */
final class LiveIndex {
  private static final Logger LOG = LoggerFactory.getLogger(LiveIndex.class);

  @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
  private static final CommandError NO_MEMORY =
      new CommandError(
          "OOM", "The index does not fit into memory; it is rebuilt when there is room");

  @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
  private static final CommandError FAULT =
      CommandError.err("The index has failed and is being rebuilt; see the server's log");

  @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
  private static final CommandError LARGE_DOCUMENT =
      new CommandError(
          "OOM", "A document is too large to index in the free memory; the server's log names it");

  /** How long a backfill without room waits for eviction or spilling. */
  private static final long ROOM_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long MIN_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A build that did not fit is repeated at once when the data have shrunk by this part. */
  private static final int SHRINK_DIVISOR = 16;

  /** Noted keys beyond the number of all keys and this many are not worth following. */
  private static final int SPARE_NOTED_KEYS = 100_000;

  /** Why there is no build. */
  private record Failure(CommandError error, long atNanos, long usedBytes) {}

  /** Changes only by {@link #extend}. */
  IndexDefinition definition;

  /** Belongs to {@link ChangeRouter}: whether its list of pending indexes has this one. */
  boolean pending;

  private final LiveContext context;

  /** Queries that wait for the backfill or for room in the queue. */
  private final Set<LiveQuery<?, ?>> waiting = new LinkedHashSet<>();

  private @Nullable IndexFeed feed;
  private @Nullable Failure failure;
  private long retryNanos = MIN_RETRY_NANOS;
  private long begunNanos;
  private long roomSeenNanos;

  /** Whether the running or next build follows a load of the keys, and no creation or failure. */
  private boolean rebuilds;

  private boolean scheduled;
  private boolean closed;

  /** Starts the first build, unless the shard is loading its keys. */
  LiveIndex(LiveContext context, IndexDefinition definition, boolean walks) {
    this.context = context;
    this.definition = definition;
    begin(walks);
    rebuilds = feed == null && failure == null;
  }

  /** Follows FT.ALTER. The running build keeps answering for the earlier fields. */
  void extend(IndexDefinition extended) {
    definition = extended;
    if (feed != null) {
      feed.extend(extended);
    }
    advanceSoon();
  }

  /** The running build, or null. */
  @Nullable IndexFeed feed() {
    return feed;
  }

  /** The error that searches get until the next build, or null. */
  @Nullable CommandError failure() {
    return failure == null ? null : failure.error();
  }

  /** Whether searches wait here for keys that the other members have indexed already. */
  boolean isRebuilding() {
    return rebuilds && (feed == null || !feed.hasAllDocuments());
  }

  /** Ends the build because this member must read all its keys again. */
  void reload() {
    reset(SharedIndex.Ending.SAVE_FILES);
    rebuilds = true;
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns the running build, after starting one if that is possible. */
  @Nullable IndexFeed open() {
    begin(true);
    return feed;
  }

  private void begin(boolean walks) {
    ShardState state = context.shard().state();
    // A saved graph is newer than the snapshot, so it is compared with the replayed keys.
    boolean loaded =
        state.showsData() || state == ShardState.WAITING_OUT || state == ShardState.HANDING_OVER;
    if (feed != null || failure != null || closed || !loaded) {
      return;
    }
    try {
      feed =
          new IndexFeed(
              context, definition, walks, this::advance, () -> context.router().markPending(this));
    } catch (RuntimeException | LinkageError e) {
      LOG.error("Index {} cannot be built", LogText.of(definition.name()), e);
      fail(FAULT);
    }
    begunNanos = context.scheduler().nanoTime();
    roomSeenNanos = begunNanos;
    advanceSoon();
  }

  /**
   * Ends the build because the keys were dropped or replaced. Without a build the graphs stay,
   * because they may be newer than a flush that the shard replays at its start.
   */
  void reset(SharedIndex.Ending ending) {
    if (feed != null) {
      feed.retire(ending);
      feed = null;
      rebuilds = false;
    }
    failure = null;
    advanceSoon();
  }

  void close(SharedIndex.Ending ending) {
    closed = true;
    if (feed == null && ending == SharedIndex.Ending.DELETE_FILES) {
      context.thread().deleteFiles(definition.id());
    }
    reset(ending);
  }

  private void fail(CommandError error) {
    boolean wasHealthy = feed != null && !feed.isWalking();
    if (wasHealthy && context.scheduler().nanoTime() - begunNanos > MAX_RETRY_NANOS) {
      retryNanos = MIN_RETRY_NANOS;
    }
    reset(SharedIndex.Ending.ABANDON);
    rebuilds = false;
    failure = new Failure(error, context.scheduler().nanoTime(), context.keyspaces().usedBytes());
  }

  // --- driving the build

  /**
   * Queues the changes so far. Safe within an event of the shard, but not within a transaction.
   *
   * @return whether the queue has them all
   */
  boolean queueChanges() {
    IndexFeed current = feed;
    if (current == null) {
      return false;
    }
    SharedIndex.Progress seen = current.shared.progress();
    boolean all = current.queueChanges(false);
    if (!check(current)) {
      return false;
    }
    if (current.throttleWriters(!all) || current.isWalking()) {
      current.shared.awaitProgress();
      if (!current.shared.progress().equals(seen)) {
        advanceSoon();
      }
    }
    if (all
        && !waiting.isEmpty()
        && current.hasAllDocuments()
        && waiting.stream().anyMatch(query -> !query.awaitsBackfill(current))) {
      advanceSoon();
    }
    return all;
  }

  /** Updates the memory account, and ends a build that cannot go on. Returns whether it stands. */
  boolean check(IndexFeed current) {
    current.account.update();
    SharedIndex.Failure cause = current.shared.failure();
    if (cause == SharedIndex.Failure.FAULT) {
      fail(FAULT);
    } else if (cause == SharedIndex.Failure.LARGE_DOCUMENT) {
      fail(LARGE_DOCUMENT);
    } else if (cause == SharedIndex.Failure.NO_MEMORY || current.account.isTooLarge()) {
      failForMemory();
    } else if (current.notedCount() > context.database().size() + SPARE_NOTED_KEYS) {
      reload();
    }
    return feed != null;
  }

  private void failForMemory() {
    LOG.warn(
        "Index {} does not fit into memory; searches fail until there is room",
        LogText.of(definition.name()));
    fail(NO_MEMORY);
  }

  /** Runs {@link #advance} after the sockets have been served. */
  void advanceSoon() {
    if (!scheduled) {
      scheduled = true;
      context.scheduler().schedule(this::advanceScheduled, 0);
    }
  }

  private void advanceScheduled() {
    scheduled = false;
    advance();
  }

  /** Does a slice of the pending work, and starts the queries that need wait no longer. */
  private void advance() {
    IndexFeed current = open();
    if (current != null && current.mayWalk()) {
      current.walk(false);
      context.shard().evictSoon();
    }
    boolean all = queueChanges();
    current = feed;
    if (current != null && current.mayWalk()) {
      advanceSoon();
    }
    if (!waiting.isEmpty()) {
      IndexFeed build = current;
      List<LiveQuery<?, ?>> ready =
          waiting.stream()
              .filter(query -> build == null || (all && !query.awaitsBackfill(build)))
              .toList();
      ready.forEach(waiting::remove);
      ready.forEach(LiveQuery::start);
    }
  }

  void await(LiveQuery<?, ?> query) {
    waiting.add(query);
  }

  void forget(LiveQuery<?, ?> query) {
    waiting.remove(query);
  }

  /** Called ten times a second. */
  void tick() {
    long nowNanos = context.scheduler().nanoTime();
    Failure last = failure;
    if (last != null && mayRetry(last, nowNanos)) {
      failure = null;
      retryNanos = Math.min(2 * retryNanos, MAX_RETRY_NANOS);
    }
    IndexFeed current = feed;
    if (current == null || !current.isWalking() || current.account.excessBytes() <= 0) {
      roomSeenNanos = nowNanos;
    } else if (nowNanos - roomSeenNanos > ROOM_WAIT_NANOS) {
      failForMemory();
    }
    advance();
  }

  private boolean mayRetry(Failure last, long nowNanos) {
    boolean waited = nowNanos - last.atNanos() >= retryNanos;
    if (!last.error().equals(NO_MEMORY)) {
      return waited;
    }
    long freedBytes = last.usedBytes() - context.keyspaces().usedBytes();
    boolean yields =
        context.keyspaces().access().policy != EvictionPolicy.NOEVICTION
            || context.shard().hasFlashTier();
    return freedBytes > last.usedBytes() / SHRINK_DIVISOR || (waited && (freedBytes > 0 || yields));
  }

  IndexGauges gauges() {
    IndexFeed current = feed;
    if (current == null) {
      return new IndexGauges(definition.name(), 0, 0, failure == null, 0, 0, 0, failure != null);
    }
    SharedIndex.Progress progress = current.shared.progress();
    return new IndexGauges(
        definition.name(),
        progress.documents(),
        progress.heapBytes(),
        current.isWalking(),
        current.progress(),
        current.account.queuedChanges() + current.notedCount(),
        progress.unlinked(),
        false);
  }
}
