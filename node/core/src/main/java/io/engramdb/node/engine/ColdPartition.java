package io.engramdb.node.engine;

import java.util.HashMap;
import java.util.Map;

/** The records of one key table. Postpones deletions while a snapshot needs them. Thread-safe. */
final class ColdPartition {

  final ColdStore store;
  final long number;

  /** The references to each record beyond the first, which is usually its key's. */
  private final Map<ColdStore.Key, Integer> extraReferences = new HashMap<>();

  /** The table, walks over it, and pins. */
  private int users = 1;

  private long lastId;

  ColdPartition(ColdStore store) {
    this.store = store;
    number = store.newPartition();
  }

  /** The first of that many unused keys. */
  synchronized ColdStore.Key nextKeys(int count) {
    ColdStore.Key first = new ColdStore.Key(number, lastId + 1);
    lastId += count;
    return first;
  }

  synchronized void retain() {
    users++;
  }

  /** The last release drops all records. */
  synchronized void release() {
    if (--users == 0 && lastId > 0) {
      store.dropPartition(number);
    }
  }

  synchronized void retainRecord(ColdStore.Key key) {
    extraReferences.merge(key, 1, Integer::sum);
  }

  /** The last release deletes the record. */
  synchronized void releaseRecord(ColdRecord record) {
    ColdStore.Key key = record.key();
    Integer extra = extraReferences.remove(key);
    if (extra == null) {
      ColdSegments.of(record).forEach(each -> store.delete(each.key(), each.recordBytes()));
    } else if (extra > 1) {
      extraReferences.put(key, extra - 1);
    }
  }
}
