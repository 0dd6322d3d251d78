package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.base.SlotSet;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The keys of each slot of a shard. Indexes and tables are taken to divide as the keys do. */
final class SlotSizes {

  /** About what a key with a short name keeps in memory when its value is on flash. */
  private static final long RESIDENT_KEY_BYTES = 100;

  private final long[] bytes = new long[SlotSet.COUNT];
  private final long[] keys = new long[SlotSet.COUNT];
  private final long[] persistentBytes = new long[SlotSet.COUNT];

  void add(int slot, long slotBytes, long slotKeys, long expiringBytes) {
    bytes[slot] += slotBytes;
    keys[slot] += slotKeys;
    persistentBytes[slot] += slotBytes - expiringBytes;
  }

  SlotShares data(SlotSet slots) {
    return SlotShares.byWeight(slots, slot -> (double) bytes[slot]);
  }

  /** Divides the data of the keys that have no expiry. */
  SlotShares persistent(SlotSet slots) {
    return SlotShares.byWeight(slots, slot -> (double) persistentBytes[slot]);
  }

  double persistentShare() {
    long total = Arrays.stream(bytes).sum();
    return total == 0 ? 0 : (double) Arrays.stream(persistentBytes).sum() / total;
  }

  /** Divides what cannot move to flash: the keys by number, and the rest by size. */
  SlotShares resident(SlotSet slots, double residentBytes) {
    SlotShares data = data(slots);
    long ofKeys = IntStream.range(0, SlotSet.COUNT).mapToLong(this::keyBytes).sum();
    double rest = Math.max(0, residentBytes - (double) ofKeys);
    return SlotShares.byWeight(slots, slot -> (double) keyBytes(slot) + rest * data.share(slot));
  }

  private long keyBytes(int slot) {
    return Math.min(bytes[slot], keys[slot] * RESIDENT_KEY_BYTES);
  }
}
