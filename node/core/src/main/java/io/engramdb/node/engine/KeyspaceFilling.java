package io.engramdb.node.engine;

import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.records.KeyIndex;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;

/**
 * Fills an empty database that nobody else sees yet. Keys get into its table a few at a time, so
 * that the processor waits for the memory of all of them together. One thread.
 */
public final class KeyspaceFilling {

  private final Keyspaces owner;
  private final Keyspace keyspace;
  private final KeyTable keys;
  private final Entry[] waiting = new Entry[KeyIndex.MAX_PRELOADED];
  private final int[] hashes = new int[KeyIndex.MAX_PRELOADED];
  private int count;
  private boolean isUnique = true;

  KeyspaceFilling(Keyspaces owner, Keyspace keyspace, KeyTable keys) {
    this.owner = owner;
    this.keyspace = keyspace;
    this.keys = keys;
  }

  /** Sizes the table for that many keys before the first is added, which saves resizing. */
  public void expect(long keyCount) {
    keys.reserve(owner.reservableKeys(keyCount));
  }

  /**
   * Adds a key.
   *
   * @param expireAtMs Unix milliseconds, or {@link Entry#NO_EXPIRY}
   */
  public void add(byte[] key, Value value, long expireAtMs) {
    add(ByteRange.of(key), value, expireAtMs);
  }

  /** As {@link #add(byte[], Value, long)}. */
  public void add(ByteRange key, Value value, long expireAtMs) {
    enqueue(keyspace.prepare(key.array(), key.offset(), key.length(), value), expireAtMs);
  }

  /** Adds a key with a copy of a string. */
  public void addString(ByteRange key, ByteRange string, long expireAtMs) {
    if (string.length() > Records.MAX_STRING_BYTES) {
      add(key, StringValue.owning(string.copy()), expireAtMs);
    } else {
      enqueue(prepareInline(key, string, false), expireAtMs);
    }
  }

  /** Adds a key with a collection in its inline form. */
  public void addInlineCollection(ByteRange key, ByteRange collection, long expireAtMs) {
    enqueue(prepareInline(key, collection, true), expireAtMs);
  }

  private Entry prepareInline(ByteRange key, ByteRange value, boolean isCollection) {
    int hash = ByteHash.of(key.array(), key.offset(), key.length());
    return keyspace.register(
        keys.createInline(hash, key.array(), key.offset(), key.length(), value, isCollection));
  }

  private void enqueue(Entry entry, long expireAtMs) {
    if (expireAtMs != Entry.NO_EXPIRY) {
      keyspace.expireAt(entry, expireAtMs);
    }
    waiting[count] = entry;
    hashes[count++] = entry.hash();
    if (keys.cold != null) {
      // Spilling moves entries, so none may wait outside the index.
      flush();
      keys.cold.filled(entry);
    } else if (count == waiting.length) {
      flush();
    }
  }

  private void flush() {
    keys.preload(hashes, count);
    for (int i = 0; i < count; i++) {
      ByteRange key = waiting[i].keyRange();
      isUnique &= keys.find(hashes[i], key.array(), key.offset(), key.length()) == null;
      keys.add(waiting[i], keys.cold != null || keyspace.mayGrow());
    }
    count = 0;
  }

  /**
   * Makes all of them keys of the database.
   *
   * @return false if one was added twice; then the database is worth nothing
   */
  public boolean end() {
    flush();
    return isUnique;
  }
}
