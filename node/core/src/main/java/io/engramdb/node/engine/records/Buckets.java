package io.engramdb.node.engine.records;

import io.engramdb.node.base.HeapCost;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One table of {@link KeyIndex}: buckets of 64 bytes, so that a look-up reads one line of the cache
 * before it reads the key.
 *
 * <p>A bucket has seven slots and the number of a further bucket, 0 for none. A slot is an address
 * with the upper 24 bits of the key's hash above it, or 0. Slots in use come first; only the last
 * bucket of a chain has free ones. The memory comes in pages, when it is needed: neither a large
 * table nor its end makes anybody wait. Shard thread only.
 */
final class Buckets {

  /** Keys of a bucket. */
  static final int SLOTS = 7;

  /** Shift of the part of a hash that a slot has. */
  static final int TAG_SHIFT = 8;

  private static final int BUCKET_LONGS = SLOTS + 1;

  /** With the header of the array, exactly a region of the collector; see {@link Records}. */
  private static final int PAGE_BUCKETS = HeapCost.PAGE_BYTES / (BUCKET_LONGS * Long.BYTES) - 8;

  /** The first bucket begins where a line of the cache does if the array is one region. */
  private static final int PAGE_START = 6;

  private static final int FURTHER_BITS = 7;
  private static final int FURTHER_MASK = (1 << FURTHER_BITS) - 1;

  private static final long ADDRESS_MASK = (1L << Records.ADDRESS_BITS) - 1;

  /** A power of two. */
  final int count;

  private final int mask;
  private final long @Nullable [][] pages;

  /** Further buckets by number. */
  private long[][] further = {};

  /** Numbers of further buckets given out so far; 0 is none. */
  private int furtherUsed = 1;

  /** The first of the free ones, each of which has the number of the next; 0 for none. */
  private int furtherFree;

  private long sizeBytes;

  Buckets(int count) {
    this.count = count;
    this.mask = count - 1;
    this.pages = new long[(count + PAGE_BUCKETS - 1) / PAGE_BUCKETS][];
    this.sizeBytes = 16 + 4L * pages.length;
  }

  static long slot(int hash, long address) {
    return (long) (hash >>> TAG_SHIFT) << Records.ADDRESS_BITS | address;
  }

  static long addressOf(long slot) {
    return slot & ADDRESS_MASK;
  }

  /** Heap bytes. */
  long sizeBytes() {
    return sizeBytes;
  }

  private static int start(int bucket) {
    return PAGE_START + bucket % PAGE_BUCKETS * BUCKET_LONGS;
  }

  private static int furtherStart(int number) {
    return (number & FURTHER_MASK) * BUCKET_LONGS;
  }

  /** The address of a key, or {@link Records#NONE}. */
  long find(Records records, int hash, byte[] key, int offset, int length) {
    int bucket = hash & mask;
    long[] slots = pages[bucket / PAGE_BUCKETS];
    if (slots == null) {
      return Records.NONE;
    }
    int at = start(bucket);
    long likely = likely(slots, at, hash);
    if (likely != 0 && records.hasKey(likely, key, offset, length)) {
      return likely;
    }
    // A free slot looks like one of a hash that begins with zeros.
    boolean isAbsent = likely == 0 && hash >>> TAG_SHIFT != 0 && slots[at + SLOTS] == 0;
    return isAbsent ? Records.NONE : findAmongAll(records, bucket, hash, key, offset, length);
  }

  private long findAmongAll(
      Records records, int bucket, int hash, byte[] key, int offset, int length) {
    long tag = hash >>> TAG_SHIFT;
    int place = 0;
    for (long slot = slotAt(bucket, 0); slot != 0; slot = slotAt(bucket, ++place)) {
      if (slot >>> Records.ADDRESS_BITS == tag
          && records.hasKey(addressOf(slot), key, offset, length)) {
        return addressOf(slot);
      }
    }
    return Records.NONE;
  }

  /**
   * An address from the first slots of a bucket that have that part of a hash, 0 if none has it;
   * without branches, which would be guessed wrong half of the time.
   */
  private static long likely(long[] slots, int at, int hash) {
    long tag = hash >>> TAG_SHIFT;
    long found = choose(slots[at], tag, 0);
    found = choose(slots[at + 1], tag, found);
    found = choose(slots[at + 2], tag, found);
    found = choose(slots[at + 3], tag, found);
    found = choose(slots[at + 4], tag, found);
    found = choose(slots[at + 5], tag, found);
    found = choose(slots[at + 6], tag, found);
    return addressOf(found);
  }

  private static long choose(long slot, long tag, long otherwise) {
    long difference = slot >>> Records.ADDRESS_BITS ^ tag;
    long isOther = -difference >> Long.SIZE - 1;
    return otherwise & isOther | slot & ~isOther;
  }

  /** Where a key with that hash most likely is, 0 if probably nowhere. */
  long likely(int hash) {
    int bucket = hash & mask;
    long[] slots = pages[bucket / PAGE_BUCKETS];
    return slots == null ? 0 : likely(slots, start(bucket), hash);
  }

  /** Reads the bucket of a hash; the result means nothing. */
  long preload(int hash) {
    int bucket = hash & mask;
    long[] slots = pages[bucket / PAGE_BUCKETS];
    return slots == null ? 0 : slots[start(bucket)];
  }

  /** The first slots of a bucket, at {@link #firstSlot}; null if its page does not exist. */
  long @Nullable [] page(int bucket) {
    return pages[bucket / PAGE_BUCKETS];
  }

  int firstSlot(int bucket) {
    return start(bucket);
  }

  void add(int bucket, long slot) {
    int page = bucket / PAGE_BUCKETS;
    long[] slots = pages[page];
    if (slots == null) {
      int buckets = Math.min(PAGE_BUCKETS, count - page * PAGE_BUCKETS);
      slots = new long[PAGE_START + buckets * BUCKET_LONGS];
      pages[page] = slots;
      sizeBytes += 16 + 8L * slots.length;
    }
    int at = start(bucket);
    while (true) {
      for (int i = at; i < at + SLOTS; i++) {
        if (slots[i] == 0) {
          slots[i] = slot;
          return;
        }
      }
      if (slots[at + SLOTS] == 0) {
        slots[at + SLOTS] = newFurther();
      }
      int next = (int) slots[at + SLOTS];
      slots = further[next >>> FURTHER_BITS];
      at = furtherStart(next);
    }
  }

  private int newFurther() {
    int number = furtherFree;
    if (number != 0) {
      int at = furtherStart(number) + SLOTS;
      long[] slots = further[number >>> FURTHER_BITS];
      furtherFree = (int) slots[at];
      slots[at] = 0;
      return number;
    }
    number = furtherUsed++;
    int page = number >>> FURTHER_BITS;
    if (page == further.length) {
      further = Arrays.copyOf(further, page + 1 + page / 2);
    }
    if (further[page] == null) {
      further[page] = new long[BUCKET_LONGS << FURTHER_BITS];
      sizeBytes += 16 + 8L * further[page].length;
    }
    return number;
  }

  private void freeFurther(int number) {
    further[number >>> FURTHER_BITS][furtherStart(number) + SLOTS] = furtherFree;
    furtherFree = number;
  }

  /** Takes a slot out of its bucket; the last one of the chain fills the gap. */
  boolean remove(int bucket, long slot) {
    long[] slots = pages[bucket / PAGE_BUCKETS];
    if (slots == null) {
      return false;
    }
    int at = start(bucket);
    long[] gapIn = null;
    int gap = 0;
    long[] previous = slots;
    int previousLink = -1;
    while (true) {
      for (int i = at; i < at + SLOTS; i++) {
        if (slots[i] == slot) {
          gapIn = slots;
          gap = i;
        }
      }
      int next = (int) slots[at + SLOTS];
      if (next == 0) {
        break;
      }
      previous = slots;
      previousLink = at + SLOTS;
      slots = further[next >>> FURTHER_BITS];
      at = furtherStart(next);
    }
    if (gapIn == null) {
      return false;
    }
    int last = at + SLOTS - 1;
    while (slots[last] == 0) {
      last--;
    }
    gapIn[gap] = slots[last];
    slots[last] = 0;
    if (last == at && previousLink >= 0) {
      int emptied = (int) previous[previousLink];
      previous[previousLink] = 0;
      freeFurther(emptied);
    }
    return true;
  }

  /** Puts one slot in the place of another one. */
  boolean replace(int bucket, long from, long to) {
    long[] slots = pages[bucket / PAGE_BUCKETS];
    int at = start(bucket);
    while (slots != null) {
      for (int i = at; i < at + SLOTS; i++) {
        if (slots[i] == from) {
          slots[i] = to;
          return true;
        }
      }
      int next = (int) slots[at + SLOTS];
      slots = next == 0 ? null : further[next >>> FURTHER_BITS];
      at = furtherStart(next);
    }
    return false;
  }

  /** How many keys a bucket has. */
  int size(int bucket) {
    int size = 0;
    while (slotAt(bucket, size) != 0) {
      size++;
    }
    return size;
  }

  /** The slot at that place of a bucket with all its further ones, 0 behind the last. */
  long slotAt(int bucket, int place) {
    long[] slots = pages[bucket / PAGE_BUCKETS];
    int at = start(bucket);
    for (int left = place; slots != null; left -= SLOTS) {
      if (left < SLOTS) {
        return slots[at + left];
      }
      int next = (int) slots[at + SLOTS];
      slots = next == 0 ? null : further[next >>> FURTHER_BITS];
      at = furtherStart(next);
    }
    return 0;
  }

  /** Empties a bucket; its page goes with the last one. */
  void clear(int bucket) {
    int page = bucket / PAGE_BUCKETS;
    long[] slots = pages[page];
    if (slots == null) {
      return;
    }
    int at = start(bucket);
    int next = (int) slots[at + SLOTS];
    Arrays.fill(slots, at, at + BUCKET_LONGS, 0);
    while (next != 0) {
      long[] chained = further[next >>> FURTHER_BITS];
      int from = furtherStart(next);
      int following = (int) chained[from + SLOTS];
      Arrays.fill(chained, from, from + BUCKET_LONGS, 0);
      freeFurther(next);
      next = following;
    }
    if (bucket == count - 1 || (bucket + 1) % PAGE_BUCKETS == 0) {
      sizeBytes -= 16 + 8L * slots.length;
      pages[page] = null;
    }
  }
}
