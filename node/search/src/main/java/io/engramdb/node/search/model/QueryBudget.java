package io.engramdb.node.search.model;

import io.engramdb.node.command.CommandError;
import java.util.concurrent.TimeUnit;

/** The time and memory of one query. Thread-safe. */
public final class QueryBudget implements AutoCloseable {
  private static final long LONGEST_MS = TimeUnit.DAYS.toMillis(1);

  private final QueryMemory memory;
  private final long deadlineNanos;
  private long reservedBytes;
  private volatile boolean closed;

  /** A timeout of 0 means none. */
  public QueryBudget(QueryMemory memory, long timeoutMs) {
    this.memory = memory;
    long ms = timeoutMs == 0 ? LONGEST_MS : Math.min(timeoutMs, LONGEST_MS);
    deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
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
    if (closed || System.nanoTime() - deadlineNanos > 0) {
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
