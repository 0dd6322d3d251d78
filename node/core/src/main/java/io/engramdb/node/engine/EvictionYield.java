package io.engramdb.node.engine;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.RoomMaker.SparedKey;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Estimates how much heap evicting the keys of one database can free. */
@NullMarked
public final class EvictionYield {
  private final KeyTable table;
  private long recordBytes;
  private long objectBytes;

  private EvictionYield(KeyTable table) {
    this.table = table;
  }

  /**
   * Whether the keys that the policy may evict, except the spared ones, free that much. It visits
   * no more keys than would be evicted.
   */
  public static boolean reaches(Keyspaces keyspaces, Set<SparedKey> spared, long bytes) {
    boolean expiringOnly = keyspaces.access().policy.expiringOnly;
    long missingBytes = bytes;
    for (int i = 0; i < keyspaces.count() && missingBytes > 0; i++) {
      Keyspace database = keyspaces.database(i);
      EvictionYield estimate = new EvictionYield(database.table());
      for (SparedKey key : spared) {
        Entry entry =
            key.database() == i ? database.entryOf(key.name().array(), expiringOnly) : null;
        if (entry != null) {
          estimate.count(entry, -1);
        }
      }
      if (expiringOnly) {
        estimate.countExpiring(missingBytes);
      } else {
        estimate.countAll();
      }
      missingBytes -= estimate.freedBytes();
    }
    return missingBytes <= 0;
  }

  private void countAll() {
    recordBytes += table.records.livingBytes();
    objectBytes += table.objectBytes;
  }

  private void countExpiring(long enoughBytes) {
    Entry entry = new Entry();
    for (int place = 0; place < table.expiries.size() && freedBytes() < enoughBytes; place++) {
      count(entry.become(table, 0, table.expiries.addressAt(place)), 1);
    }
  }

  private void count(Entry entry, int sign) {
    recordBytes += (long) sign * table.records.sizeBytes(entry.address());
    objectBytes += sign * entry.objectBytes();
  }

  /** Evicted records become garbage, of which the cleaner leaves its usual share. */
  private long freedBytes() {
    long garbageBytes = table.records.garbageBytes() + recordBytes;
    long keptBytes = table.records.livingBytes() - recordBytes;
    return objectBytes + Math.max(0, garbageBytes - keptBytes / MemoryBudget.USUAL_GARBAGE_DIVISOR);
  }
}
