package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.Keyspaces.SlotFunction;
import io.engramdb.node.engine.value.ByteRange;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A database's key statistics by hash slot; all zero outside cluster mode. Shard thread only. */
@NullMarked
final class SlotCounts {
  final SlotCounter keys = new SlotCounter();
  final SlotCounter expiring = new SlotCounter();
  final SlotCounter expirySumMs = new SlotCounter();
  final SlotCounter expiringHashes = new SlotCounter();
  private final @Nullable SlotFunction function;

  SlotCounts(@Nullable SlotFunction function) {
    this.function = function;
  }

  void addKey(Entry entry, int change) {
    if (function != null) {
      keys.add(slot(function, entry), change);
    }
  }

  void addExpiry(Entry entry, int change, long changeMs) {
    if (function != null) {
      int slot = slot(function, entry);
      expiring.add(slot, change);
      expirySumMs.add(slot, changeMs);
    }
  }

  void addExpiringHash(Entry entry, int change) {
    if (function != null) {
      expiringHashes.add(slot(function, entry), change);
    }
  }

  private static int slot(SlotFunction function, Entry entry) {
    ByteRange key = entry.keyRange();
    return function.slotOf(key.array(), key.offset(), key.length());
  }

  /** Compares the counters with a recount of the table. */
  void validate(KeyTable table) {
    if (function == null) {
      return;
    }
    SlotCounts actual = new SlotCounts(function);
    table.forEach(
        entry -> {
          actual.addKey(entry, 1);
          if (entry.expires()) {
            actual.addExpiry(entry, 1, table.expiries.timeMs(entry.address()));
          }
          if (entry.fieldsExpire()) {
            actual.addExpiringHash(entry, 1);
          }
        });
    for (int slot = 0; slot < SlotSet.COUNT; slot++) {
      Invariant.check(
          keys.get(slot) == actual.keys.get(slot)
              && expiring.get(slot) == actual.expiring.get(slot)
              && expirySumMs.get(slot) == actual.expirySumMs.get(slot)
              && expiringHashes.get(slot) == actual.expiringHashes.get(slot),
          "keys per slot are miscounted");
    }
  }
}
