package io.engramdb.node.engine;

import io.engramdb.node.engine.value.Value;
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
    List<ColdRecord> records = pins.stream().map(pin -> pin.record).toList();
    return pins.isEmpty() ? List.of() : ColdSegments.read(pins.getFirst().partition.store, records);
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
