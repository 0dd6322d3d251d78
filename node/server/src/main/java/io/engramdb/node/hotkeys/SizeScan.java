package io.engramdb.node.hotkeys;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ByteRange;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * One pass over all keys, which finds the largest ones and adds up each slot. Sizes are those of
 * {@code MEMORY USAGE}, so no value is read from flash. As with {@code SCAN}, a key that changes
 * during the pass may be seen in either state.
 */
final class SizeScan {
  static final int MAX_KEYS = 1000;

  private static final int BUCKETS_PER_STEP = 16;

  /**
   * @param slot negative outside cluster mode
   */
  record LargeKey(KeyName name, long bytes, String type, int database, int slot) {}

  private static final Comparator<LargeKey> BY_SIZE = Comparator.comparingLong(LargeKey::bytes);

  private final Keyspaces keyspaces;
  private final long nowMs;
  private final int keyCount;
  private final PriorityQueue<LargeKey> largest = new PriorityQueue<>(BY_SIZE);
  private final long[] slotBytes;
  private final long[] expiringBytes;
  private int database;
  private long cursor;

  /**
   * @param nowMs keys that have expired by then are left out
   * @param keyCount how many of the largest keys to keep
   */
  SizeScan(Keyspaces keyspaces, long nowMs, int keyCount) {
    this.keyspaces = keyspaces;
    this.nowMs = nowMs;
    this.keyCount = keyCount;
    slotBytes = new long[keyspaces.hasSlots() ? SlotSet.COUNT : 0];
    expiringBytes = new long[slotBytes.length];
  }

  boolean isComplete() {
    return database == keyspaces.count();
  }

  /** Measures some dozens of keys. */
  void step() {
    Keyspace keys = keyspaces.database(database);
    KeyInspector inspector = new KeyInspector(keys);
    cursor =
        inspector.scan(
            cursor,
            BUCKETS_PER_STEP,
            entry -> {
              if (!inspector.isExpired(entry, nowMs)) {
                measure(keys, entry);
              }
            });
    if (cursor == 0) {
      database++;
    }
  }

  private void measure(Keyspace keys, Entry entry) {
    long bytes = entry.sizeBytes();
    ByteRange key = entry.keyRange();
    int slot = -1;
    if (keyspaces.hasSlots()) {
      slot = keys.slotOf(key.array(), key.offset(), key.length());
      if (!isVisible(slot)) {
        return;
      }
      slotBytes[slot] += bytes;
      expiringBytes[slot] += entry.expires() ? bytes : 0;
    }
    if (largest.size() < keyCount || (keyCount > 0 && bytes > largest.element().bytes())) {
      KeyName name = new KeyName(key.array(), key.offset(), key.length());
      largest.add(new LargeKey(name, bytes, entry.typeName(), database, slot));
      if (largest.size() > keyCount) {
        largest.remove();
      }
    }
  }

  /** False for a slot that is being imported, or that has left and is not yet deleted. */
  private boolean isVisible(int slot) {
    return slot < 0 || keyspaces.slots().visible().contains(slot);
  }

  /** In descending order of size. */
  List<LargeKey> largestKeys(int count) {
    // A table that shrinks during the pass shows some keys twice.
    Set<List<Object>> seen = new HashSet<>();
    return largest.stream()
        .sorted(BY_SIZE.reversed())
        .filter(key -> isVisible(key.slot()) && seen.add(List.of(key.name(), key.database())))
        .limit(count)
        .toList();
  }

  /** Only in cluster mode. */
  long slotBytes(int slot) {
    return keyspaces.countInSlot(slot) == 0 ? 0 : slotBytes[slot];
  }

  /** The part of {@link #slotBytes} that keys with an expiry take. */
  long expiringBytes(int slot) {
    return expiringBytes[slot];
  }
}
