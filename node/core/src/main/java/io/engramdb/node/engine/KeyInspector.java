package io.engramdb.node.engine;

import io.engramdb.node.engine.dict.ByteHash;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a database as it is stored, for features that derive data from keys. It shows expired and
 * hidden keys, changes nothing, and notifies no observer. Visitors must not change the database.
 * Shard thread only.
 */
@NullMarked
public final class KeyInspector {
  private final Keyspace database;

  public KeyInspector(Keyspace database) {
    this.database = database;
  }

  public @Nullable Entry find(byte[] key) {
    return database.table().find(ByteHash.of(key, 0, key.length), key, 0, key.length);
  }

  /**
   * One step of a walk, with the guarantees of SCAN.
   *
   * @param cursor 0 at first
   * @return the next cursor, 0 at the end
   */
  public long scan(long cursor, Consumer<Entry> visitor) {
    return database.table().scan(cursor, visitor);
  }

  /** As {@link #scan(long, Consumer)}, for up to that many buckets, which it prefetches. */
  public long scan(long cursor, int buckets, Consumer<Entry> visitor) {
    database.table().preloadScan(cursor, buckets);
    long next = cursor;
    int left = buckets;
    do {
      next = scan(next, visitor);
    } while (next != 0 && --left > 0);
    return next;
  }

  /** The share of a walk that precedes a cursor, which counts with its bits reversed. */
  public static double progress(long cursor) {
    return (Long.reverse(cursor) >>> 1) / (double) Long.MAX_VALUE;
  }

  /** When the key expires, in Unix milliseconds; {@link Long#MAX_VALUE} if it does not. */
  public long keyDueMs(Entry entry) {
    return entry.expires() ? database.expireAtMs(entry) : Long.MAX_VALUE;
  }

  /** Whether the key, or every field of its hash, has expired at that time. */
  public boolean isExpired(Entry entry, long timeMs) {
    return keyDueMs(entry) <= timeMs || (entry.fieldsExpire() && entry.allFieldsAreDue(timeMs));
  }

  /** When the next field of its hash expires; {@link Long#MAX_VALUE} if none does. */
  public long fieldDueMs(Entry entry) {
    return entry.fieldsExpire()
        ? database.table().fieldExpiries.timeMs(entry.address())
        : Long.MAX_VALUE;
  }

  /**
   * Visits the keys that are due at that time and then the hashes with a field that is, until the
   * visitor returns false.
   */
  public void forEachDue(long timeMs, Predicate<Entry> visitor) {
    KeyTable table = database.table();
    boolean[] more = {true};
    LongPredicate atAddress =
        address -> {
          more[0] = visitor.test(new Entry(table, table.records.hash(address), address));
          return more[0];
        };
    table.expiries.forEachDue(timeMs, atAddress);
    if (more[0]) {
      table.fieldExpiries.forEachDue(timeMs, atAddress);
    }
  }
}
