package io.engramdb.node.engine;

import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.Value;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Removes and adds keys for an undo, whatever their expiry times. */
@NullMarked
record KeyRestorer(Keyspaces keyspaces) {
  boolean contains(DatabaseKey key) {
    return find(key) != null;
  }

  void remove(DatabaseKey key) {
    Entry entry = find(key);
    if (entry != null) {
      keyspaces.database(key.database()).remove(entry);
    }
  }

  /** Adds a key that is absent. */
  void add(DatabaseKey key, Value value, long expireAtMs, int access) {
    if (value instanceof HashValue hash && hash.indexPlace() >= 0) {
      // After a spill or a flush, the object still names its former place.
      hash.setIndexPlace(-1);
    }
    Keyspace database = keyspaces.database(key.database());
    Entry entry = database.add(key.name().array(), 0, key.name().length(), value);
    if (expireAtMs != Entry.NO_EXPIRY) {
      database.expireAt(entry, expireAtMs);
    }
    entry.setAccess(access);
  }

  private @Nullable Entry find(DatabaseKey key) {
    return keyspaces.database(key.database()).entryOf(key.name().array(), false);
  }
}
