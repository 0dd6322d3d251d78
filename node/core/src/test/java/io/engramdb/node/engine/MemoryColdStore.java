package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A store whose timing and failures a test controls. It rejects reused keys and double deletes. */
@NullMarked
public final class MemoryColdStore implements ColdStore {

  public long capacityBytes = Long.MAX_VALUE;
  public Space space = Space.AVAILABLE;
  public boolean unreadable;
  public int asyncBatches;

  private final Map<Key, byte[]> records = new HashMap<>();
  private final Executor reader;
  private long partitions;

  public MemoryColdStore(Executor reader) {
    this.reader = reader;
  }

  public synchronized long storedBytes() {
    return records.values().stream().mapToLong(record -> record.length).sum();
  }

  @Override
  public synchronized long newPartition() {
    return ++partitions;
  }

  @Override
  public long capacityBytes() {
    return capacityBytes;
  }

  @Override
  public long diskBytes() {
    return 0;
  }

  @Override
  public Space space() {
    return space;
  }

  @Override
  public void awaitSpace() {
    space = Space.AVAILABLE;
  }

  @Override
  public synchronized boolean write(Key first, List<byte[]> batch) {
    for (int i = 0; i < batch.size() && space == Space.AVAILABLE; i++) {
      assertNull(records.put(first.plus(i), batch.get(i)));
    }
    return space == Space.AVAILABLE;
  }

  @Override
  public synchronized List<byte[]> read(List<Key> keys) {
    if (unreadable) {
      throw new ColdReadException("damaged", null);
    }
    assertTrue(records.keySet().containsAll(keys), "a read of a deleted record");
    return keys.stream().map(records::get).toList();
  }

  @Override
  public void readAsync(List<ColdRecord> wanted, Sink sink, Runnable whenDone) {
    asyncBatches++;
    reader.execute(
        () -> {
          for (int i = 0; i < wanted.size(); i++) {
            byte[] record = find(wanted.get(i).key());
            if (record != null) {
              // The real store reuses its array.
              byte[] array = Arrays.copyOf(record, record.length + 1);
              sink.accept(i, array, record.length);
              Arrays.fill(array, (byte) -1);
            }
          }
          whenDone.run();
        });
  }

  private synchronized byte @Nullable [] find(Key key) {
    return unreadable ? null : records.get(key);
  }

  @Override
  public synchronized void delete(Key key, int length) {
    assertEquals(length, records.remove(key).length);
  }

  @Override
  public synchronized void dropPartition(long partition) {
    records.keySet().removeIf(key -> key.partition() == partition);
  }
}
