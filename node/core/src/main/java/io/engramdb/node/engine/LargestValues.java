package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ValueType;

/** Upper bounds on the values that a snapshot of these databases can contain. */
public final class LargestValues {
  private long valueBytes;
  private long streamBytes;

  /** The largest value since the data were loaded. */
  public long valueBytes() {
    return valueBytes;
  }

  /** The largest stream since the data were loaded. */
  public long streamBytes() {
    return streamBytes;
  }

  /** Notes the size of an entry. */
  void note(Entry entry, long bytes) {
    valueBytes = Math.max(valueBytes, bytes);
    if (bytes > streamBytes && entry.type() == ValueType.STREAM) {
      streamBytes = bytes;
    }
  }
}
