package io.engramdb.node.shard;

import io.engramdb.node.base.ChunkedBytes.PieceVisitor;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdRecord;
import io.engramdb.node.engine.ColdStore;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads cold values in the background and holds them until a command takes them. The reads of one
 * event-loop iteration are sent together. Prefetching is only an optimization: a command that finds
 * no value here reads it itself. Shard thread only.
 */
final class ValuePrefetcher {

  private static final int BATCH_READS = 16;
  private static final int BATCH_BYTES = 1 << 20;

  /**
   * Enough to keep every reading thread busy. Further reads would only wait in memory, and the
   * shard would serve their clients in bursts that delay all others.
   */
  private static final int MAX_READS_IN_FLIGHT = 256;

  /** The objects that track one read. */
  private static final int READ_OVERHEAD_BYTES = 256;

  /** Free buffers may take this part of the limit, in addition to it. */
  private static final int FREE_BUFFER_DIVISOR = 16;

  private static final class Read {
    private final ColdRecord record;

    /** While there are any, the value is not discarded. */
    private final List<Waiter> waiters = new ArrayList<>(1);

    /** Written by the reading thread, and valid once {@link #done}; null after a failure. */
    private @Nullable Value value;

    /** Replaces the value of a short string. The reading thread owns it until {@link #done}. */
    private byte @Nullable [] buffer;

    private boolean bufferFilled;
    private boolean done;
    private boolean aged;

    Read(ColdRecord record) {
      this.record = record;
    }

    /** Runs on the reading thread. */
    void receive(byte[] array, int length) {
      if (buffer != null && length == record.recordBytes()) {
        System.arraycopy(array, 0, buffer, 0, length);
        bufferFilled = true;
      } else {
        value = record.decode(array, length);
      }
    }
  }

  private static final class Waiter {
    private final List<ColdRecord> records;
    private final Runnable resume;
    private int pendingReads;

    Waiter(List<ColdRecord> records, Runnable resume) {
      this.records = records;
      this.resume = resume;
    }
  }

  private final ColdTier tier;
  private final ShardScheduler scheduler;
  private final long limitBytes;
  private final PrefetchBuffers buffers;
  private final Map<ColdStore.Key, Read> reads = new HashMap<>();

  /** Finished reads without a waiter, oldest first. */
  private final LinkedHashSet<Read> unclaimed = new LinkedHashSet<>();

  /** Waiters whose values do not fit yet; at most one per client. */
  private final ArrayDeque<Waiter> queue = new ArrayDeque<>();

  private final List<Read> unsent = new ArrayList<>();
  private long unsentBytes;
  private int readsInFlight;
  private long usedBytes;
  private long unclaimedBytes;

  ValuePrefetcher(ColdTier tier, ShardScheduler scheduler, MemoryBudget budget) {
    this.tier = tier;
    this.scheduler = scheduler;
    limitBytes = budget.heapBytes() / 16;
    buffers = new PrefetchBuffers(limitBytes / FREE_BUFFER_DIVISOR);
    budget.track(MemoryBudget.Use.TEMPORARY, () -> usedBytes + buffers.keptBytes());
  }

  /** The bound on the {@link #cost} of all reads. A single value may exceed it. */
  long limitBytes() {
    return limitBytes;
  }

  static long cost(ColdRecord record) {
    return record.loadBytes() + READ_OVERHEAD_BYTES;
  }

  boolean isReady(ColdRecord record) {
    Read read = reads.get(record.key());
    return read != null && read.done && (read.bufferFilled || read.value != null);
  }

  /** Removes and returns a value that is ready. */
  @Nullable Value take(ColdRecord record) {
    Read read = reads.get(record.key());
    if (read == null || !read.done) {
      return null;
    }
    try {
      return read.buffer != null && read.bufferFilled
          ? record.decode(read.buffer, record.recordBytes())
          : read.value;
    } finally {
      discard(read);
    }
  }

  /** Removes a short string that is ready, and passes its bytes. Returns false if there is none. */
  boolean takeString(ColdRecord record, PieceVisitor visitor) {
    Read read = reads.get(record.key());
    if (read == null || !read.done || read.buffer == null || !read.bufferFilled) {
      return false;
    }
    // Whatever the visitor causes, no other read gets the buffer meanwhile.
    byte[] buffer = read.buffer;
    read.buffer = null;
    discard(read);
    int offset = record.stringOffset(buffer);
    visitor.piece(buffer, offset, record.recordBytes() - offset);
    buffers.release(buffer);
    return true;
  }

  /** Starts reading values that will probably be needed, as far as they fit. */
  void hint(List<ColdRecord> records) {
    if (unsent.size() + records.size() > BATCH_READS) {
      // A pipeline that spans two batches would wait twice, and its replies would leave in pieces.
      send();
    }
    for (ColdRecord record : records) {
      if (queue.isEmpty()
          && readsInFlight < MAX_READS_IN_FLIGHT
          && usedBytes + cost(record) <= limitBytes) {
        start(record);
      }
    }
  }

  /** Returns false if all values are ready. Otherwise reads them, and resumes in a later task. */
  boolean await(List<ColdRecord> records, Runnable resume) {
    for (int i = 0; i < records.size(); i++) {
      if (!isReady(records.get(i))) {
        queue.add(new Waiter(List.copyOf(records), resume));
        admitWaiters();
        return true;
      }
    }
    return false;
  }

  /** Discards the values that have been unclaimed since the previous call. */
  void discardAged() {
    while (!unclaimed.isEmpty() && unclaimed.getFirst().aged) {
      discard(unclaimed.getFirst());
    }
    unclaimed.forEach(read -> read.aged = true);
    buffers.dropIdle();
  }

  /** Admits each waiter as a whole, so that waiters cannot deadlock over the memory. */
  private void admitWaiters() {
    while (!queue.isEmpty() && readsInFlight < MAX_READS_IN_FLIGHT && fits(queue.getFirst())) {
      Waiter waiter = queue.removeFirst();
      for (ColdRecord record : waiter.records) {
        Read read = start(record);
        claim(read);
        read.waiters.add(waiter);
        waiter.pendingReads += read.done ? 0 : 1;
      }
      while (usedBytes > limitBytes && !unclaimed.isEmpty()) {
        discard(unclaimed.getFirst());
      }
      if (waiter.pendingReads == 0) {
        scheduler.execute(() -> finish(List.of(waiter)));
      }
    }
  }

  private boolean fits(Waiter waiter) {
    long bytes = usedBytes - unclaimedBytes;
    for (ColdRecord record : waiter.records) {
      bytes += cost(record);
    }
    return bytes <= limitBytes || usedBytes == unclaimedBytes;
  }

  private Read start(ColdRecord record) {
    Read read = reads.get(record.key());
    if (read != null) {
      return read;
    }
    read = new Read(record);
    if (record.type() == ValueType.STRING
        && record.recordBytes() <= PrefetchBuffers.MAX_RECORD_BYTES) {
      read.buffer = buffers.take(record.recordBytes());
    }
    reads.put(record.key(), read);
    usedBytes += cost(record);
    readsInFlight++;
    unsent.add(read);
    unsentBytes += record.recordBytes();
    if (unsent.size() == BATCH_READS || unsentBytes >= BATCH_BYTES) {
      send();
    } else if (unsent.size() == 1) {
      scheduler.execute(this::send);
    }
    return read;
  }

  private void send() {
    if (!unsent.isEmpty()) {
      Read[] batch = unsent.toArray(new Read[unsent.size()]);
      ColdRecord[] records = new ColdRecord[batch.length];
      for (int i = 0; i < batch.length; i++) {
        records[i] = batch[i].record;
      }
      unsent.clear();
      unsentBytes = 0;
      tier.readAsync(
          Arrays.asList(records),
          (index, array, length) -> batch[index].receive(array, length),
          (value, index) -> batch[index].value = value,
          () -> scheduler.execute(() -> completed(batch)));
    }
  }

  private void completed(Read[] batch) {
    readsInFlight -= batch.length;
    List<Waiter> ready = new ArrayList<>(batch.length);
    for (Read read : batch) {
      read.done = true;
      for (Waiter waiter : read.waiters) {
        if (--waiter.pendingReads == 0) {
          ready.add(waiter);
        }
      }
      releaseIfUnwanted(read);
    }
    finish(ready);
  }

  private void finish(List<Waiter> ready) {
    for (Waiter waiter : ready) {
      waiter.resume.run();
      for (ColdRecord record : waiter.records) {
        Read read = reads.get(record.key());
        if (read != null && read.waiters.remove(waiter)) {
          releaseIfUnwanted(read);
        }
      }
    }
    admitWaiters();
  }

  private void releaseIfUnwanted(Read read) {
    if (read.waiters.isEmpty()) {
      read.aged = false;
      unclaimed.add(read);
      unclaimedBytes += cost(read.record);
    }
  }

  private void claim(Read read) {
    if (read.done && unclaimed.remove(read)) {
      unclaimedBytes -= cost(read.record);
    }
  }

  private void discard(Read read) {
    Invariant.check(read.done, "a read in flight is discarded");
    if (read.buffer != null) {
      buffers.release(read.buffer);
      read.buffer = null;
    }
    claim(read);
    reads.remove(read.record.key());
    usedBytes -= cost(read.record);
    read.value = null;
  }
}
