package io.engramdb.node.hotkeys;

import io.engramdb.node.base.SlotSet;
import java.util.Arrays;

/** The CPU time and network traffic of each slot. */
final class SlotTraffic {
  private static final int CPU_NANOS = 0;
  private static final int BYTES_IN = 1;
  private static final int BYTES_OUT = 2;
  private static final int COLUMNS = 3;

  static final long HEAP_BYTES = (long) SlotSet.COUNT * COLUMNS * Long.BYTES;

  /** A slot's counters are adjacent, so that a command usually touches one cache line. */
  private final long[] counters = new long[SlotSet.COUNT * COLUMNS];

  void add(int slot, CommandCost cost) {
    counters[slot * COLUMNS + CPU_NANOS] += cost.cpuNanos;
    counters[slot * COLUMNS + BYTES_IN] += cost.requestBytes;
    counters[slot * COLUMNS + BYTES_OUT] += cost.replyBytes;
  }

  long cpuMicros(int slot) {
    return CommandCost.micros(counters[slot * COLUMNS + CPU_NANOS]);
  }

  long bytesIn(int slot) {
    return counters[slot * COLUMNS + BYTES_IN];
  }

  long bytesOut(int slot) {
    return counters[slot * COLUMNS + BYTES_OUT];
  }

  void clear(SlotSet slots) {
    for (SlotSet.Range range : slots.ranges()) {
      Arrays.fill(counters, range.first() * COLUMNS, (range.last() + 1) * COLUMNS, 0);
    }
  }
}
