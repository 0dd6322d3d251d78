package io.engramdb.node.engine.records;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.dict.Dictionary;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Records} of a database by their keys: a hash table that grows and shrinks a
 * bucket at a time and can be scanned with a cursor while it changes.
 *
 * <p>While it resizes there are two tables. A key is in the new one if its bucket of the old one
 * has been moved, so that a look-up reads one of them only. To move a bucket no record is read: its
 * number and what the slots have of the hashes are the hashes.
 *
 * <p>The cursor counts with its bits reversed, so that a bucket visited before a resize is not
 * needed again after it: whatever is in the index during a whole scan is visited at least once.
 * Algorithm: Pieter Noordhuis, in Redis {@code dict.c}. All operations O(1) expected. Shard thread
 * only.
 */
public final class KeyIndex {

  /** Sees keys by their addresses; must not change anything. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * One key.
     *
     * @param hash of the key
     */
    void visit(int hash, long address);
  }

  private static final int MAX_BUCKETS = 1 << 27;

  /** Tables with fewer buckets than that need the records to know their hashes. */
  private static final int HASHED_BUCKETS = 1 << Buckets.TAG_SHIFT;

  /** Empty buckets that one step of a resize may pass over. */
  private static final int EMPTY_VISITS_PER_STEP = 10;

  /** How many times more keys than slots there may be before it grows in any case. */
  private static final int CROWDED_LOAD = 2;

  /** A table less full than one part in this many shrinks. */
  private static final int SHRINK_DIVISOR = 8;

  /** Keys that can be read ahead at once. */
  public static final int MAX_PRELOADED = 16;

  private final Records records;
  private Buckets table = new Buckets(1);

  /** The table that is being filled while resizing, otherwise null. */
  private @Nullable Buckets target;

  /** The bucket of {@link #table} that is moved next; all before it are empty. */
  private int moved;

  private int size;
  private int resizeHolds;

  /** Addresses of what is read ahead. */
  private final long[] likely = new long[MAX_PRELOADED];

  /** Keeps the compiler from leaving out reads whose results nobody uses. */
  private long preloaded;

  public KeyIndex(Records records) {
    this.records = records;
  }

  public int size() {
    return size;
  }

  /** Buckets of all tables. */
  public long bucketCount() {
    return table.count + (target == null ? 0L : target.count);
  }

  /** Heap bytes. */
  public long sizeBytes() {
    return table.sizeBytes() + (target == null ? 0 : target.sizeBytes());
  }

  private static long slotsOf(Buckets buckets) {
    return (long) buckets.count * Buckets.SLOTS;
  }

  private Buckets homeOf(int hash) {
    Buckets filling = target;
    return filling != null && (hash & table.count - 1) < moved ? filling : table;
  }

  /** The address of a key, or {@link Records#NONE}. */
  public long find(int hash, byte[] key, int offset, int length) {
    if (target != null) {
      step();
    }
    return homeOf(hash).find(records, hash, key, offset, length);
  }

  /** Whether another key would make the table grow, and may be kept from it. */
  public boolean isFull() {
    return target == null && size >= slotsOf(table) && size < CROWDED_LOAD * slotsOf(table);
  }

  /**
   * Adds a key that must not be present (the caller has looked).
   *
   * @param mayGrow if false, a table that {@link #isFull} is left as it is
   */
  public void add(int hash, long address, boolean mayGrow) {
    if (target != null) {
      step();
    } else if (size >= slotsOf(table)
        && (mayGrow || !isFull())
        && table.count < MAX_BUCKETS
        && resizeHolds == 0) {
      resize(table.count * 2);
    }
    Buckets home = homeOf(hash);
    home.add(hash & home.count - 1, Buckets.slot(hash, address));
    size++;
  }

  /** Removes a present key. */
  public void remove(int hash, long address) {
    if (target != null) {
      step();
    }
    Buckets home = homeOf(hash);
    boolean removed = home.remove(hash & home.count - 1, Buckets.slot(hash, address));
    Invariant.check(removed, "removed a key that is not there");
    size--;
    shrinkIfSparse();
  }

  /** A present key is somewhere else from now on. */
  public void move(int hash, long from, long to) {
    Buckets home = homeOf(hash);
    boolean found =
        home.replace(hash & home.count - 1, Buckets.slot(hash, from), Buckets.slot(hash, to));
    Invariant.check(found, "moved a key that is not there");
  }

  // --- resizing

  private void shrinkIfSparse() {
    if (target == null
        && resizeHolds == 0
        && table.count > 1
        && size < slotsOf(table) / SHRINK_DIVISOR) {
      int wanted = 1;
      while ((long) wanted * Buckets.SLOTS < 2L * size) {
        wanted *= 2;
      }
      resize(wanted);
    }
  }

  /** Gives an empty index the size that it would grow to for that many keys. */
  public void reserve(long keys) {
    if (size == 0 && target == null) {
      int buckets = table.count;
      while ((long) buckets * Buckets.SLOTS < keys && buckets < MAX_BUCKETS) {
        buckets *= 2;
      }
      table = new Buckets(buckets);
    }
  }

  private void resize(int buckets) {
    target = new Buckets(buckets);
    moved = 0;
  }

  /**
   * Goes on with a running resize; for idle turns.
   *
   * @return true if there is more to do
   */
  public boolean rehash(int buckets) {
    for (int i = 0; i < buckets && target != null; i++) {
      step();
    }
    return target != null;
  }

  private void step() {
    Buckets filling = target;
    if (filling == null || resizeHolds > 0) {
      return;
    }
    for (int visits = EMPTY_VISITS_PER_STEP; visits > 0 && moved < table.count; visits--) {
      int bucket = moved++;
      int count = 0;
      for (long slot = table.slotAt(bucket, 0); slot != 0; slot = table.slotAt(bucket, ++count)) {
        filling.add(hashOf(table, bucket, slot) & filling.count - 1, slot);
      }
      table.clear(bucket);
      if (count > 0) {
        break;
      }
    }
    if (moved == table.count) {
      table = filling;
      target = null;
      // Much may have been removed meanwhile, and perhaps nothing more ever will be.
      shrinkIfSparse();
    }
  }

  private int hashOf(Buckets of, int bucket, long slot) {
    return of.count < HASHED_BUCKETS
        ? records.hash(Buckets.addressOf(slot))
        : (int) (slot >>> Records.ADDRESS_BITS) << Buckets.TAG_SHIFT | bucket & HASHED_BUCKETS - 1;
  }

  // --- reading ahead

  /**
   * Reads the records that most likely have these hashes. The reads of one key depend on nothing of
   * another one, so the processor waits for all of them together. In rounds that are short enough
   * for it to see the next keys meanwhile, and without branches on what is still on its way from
   * memory, since it guesses wrong too often to read ahead.
   *
   * @param count {@link #MAX_PRELOADED} at most
   */
  public void preload(int[] hashes, int count) {
    long read = 0;
    for (int i = 0; i < count; i++) {
      read += homeOf(hashes[i]).preload(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      likely[i] = homeOf(hashes[i]).likely(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      read += records.preload(likely[i]);
    }
    for (int i = 0; i < count; i++) {
      read += records.preloadObject(likely[i]);
    }
    preloaded = read;
  }

  /**
   * Reads what the next calls of {@link #scan} will visit, as {@link #preload} does.
   *
   * @param cursor the one that the first of them will get
   * @param buckets how many calls
   */
  public void preloadScan(long cursor, int buckets) {
    long mask = table.count - 1L;
    long read = 0;
    long at = cursor;
    for (int i = 0; i < buckets; i++, at = Dictionary.nextCursor(at, mask)) {
      int bucket = (int) (at & mask);
      long[] page = table.page(bucket);
      read += page == null ? 0 : page[table.firstSlot(bucket)];
    }
    at = cursor;
    for (int i = 0; i < buckets; i++, at = Dictionary.nextCursor(at, mask)) {
      int bucket = (int) (at & mask);
      long[] page = table.page(bucket);
      int first = table.firstSlot(bucket);
      for (int slot = first; page != null && slot < first + Buckets.SLOTS; slot++) {
        read += page[slot] == 0 ? 0 : records.preload(Buckets.addressOf(page[slot]));
      }
    }
    preloaded = read;
  }

  // --- all keys

  /**
   * Visits the keys of one bucket (of one or both tables).
   *
   * @param cursor 0 at first, then what the previous call returned
   * @return the next cursor, 0 when everything was visited
   */
  public long scan(long cursor, Visitor visitor) {
    if (size == 0) {
      return 0;
    }
    resizeHolds++;
    try {
      Buckets filling = target;
      if (filling == null) {
        visit(table, cursor, visitor);
        return Dictionary.nextCursor(cursor, table.count - 1L);
      }
      Buckets small = table.count <= filling.count ? table : filling;
      Buckets large = table.count <= filling.count ? filling : table;
      long smallMask = small.count - 1L;
      long largeMask = large.count - 1L;
      long at = cursor;
      visit(small, at, visitor);
      do {
        visit(large, at, visitor);
        at = Dictionary.nextCursor(at, largeMask);
      } while ((at & (smallMask ^ largeMask)) != 0);
      return at;
    } finally {
      resizeHolds--;
    }
  }

  private void visit(Buckets of, long cursor, Visitor visitor) {
    int bucket = (int) (cursor & of.count - 1);
    int place = 0;
    for (long slot = of.slotAt(bucket, 0); slot != 0; slot = of.slotAt(bucket, ++place)) {
      visitor.visit(hashOf(of, bucket, slot), Buckets.addressOf(slot));
    }
  }

  /**
   * The address of a key chosen at random, {@link Records#NONE} if there is none; every key has a
   * fair, though not equal, chance.
   */
  public long random(RandomGenerator random) {
    if (size == 0) {
      return Records.NONE;
    }
    while (true) {
      if (target != null) {
        step();
      }
      Buckets filling = target;
      long chosen = random.nextLong(bucketCount());
      boolean isOld = filling == null || chosen < table.count;
      Buckets from = isOld ? table : filling;
      int bucket = (int) (isOld ? chosen : chosen - table.count);
      int keys = from.size(bucket);
      if (keys > 0) {
        return Buckets.addressOf(from.slotAt(bucket, random.nextInt(keys)));
      }
    }
  }

  /** Checks that every key is in its bucket and counted; walks everything. */
  public void validate() {
    long found = validate(table);
    Buckets filling = target;
    if (filling != null) {
      for (int bucket = 0; bucket < moved; bucket++) {
        Invariant.check(table.size(bucket) == 0, "bucket %d was moved and is not empty", bucket);
      }
      found += validate(filling);
    }
    Invariant.check(found == size, "found %d keys, counted %d", found, size);
  }

  private long validate(Buckets of) {
    long[] found = {0};
    for (int i = 0; i < of.count; i++) {
      int bucket = i;
      visit(
          of,
          bucket,
          (hash, address) -> {
            Invariant.check(!records.isGone(address), "a key that is gone is still found");
            Invariant.check(records.hash(address) == hash, "a key has a wrong hash");
            Invariant.check((hash & of.count - 1) == bucket, "a key is in the wrong bucket");
            Invariant.check(homeOf(hash) == of, "a key is in the wrong table");
            found[0]++;
          });
    }
    return found[0];
  }
}
