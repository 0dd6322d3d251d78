package io.engramdb.node.engine;

import io.engramdb.node.base.SlotSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A sum per hash slot. Shard thread only. */
@NullMarked
final class SlotCounter {
  /** Allocated at first use. */
  private long @Nullable [] sums;

  private SlotSet cachedSlots = SlotSet.ALL;
  private long sumOutsideCached;

  void add(int slot, long change) {
    if (sums == null) {
      sums = new long[SlotSet.COUNT];
    }
    sums[slot] += change;
    if (!cachedSlots.contains(slot)) {
      sumOutsideCached += change;
    }
  }

  long get(int slot) {
    return sums == null ? 0 : sums[slot];
  }

  /** The total of all other slots; O(1) if the previous call passed the same set. */
  long outside(SlotSet slots) {
    if (!slots.equals(cachedSlots)) {
      sumOutsideCached = 0;
      for (int slot = 0; slot < SlotSet.COUNT; slot++) {
        sumOutsideCached += slots.contains(slot) ? 0 : get(slot);
      }
    }
    cachedSlots = slots;
    return sumOutsideCached;
  }
}
