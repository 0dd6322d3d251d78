package io.engramdb.node.durability;

import io.engramdb.node.base.HeapPacer;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.shard.ReplayPrefetch;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardTier;
import io.engramdb.txlog.api.LogListener;
import io.engramdb.txlog.api.RecordKind;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Carries what the log tells from the log's threads to the shard's, in one queue and one order:
 * role changes and commits never overtake each other.
 *
 * <p>Records of other members count against {@link #MAX_QUEUED_BYTES}; when those wait, delivery
 * pauses, and the log keeps further records on disk. Own records carry no bytes here and are
 * bounded by what the shard may have in flight.
 */
final class CommitFeed implements LogListener {

  /** Bytes of committed records that wait for the shard; fewer on a small heap. */
  static final int MAX_QUEUED_BYTES = 64 << 20;

  /** Bytes of further entries that wait in the log's memory; fewer on a small heap. */
  private static final int MAX_BACKLOG_BYTES = 1 << 30;

  /** What a notice without payload counts for, bytes. */
  private static final int NOTICE_BYTES = 64;

  /** Notices that are handled before other work of the thread gets its turn. */
  private static final int NOTICES_PER_RUN = 256;

  private static final long PACER_POLL_NANOS = 2_000_000;

  /** Hears the notices on the shard's thread. */
  interface Handler {
    void committed(
        long term,
        long index,
        long epoch,
        RecordKind kind,
        byte @Nullable [] payload,
        boolean mine);

    /** Own records of that term are committed up to that index; {@link #committed} follows. */
    void committedAhead(long term, long index);

    void internalEntry(long term, long index);

    void truncated(long firstRemovedIndex);

    void tooFarBehind(long firstAvailableIndex);

    void elected(long term, long electedNanos);

    void leaderReady(long term, long startIndex);

    void leadershipLost(long term);

    void leaderChanged(@Nullable String leader, long term);

    /** A record is half applied, because the flash tier has failed. No notice follows. */
    void replayFailed(ColdReadException cause);
  }

  @FunctionalInterface
  private interface Notice {
    void deliver(Handler handler);
  }

  /** A notice; {@code effects} is the payload of another member's DATA record. */
  private record Queued(Notice notice, int bytes, byte @Nullable [] effects) {}

  private final ShardScheduler scheduler;
  private final Handler handler;
  private final java.util.function.Consumer<Throwable> onFailure;
  private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
  private final Semaphore room;
  private final HeapPacer pacer;
  private final int limitBytes;
  private final int maxBacklogBytes;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong heardIndex = new AtomicLong(-1);
  private final Runnable drain = this::drain;
  private final @Nullable ReplayPrefetch prefetch;
  private final ReplaySlice slice;
  private volatile boolean discarded;
  private boolean pollsPacer;

  /**
   * The term won, until the shard has heard of its end; otherwise 0. Meanwhile no record waits for
   * the collector: clients wait for a successor, and a primary must learn at once that another
   * member has written.
   */
  private final AtomicLong electedTerm = new AtomicLong();

  CommitFeed(
      ShardScheduler scheduler,
      Handler handler,
      java.util.function.Consumer<Throwable> onFailure,
      MemoryBudget budget,
      @Nullable ShardTier tier) {
    prefetch = tier == null ? null : new ReplayPrefetch(tier, drain);
    limitBytes = budget.queueLimitBytes(MAX_QUEUED_BYTES);
    maxBacklogBytes = budget.queueLimitBytes(MAX_BACKLOG_BYTES);
    room = new Semaphore(limitBytes);
    pacer = budget.pacer();
    slice = new ReplaySlice(scheduler);
    this.scheduler = scheduler;
    this.handler = handler;
    this.onFailure = onFailure;
  }

  /** Drops all notices from now on, so that the log never waits for the shard again. Any thread. */
  void discard() {
    discarded = true;
    for (Queued next = queue.poll(); next != null; next = queue.poll()) {
      room.release(next.bytes());
    }
  }

  /** Bytes that wait for the shard. */
  int queuedBytes() {
    return limitBytes - room.availablePermits();
  }

  /** Newest index that the log has told of as committed; any thread. */
  long heardIndex() {
    return heardIndex.get();
  }

  @Override
  public void onCommitted(
      long term,
      long index,
      long epoch,
      long sequence,
      RecordKind kind,
      byte @Nullable [] payload,
      boolean mine) {
    heardIndex.set(index);
    int bytes = payload == null ? 0 : cost(payload.length);
    // Records on disk do not pause with the appends. In the queue they would fill the heap.
    while (payload != null && delaysAppends()) {
      LockSupport.parkNanos(PACER_POLL_NANOS);
    }
    room.acquireUninterruptibly(bytes);
    Notice notice = to -> to.committed(term, index, epoch, kind, payload, mine);
    enqueue(new Queued(notice, bytes, kind == RecordKind.DATA ? payload : null));
  }

  @Override
  public boolean hasRoom(int payloadBytes) {
    return room.availablePermits() >= cost(payloadBytes);
  }

  @Override
  public boolean delaysAppends() {
    return pacer.delaysWrites() && electedTerm.get() == 0 && !discarded;
  }

  private int cost(int payloadBytes) {
    return Math.min(limitBytes, payloadBytes + NOTICE_BYTES);
  }

  @Override
  public void onCommittedAhead(long term, long index) {
    put(to -> to.committedAhead(term, index));
  }

  @Override
  public void onInternalEntry(long term, long index) {
    heardIndex.set(index);
    put(to -> to.internalEntry(term, index));
  }

  @Override
  public void onTruncated(long firstRemovedIndex) {
    put(to -> to.truncated(firstRemovedIndex));
  }

  @Override
  public void onTooFarBehind(long firstAvailableIndex) {
    put(to -> to.tooFarBehind(firstAvailableIndex));
  }

  @Override
  public void onElected(long term) {
    // The election's time is that of this call, not of when the shard hears of it.
    long electedNanos = scheduler.nanoTime();
    electedTerm.set(term);
    put(to -> to.elected(term, electedNanos));
  }

  @Override
  public void onLeaderReady(long term, long startIndex) {
    put(to -> to.leaderReady(term, startIndex));
  }

  @Override
  public void onLeadershipLost(long term) {
    put(
        to -> {
          electedTerm.compareAndSet(term, 0);
          to.leadershipLost(term);
        });
  }

  @Override
  public void onLeaderChanged(@Nullable String leader, long term) {
    put(to -> to.leaderChanged(leader, term));
  }

  @Override
  public void onLogFailed(Throwable cause) {
    onFailure.accept(cause);
  }

  @Override
  public long maxBacklogBytes() {
    return maxBacklogBytes;
  }

  private void put(Notice notice) {
    enqueue(new Queued(notice, 0, null));
  }

  private void enqueue(Queued queued) {
    queue.add(queued);
    if (discarded) {
      discard();
    } else if (scheduled.compareAndSet(false, true)) {
      scheduler.execute(drain);
    }
  }

  private void drain() {
    scheduled.set(false);
    slice.startTask();
    for (int i = 0; i < NOTICES_PER_RUN; i++) {
      if (slice.isFull()) {
        return;
      }
      Queued next =
          queue.isEmpty() || awaitsCollector() || awaitsColdValues() ? null : queue.poll();
      if (next == null) {
        return;
      }
      room.release(next.bytes());
      if (discarded) {
        return;
      }
      try {
        next.notice().deliver(handler);
      } catch (ColdReadException unreadable) {
        discard();
        handler.replayFailed(unreadable);
      }
      slice.add(next.bytes());
      if (slice.isFull()) {
        // The event loop would run a task from execute() before it polls its sockets.
        scheduler.schedule(this::nextSlice, 0);
        return;
      }
    }
    if (!queue.isEmpty() && scheduled.compareAndSet(false, true)) {
      scheduler.execute(drain);
    }
  }

  private void nextSlice() {
    slice.reset();
    drain();
  }

  /** A full queue, once applied, would take the room that the pacer has left for marking. */
  private boolean awaitsCollector() {
    boolean waits = delaysAppends() && queue.peek() instanceof Queued next && next.bytes() > 0;
    if (waits && !pollsPacer) {
      pollsPacer = true;
      scheduler.scheduleMicros(this::pollPacer, PACER_POLL_NANOS / 1000);
    }
    return waits;
  }

  private void pollPacer() {
    pollsPacer = false;
    drain();
  }

  private boolean awaitsColdValues() {
    return prefetch != null
        && queue.peek() instanceof Queued next
        && next.effects() != null
        && prefetch.holdsBack(
            () -> queue.stream().map(Queued::effects).filter(Objects::nonNull).iterator());
  }
}
