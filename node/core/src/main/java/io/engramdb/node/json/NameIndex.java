package io.engramdb.node.json;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.List;
import java.util.Objects;

/**
 * Maps the names of a large object to slots, in about five bytes per member. An entry is one int:
 * the high bits of the name's hash, and the slot. The caller compares the name in that slot.
 *
 * <p>Buckets are grouped into pages. An edit copies the list of pages, one page and one bucket, and
 * leaves the old index valid.
 */
final class NameIndex {
  private static final int OBJECT_BYTES = 32 + ReferenceWidth.widening(NameIndex.class);

  /** A bucket has 2^6 entries when all slots are in use. */
  private static final int BUCKET_BITS = 6;

  private static final int[] EMPTY = {};

  private final int slotBits;
  private final int pageBits;
  private final int[][][] pages;
  private long heapBytes;

  private NameIndex(int slotBits, int pageBits, int[][][] pages, long heapBytes) {
    this.slotBits = slotBits;
    this.pageBits = pageBits;
    this.pages = pages;
    this.heapBytes = heapBytes;
  }

  /** Indexes the members, with room for at least a quarter more. */
  static NameIndex of(Rope members, Budget budget) {
    int wanted = members.slots + members.slots / 4;
    int slotBits = Math.max(BUCKET_BITS, Integer.SIZE - Integer.numberOfLeadingZeros(wanted));
    int buckets = 1 << (slotBits - BUCKET_BITS);
    int pageBits = (slotBits - BUCKET_BITS + 1) / 2;
    long temporaryBytes = (long) Long.BYTES * members.slots + (long) Integer.BYTES * buckets;
    long tableBytes =
        OBJECT_BYTES
            + HeapSize.ofReferences(buckets >> pageBits)
            + (buckets >> pageBits) * HeapSize.ofReferences(1 << pageBits);
    budget.reserve(temporaryBytes + tableBytes);
    int[][][] pages = new int[buckets >> pageBits][1 << pageBits][];
    NameIndex index = new NameIndex(slotBits, pageBits, pages, tableBytes);
    index.fill(members, buckets, budget);
    budget.release(temporaryBytes);
    return index;
  }

  private void fill(Rope members, int buckets, Budget budget) {
    long[] found = new long[members.slots];
    int[] counts = new int[buckets];
    int size = 0;
    for (Children children = new Children(members, true, budget); children.next(); ) {
      int hash = children.name().hash();
      found[size++] = ((long) hash << Integer.SIZE) | children.slot();
      counts[bucketOf(hash)]++;
    }
    for (int bucket = 0; bucket < buckets; bucket++) {
      store(bucket, newBucket(counts[bucket], budget));
    }
    for (int i = 0; i < size; i++) {
      int hash = (int) (found[i] >> Integer.SIZE);
      entries(hash)[--counts[bucketOf(hash)]] = entry(hash, (int) found[i]);
    }
  }

  /** The entries that may belong to a hash; see {@link #slotOf}. */
  int[] entries(int hash) {
    int bucket = bucketOf(hash);
    return pages[bucket >> pageBits][bucket & ((1 << pageBits) - 1)];
  }

  /** The slot of an entry, or -1 if the entry belongs to another hash. */
  int slotOf(int entry, int hash) {
    return (entry ^ hash) >>> slotBits == 0 ? entry & ((1 << slotBits) - 1) : -1;
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Returns the index of the rope that the splices have made from one with that many slots. */
  NameIndex edit(List<Splice> splices, int oldSlots, Rope edited, Budget budget) {
    if (edited.slots > 1 << slotBits) {
      return of(edited, budget);
    }
    NameIndex copy = this;
    for (int i = 0; i < splices.size(); i++) {
      Splice splice = splices.get(i);
      JsonText name = splice.removedName();
      if (name != null) {
        copy = own(copy, name.hash(), budget);
        copy.remove(name.hash(), splice.slot(), budget);
      } else if (splice.slot() == Splice.END) {
        int slot = oldSlots;
        for (Item item : splice.items()) {
          int hash = Objects.requireNonNull(item.name()).hash();
          copy = own(copy, hash, budget);
          copy.add(hash, slot++, budget);
        }
      }
    }
    return copy;
  }

  /** Returns a copy that does not share the page of a hash with this index. */
  @SuppressWarnings("ReferenceEquality")
  private NameIndex own(NameIndex copy, int hash, Budget budget) {
    NameIndex owned =
        copy.pages == pages ? new NameIndex(slotBits, pageBits, pages.clone(), heapBytes) : copy;
    int page = bucketOf(hash) >> pageBits;
    if (owned.pages[page] == pages[page]) {
      budget.reserve(HeapSize.ofReferences(pages[page].length));
      owned.pages[page] = pages[page].clone();
    }
    return owned;
  }

  private void add(int hash, int slot, Budget budget) {
    int[] old = entries(hash);
    int[] longer = replaceBucket(hash, old.length + 1, budget);
    System.arraycopy(old, 0, longer, 0, old.length);
    longer[old.length] = entry(hash, slot);
  }

  private void remove(int hash, int slot, Budget budget) {
    int[] old = entries(hash);
    int[] shorter = replaceBucket(hash, old.length - 1, budget);
    int count = 0;
    for (int entry : old) {
      if (entry != entry(hash, slot)) {
        shorter[count++] = entry;
      }
    }
  }

  private int[] replaceBucket(int hash, int length, Budget budget) {
    heapBytes -= bucketBytes(entries(hash).length);
    int[] entries = newBucket(length, budget);
    store(bucketOf(hash), entries);
    return entries;
  }

  private int[] newBucket(int length, Budget budget) {
    budget.reserve(bucketBytes(length));
    heapBytes += bucketBytes(length);
    return length == 0 ? EMPTY : new int[length];
  }

  private void store(int bucket, int[] entries) {
    pages[bucket >> pageBits][bucket & ((1 << pageBits) - 1)] = entries;
  }

  private int bucketOf(int hash) {
    return hash & ((1 << (slotBits - BUCKET_BITS)) - 1);
  }

  private int entry(int hash, int slot) {
    return (hash & (-1 << slotBits)) | slot;
  }

  private static long bucketBytes(int length) {
    return length == 0 ? 0 : HeapSize.ofArray(Integer.BYTES * length);
  }
}
