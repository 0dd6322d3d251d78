package io.engramdb.node.search.model;

import io.engramdb.node.command.CommandError;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The time and memory of one query. Thread-safe. */
public final class QueryBudget implements AutoCloseable {
  private static final long LONGEST_MS = TimeUnit.DAYS.toMillis(1);

  /** RediSearch's default timeout. */
  private static final long GRACE_MS = 500;

  /** A query with fewer checks of its time visits little more than a page of documents. */
  private static final int SMALL_QUERY_CHECKS = 256;

  private final QueryMemory memory;

  /** A timeout below the grace, which starts once the query is no longer small; 0 for none. */
  private final long shortTimeoutNanos;

  private final AtomicInteger checks = new AtomicInteger();
  private volatile long deadlineNanos;
  private long reservedBytes;
  private volatile boolean closed;

  /** A timeout of 0 means none. */
  public QueryBudget(QueryMemory memory, long timeoutMs) {
    this(memory, timeoutMs, 0);
  }

  private QueryBudget(QueryMemory memory, long timeoutMs, long shortTimeoutMs) {
    this.memory = memory;
    shortTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(shortTimeoutMs);
    long ms = timeoutMs == 0 ? LONGEST_MS : Math.min(timeoutMs, LONGEST_MS);
    deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
  }

  /**
   * For a client's timeout. One of a few milliseconds limits only the work of a large query. It
   * would otherwise fail a small one that waits for a commit, or runs cold code.
   */
  public static QueryBudget withGrace(QueryMemory memory, long timeoutMs) {
    return timeoutMs == 0 || timeoutMs >= GRACE_MS
        ? new QueryBudget(memory, timeoutMs)
        : new QueryBudget(memory, GRACE_MS, timeoutMs);
  }

  public static QueryBudget unlimited() {
    return new QueryBudget(new QueryMemory(Long.MAX_VALUE), 0);
  }

  /**
   * Reads the clock, so a tight loop calls it about once in a thousand steps.
   *
   * @throws CommandError if the time is up, or the query has ended
   */
  public void checkTime() {
    long nowNanos = System.nanoTime();
    if (shortTimeoutNanos > 0 && checks.incrementAndGet() == SMALL_QUERY_CHECKS) {
      deadlineNanos = nowNanos + Math.min(shortTimeoutNanos, deadlineNanos - nowNanos);
    }
    if (closed || nowNanos - deadlineNanos > 0) {
      throw SearchErrors.TIMEOUT;
    }
  }

  public long remainingMs() {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
  }

  /**
   * Requests memory that grows with the data or the request, until it is released or the query
   * ends.
   *
   * @throws CommandError if it does not fit, or the query has ended
   */
  public synchronized void reserve(long bytes) {
    if (closed) {
      throw SearchErrors.TIMEOUT;
    }
    if (!memory.take(bytes)) {
      throw CommandError.DOES_NOT_FIT;
    }
    reservedBytes += bytes;
  }

  public synchronized long reservedBytes() {
    return reservedBytes;
  }

  /** Returns reserved memory before the query ends. */
  public synchronized void release(long bytes) {
    long released = Math.min(bytes, reservedBytes);
    reservedBytes -= released;
    memory.giveBack(released);
  }

  /** Returns all memory. Work that is still running fails at its next check. */
  @Override
  public synchronized void close() {
    closed = true;
    release(reservedBytes);
  }
}
