package io.engramdb.node.search;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.search.fanout.Ticker;
import io.engramdb.node.search.model.QueryMemory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Lets queries that compete for memory run one after the other. A query that is refused gives all
 * its memory back and waits here, so no two can wait for each other, not even on different nodes.
 * Each client has at most one query. Shard thread only.
 */
final class QueryTurns implements Ticker.Task {
  /** While others wait, a new query may take this much before it has to wait too. */
  private static final long SMALL_BYTES = 256 << 10;

  /** How long queries wait while none has its turn to the end, and no reply drains. */
  private static final long PATIENCE_NS = SECONDS.toNanos(10);

  private static final long FIRST_BACKOFF_NS = MILLISECONDS.toNanos(20);
  private static final long LONGEST_BACKOFF_NS = MILLISECONDS.toNanos(640);

  /** Other work does not count as competition below this part of the available memory. */
  private static final int NEGLIGIBLE_DIVISOR = 16;

  /** A query that can start again. */
  @FunctionalInterface
  interface Query {
    /** Must not throw. */
    void start(Attempt attempt);
  }

  private final Ticker ticker;
  private final MemoryBudget budget;
  private final QueryMemory memory;

  /** In the order of arrival, with its time. The first one stays here during its attempts. */
  private final Map<Query, Long> waiting = new LinkedHashMap<>();

  private long startedAttempts;
  private int runningAttempts;

  /** The running attempts that may take any amount of memory, for clients of this node. */
  private int largeAttempts;

  private long backoffNs = FIRST_BACKOFF_NS;
  private long nextTurnNs;
  private long progressNs;
  private long leastHeldBytes;

  QueryTurns(Ticker ticker, MemoryBudget budget, QueryMemory memory) {
    this.ticker = ticker;
    this.budget = budget;
    this.memory = memory;
  }

  /** One execution of a query, or of this shard's part of one. */
  final class Attempt implements AutoCloseable {
    private final long maxBytes;
    private final boolean isLarge;
    private final boolean isLast;
    private final boolean beganAlone;
    private final long number;
    private boolean isClosed;

    private Attempt(long maxBytes, boolean isLarge, boolean isLast) {
      this.maxBytes = maxBytes;
      this.isLarge = isLarge;
      this.isLast = isLast;
      beganAlone =
          runningAttempts == 0
              && maxBytes > SMALL_BYTES
              && heldBytes() <= budget.availableBytes() / NEGLIGIBLE_DIVISOR;
      number = ++startedAttempts;
      runningAttempts++;
      largeAttempts += isLarge ? 1 : 0;
    }

    /** What it may take at most. Any thread. */
    long maxBytes() {
      return maxBytes;
    }

    /** Whether its outcome is final. */
    boolean isLast() {
      return isLast;
    }

    /** Whether other work on this node may be the reason for a lack of memory. */
    boolean hasCompeted() {
      return !beganAlone || number != startedAttempts;
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        runningAttempts--;
        largeAttempts -= isLarge ? 1 : 0;
      }
    }
  }

  /** The first attempt of a client's query. */
  Attempt begin() {
    boolean isLarge = waiting.isEmpty();
    return new Attempt(isLarge ? Long.MAX_VALUE : SMALL_BYTES, isLarge, false);
  }

  /** An attempt for another node, where the query has its turn. */
  Attempt beginPart() {
    return new Attempt(Long.MAX_VALUE, false, false);
  }

  /** Starts a query again later. It must have closed its attempt, and hold no memory. */
  void await(Query query) {
    long nowNs = ticker.nowNs();
    if (waiting.isEmpty()) {
      noteProgress(nowNs);
      ticker.add(this);
    }
    if (waiting.putIfAbsent(query, nowNs) != null) {
      // Random, because the queries of several nodes may have refused each other.
      nextTurnNs = nowNs + ThreadLocalRandom.current().nextLong(backoffNs);
      backoffNs = Math.min(2 * backoffNs, LONGEST_BACKOFF_NS);
    }
  }

  /** Call it when a query has ended in any way. */
  void leave(Query query, boolean hasSucceeded) {
    if (waiting.remove(query) != null && hasSucceeded) {
      noteProgress(ticker.nowNs());
    }
  }

  private void noteProgress(long nowNs) {
    progressNs = nowNs;
    nextTurnNs = nowNs;
    backoffNs = FIRST_BACKOFF_NS;
    leastHeldBytes = heldBytes();
  }

  /** The memory that other work will give back. */
  private long heldBytes() {
    return budget.transientBytes() + memory.usedBytes();
  }

  @Override
  public void tick(long nowNs) {
    Map.Entry<Query, Long> first = first();
    if (first == null) {
      ticker.remove(this);
      return;
    }
    if (largeAttempts > 0) {
      return;
    }
    long heldBytes = heldBytes();
    if (heldBytes < leastHeldBytes - SMALL_BYTES) {
      leastHeldBytes = heldBytes;
      progressNs = nowNs;
    }
    if (nowNs - nextTurnNs >= 0) {
      boolean isLast = Math.min(nowNs - progressNs, nowNs - first.getValue()) > PATIENCE_NS;
      first.getKey().start(new Attempt(Long.MAX_VALUE, true, isLast));
    }
  }

  private Map.@Nullable Entry<Query, Long> first() {
    return waiting.isEmpty() ? null : waiting.entrySet().iterator().next();
  }
}
