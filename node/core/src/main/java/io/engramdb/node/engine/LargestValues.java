package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ValueType;

/** Upper bounds on the values that a snapshot of these databases can contain. */
public final class LargestValues {
  private long valueBytes;
  private long bufferedBytes;
  private long divisibleBytes;

  /** The largest value since the data were loaded. */
  public long valueBytes() {
    return valueBytes;
  }

  /** The largest stream or indivisible module value. Converting a snapshot buffers them whole. */
  public long bufferedBytes() {
    return bufferedBytes;
  }

  /** The largest value of a divisible module type. */
  public long divisibleBytes() {
    return divisibleBytes;
  }

  /** Notes the size of an entry. */
  void note(Entry entry, long bytes, ModuleTypes types) {
    valueBytes = Math.max(valueBytes, bytes);
    ValueType type = entry.type();
    if (type == ValueType.MODULE && types.isDivisible(entry.typeName())) {
      divisibleBytes = Math.max(divisibleBytes, bytes);
    } else if (type == ValueType.STREAM || type == ValueType.MODULE) {
      bufferedBytes = Math.max(bufferedBytes, bytes);
    }
  }
}
