package io.engramdb.node.search.model;

import java.util.concurrent.atomic.AtomicLong;

/** The memory that the running queries and open cursors of one shard share. Thread-safe. */
public final class QueryMemory {
  private final AtomicLong usedBytes = new AtomicLong();
  private volatile long limitBytes;

  public QueryMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Applies to later requests only. */
  public void limit(long bytes) {
    limitBytes = bytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  boolean take(long bytes) {
    if (usedBytes.addAndGet(bytes) <= limitBytes) {
      return true;
    }
    giveBack(bytes);
    return false;
  }

  void giveBack(long bytes) {
    usedBytes.addAndGet(-bytes);
  }
}
