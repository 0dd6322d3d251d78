package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ValueType;

/** Upper bounds on the values that a snapshot of these databases can contain. */
public final class LargestValues {
  private long valueBytes;
  private long bufferedBytes;

  /** The largest value since the data were loaded. */
  public long valueBytes() {
    return valueBytes;
  }

  /** The largest stream or module value since then. Converting a snapshot buffers them whole. */
  public long bufferedBytes() {
    return bufferedBytes;
  }

  /** Notes the size of an entry. */
  void note(Entry entry, long bytes) {
    valueBytes = Math.max(valueBytes, bytes);
    if (bytes > bufferedBytes && isBuffered(entry.type())) {
      bufferedBytes = bytes;
    }
  }

  private static boolean isBuffered(ValueType type) {
    return type == ValueType.STREAM || type == ValueType.MODULE;
  }
}
