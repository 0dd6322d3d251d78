package io.engramdb.node.engine;

import io.engramdb.node.base.SlotSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A sum per hash slot. Shard thread only. */
@NullMarked
final class SlotCounter {
  /** Allocated once a second slot is used, which happens only in database 0. */
  private long @Nullable [] sums;

  private int onlySlot;
  private long onlySum;

  private SlotSet cachedSlots = SlotSet.ALL;
  private long sumOutsideCached;

  void add(int slot, long change) {
    if (sums == null) {
      if (slot == onlySlot || onlySum == 0) {
        onlySlot = slot;
        onlySum += change;
        return;
      }
      sums = new long[SlotSet.COUNT];
      sums[onlySlot] = onlySum;
    }
    sums[slot] += change;
    if (!cachedSlots.contains(slot)) {
      sumOutsideCached += change;
    }
  }

  long get(int slot) {
    if (sums == null) {
      return slot == onlySlot ? onlySum : 0;
    }
    return sums[slot];
  }

  /** The total of all other slots; O(1) if the previous call passed the same set. */
  long outside(SlotSet slots) {
    if (sums == null) {
      return onlySum == 0 || slots.contains(onlySlot) ? 0 : onlySum;
    }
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
