package io.engramdb.node.engine;

import io.engramdb.node.engine.value.Value;
import java.util.ArrayList;
import java.util.List;

/** A cold value that stays readable until it is closed, whatever happens to its key. Any thread. */
public final class PinnedValue implements AutoCloseable {

  private final ColdPartition partition;
  private final ColdRecord record;
  private boolean closed;

  PinnedValue(ColdPartition partition, ColdRecord record) {
    this.partition = partition;
    this.record = record;
    partition.retain();
    partition.retainRecord(record.key());
  }

  /**
   * Reads values of one store in one batch, and blocks meanwhile.
   *
   * @throws ColdReadException if one cannot be read
   */
  public static List<Value> read(List<PinnedValue> pins) {
    List<Value> values = new ArrayList<>(pins.size());
    if (!pins.isEmpty()) {
      ColdStore store = pins.getFirst().partition.store;
      List<byte[]> records = store.read(pins.stream().map(pin -> pin.record.key()).toList());
      for (int i = 0; i < pins.size(); i++) {
        values.add(pins.get(i).record.decode(records.get(i)));
      }
    }
    return values;
  }

  public int recordBytes() {
    return record.recordBytes();
  }

  public int heapBytes() {
    return record.heapBytes();
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      partition.releaseRecord(record);
      partition.release();
    }
  }
}
