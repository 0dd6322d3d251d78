package io.engramdb.node.checkpoint;

import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.PinnedValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The keys of a snapshot whose values are on flash. Their records are pinned, and read in batches
 * on the snapshot thread, so a snapshot neither blocks commands nor displaces resident values.
 * Shard thread, except where noted.
 */
final class ColdKeys {

  private static final int BATCH_KEYS = 512;

  /** Also the size above which a value is not encoded on the shard thread. */
  private static final int BATCH_BYTES = 256 << 10;

  /** The objects that track one key, besides its name. */
  private static final int KEY_OVERHEAD_BYTES = 192;

  private record Pinned(RdbKey key, PinnedValue value) {
    long overheadBytes() {
      return (long) KEY_OVERHEAD_BYTES + key.name().length;
    }
  }

  private final ShardScheduler scheduler;
  private final Executor reader;
  private final RdbVisitor output;
  private final Consumer<String> onFailure;
  private final long limitBytes;
  private final ArrayDeque<Pinned> waiting = new ArrayDeque<>();

  /** Written last, by the snapshot thread. At most one for each {@link #BATCH_BYTES} of flash. */
  private final ArrayDeque<Pinned> large = new ArrayDeque<>();

  private long waitingOverheadBytes;
  private long waitingValueBytes;
  private long readingBytes;
  private long largestBytes;
  private boolean reading;
  private boolean abandoned;

  /**
   * Creates an empty set.
   *
   * @param limitBytes the memory for tracking keys, above which {@link #isFull}
   */
  ColdKeys(
      ShardScheduler scheduler,
      Executor reader,
      RdbVisitor output,
      long limitBytes,
      Consumer<String> onFailure) {
    this.scheduler = scheduler;
    this.reader = reader;
    this.output = output;
    this.limitBytes = limitBytes;
    this.onFailure = onFailure;
  }

  /** Whether commands overwrite keys faster than they are read. */
  boolean isFull() {
    return waitingOverheadBytes >= limitBytes;
  }

  /** Whether the next batch is complete, so that the walk should pause. */
  boolean hasBacklog() {
    return waiting.size() >= BATCH_KEYS || waitingValueBytes >= BATCH_BYTES;
  }

  /** Whether only large values remain. */
  boolean isDrained() {
    return waiting.isEmpty() && !reading;
  }

  long memoryBytes() {
    return waitingOverheadBytes + readingBytes;
  }

  /** What {@link #writeLarge} needs at a time. */
  long scratchBytes() {
    return largestBytes;
  }

  /** Takes over the pin. */
  void add(RdbKey key, PinnedValue value) {
    Pinned pinned = new Pinned(key, value);
    if (value.heapBytes() > BATCH_BYTES) {
      large.add(pinned);
      largestBytes = Math.max(largestBytes, (long) value.heapBytes() + value.recordBytes());
    } else {
      waiting.add(pinned);
      waitingOverheadBytes += pinned.overheadBytes();
      waitingValueBytes += value.heapBytes();
    }
  }

  /** Starts to read the next batch, unless one is being read. */
  void advance() {
    if (reading || waiting.isEmpty()) {
      return;
    }
    List<Pinned> batch = new ArrayList<>();
    while (!waiting.isEmpty() && batch.size() < BATCH_KEYS && readingBytes < 2 * BATCH_BYTES) {
      Pinned next = waiting.removeFirst();
      batch.add(next);
      waitingOverheadBytes -= next.overheadBytes();
      waitingValueBytes -= next.value().heapBytes();
      readingBytes += next.value().heapBytes() + next.value().recordBytes();
    }
    reading = true;
    reader.execute(() -> read(batch));
  }

  /** Runs on the snapshot thread. */
  private void read(List<Pinned> batch) {
    List<PinnedValue> pins = batch.stream().map(Pinned::value).toList();
    try {
      List<Value> values = PinnedValue.read(pins);
      scheduler.execute(() -> write(batch, values));
    } catch (ColdReadException unreadable) {
      scheduler.execute(() -> fail(unreadable));
    } finally {
      pins.forEach(PinnedValue::close);
    }
  }

  private void write(List<Pinned> batch, List<Value> values) {
    try {
      for (int i = 0; i < batch.size() && !abandoned; i++) {
        ValueToRdb.say(batch.get(i).key(), values.get(i), output);
      }
      endBatch();
    } catch (IOException e) {
      fail(e);
    }
  }

  private void fail(Exception cause) {
    endBatch();
    onFailure.accept(String.valueOf(cause.getMessage()));
  }

  private void endBatch() {
    reading = false;
    readingBytes = 0;
  }

  /** Writes the large values, one at a time. Snapshot thread, once {@link #isDrained}. */
  void writeLarge() throws IOException {
    while (!large.isEmpty()) {
      Pinned next = large.removeFirst();
      try (PinnedValue pin = next.value()) {
        ValueToRdb.say(next.key(), PinnedValue.read(List.of(pin)).getFirst(), output);
      } catch (ColdReadException unreadable) {
        throw new IOException(unreadable.getMessage(), unreadable);
      }
    }
  }

  /** Drops the keys that wait for a batch. */
  void abandon() {
    abandoned = true;
    waiting.forEach(each -> each.value().close());
    waiting.clear();
    waitingOverheadBytes = 0;
    waitingValueBytes = 0;
  }

  /** Drops the large values that were not written. Snapshot thread, after the walk. */
  void releaseLarge() {
    large.forEach(each -> each.value().close());
    large.clear();
  }
}
