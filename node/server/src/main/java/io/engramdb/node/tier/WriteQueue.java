package io.engramdb.node.tier;

import io.engramdb.node.engine.ColdStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The changes that have not reached RocksDB, so that the shard thread never waits for it. Its owner
 * refuses records while it is full. Deletions cannot be refused, but there is at most one for each
 * stored record. Thread-safe, with one consumer.
 */
final class WriteQueue {

  /** The objects that track one change. */
  private static final int ENTRY_BYTES = 96;

  /** Waking the consumer for less would cost a context switch per record. */
  private static final int WAKE_BYTES = 256 << 10;

  record Deletion(ColdStore.Key key, int length) {}

  /** Changes to apply in the order of these fields. Immutable once taken. */
  static final class Batch {
    final Map<ColdStore.Key, byte[]> records = new LinkedHashMap<>();
    final List<Deletion> deletions = new ArrayList<>();
    final List<Long> droppedPartitions = new ArrayList<>();
    private long bytes;
  }

  private final long limitBytes;
  private Batch open = new Batch();
  private @Nullable Batch taken;
  private final AtomicLong bytes = new AtomicLong();

  WriteQueue(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  long bytes() {
    return bytes.get();
  }

  boolean isFull() {
    return bytes.get() >= limitBytes;
  }

  synchronized void put(ColdStore.Key key, byte[] record) {
    open.records.put(key, record);
    charge((long) ENTRY_BYTES + record.length);
  }

  /** A record that is deleted before the consumer takes it is never written. */
  synchronized void delete(ColdStore.Key key, int length) {
    byte[] unwritten = open.records.remove(key);
    if (unwritten == null) {
      open.deletions.add(new Deletion(key, length));
      charge(ENTRY_BYTES);
    } else {
      charge(-ENTRY_BYTES - (long) unwritten.length);
    }
  }

  synchronized void dropPartition(long partition) {
    open.droppedPartitions.add(partition);
    charge(ENTRY_BYTES);
  }

  private void charge(long change) {
    boolean wasDue = isDue();
    open.bytes += change;
    bytes.addAndGet(change);
    if (!wasDue && isDue()) {
      notifyAll();
    }
  }

  private boolean isDue() {
    return open.bytes >= Math.min(WAKE_BYTES, limitBytes);
  }

  /** Returns null if the record is not queued, which includes that it has been written. */
  synchronized byte @Nullable [] find(ColdStore.Key key) {
    byte[] record = open.records.get(key);
    return record != null || taken == null ? record : taken.records.get(key);
  }

  /** Returns the same, possibly empty, batch until {@link #completed} is called. */
  @SuppressWarnings("WaitNotInLoop") // An early wake-up only makes a smaller batch.
  synchronized Batch take(long timeoutMs) throws InterruptedException {
    if (taken != null) {
      return taken;
    }
    if (!isDue()) {
      wait(timeoutMs);
    }
    Batch next = open;
    taken = next;
    open = new Batch();
    return next;
  }

  synchronized void completed(Batch batch) {
    taken = null;
    bytes.addAndGet(-batch.bytes);
    notifyAll();
  }

  @SuppressWarnings("WaitNotInLoop") // The caller checks again.
  synchronized void awaitRoom(long timeoutMs) throws InterruptedException {
    if (isFull()) {
      wait(timeoutMs);
    }
  }
}
