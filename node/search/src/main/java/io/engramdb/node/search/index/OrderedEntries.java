package io.engramdb.node.search.index;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * A sorted set of pairs of a code and an id: a B+ tree of two levels. A leaf's arrays follow its
 * size closely, so the memory does not depend on the order of insertions and removals.
 *
 * <p>Callers order entries with equal codes by a <em>tie-break</em>, which compares the entry that
 * has the given id with the wanted one.
 */
final class OrderedEntries implements Saveable {
  /** A tie-break that finds the first entry with a code. */
  static final IntUnaryOperator FIRST = _ -> 1;

  /** A tie-break that finds the position after the last entry with a code. */
  static final IntUnaryOperator AFTER_LAST = _ -> -1;

  private static final int MAX_ENTRIES = 512;
  private static final int CAPACITY_STEP = 32;

  /** Neighbouring leaves merge when they hold no more than this together. */
  private static final int MERGE_ENTRIES = MAX_ENTRIES / 2;

  private static final int OBJECT_BYTES = 32 + ReferenceWidth.widening(Leaf.class);

  // There is always a leaf, and only a sole leaf can be empty.
  private Leaf[] leaves = {new Leaf()};
  private long[] firstCodes = new long[1];
  private int leafCount = 1;
  private int size;
  private long leafBytes = leaves[0].heapBytes();

  private static final class Leaf {
    long[] codes = {};
    int[] ids = {};
    int size;

    long heapBytes() {
      return OBJECT_BYTES
          + HeapCost.ofTable((long) Long.BYTES * codes.length)
          + HeapCost.ofTable((long) Integer.BYTES * ids.length);
    }
  }

  /** A position between two entries. It is valid only until the set changes. */
  final class Cursor {
    private int leaf;
    private int offset;

    private Cursor(int leaf, int offset) {
      this.leaf = leaf;
      this.offset = offset;
      skipLeafEnd();
    }

    /** Whether an entry follows, which {@link #code} and {@link #id} then describe. */
    boolean hasEntry() {
      return offset < leaves[leaf].size;
    }

    long code() {
      return leaves[leaf].codes[offset];
    }

    int id() {
      return leaves[leaf].ids[offset];
    }

    void advance() {
      offset++;
      skipLeafEnd();
    }

    /** Moves before the previous entry; false if there is none. */
    boolean retreat() {
      if (offset == 0 && leaf > 0) {
        offset = leaves[--leaf].size;
      }
      if (offset == 0) {
        return false;
      }
      offset--;
      return true;
    }

    private void skipLeafEnd() {
      if (offset == leaves[leaf].size && leaf + 1 < leafCount) {
        leaf++;
        offset = 0;
      }
    }
  }

  /** The position before the first entry that is not less than the wanted one. */
  Cursor seek(long code, IntUnaryOperator tieBreak) {
    int low = 1;
    int high = leafCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long first = firstCodes[middle];
      if (first < code || (first == code && tieBreak.applyAsInt(leaves[middle].ids[0]) <= 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    int number = low - 1;
    Leaf leaf = leaves[number];
    low = 0;
    high = leaf.size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long found = leaf.codes[middle];
      if (found < code || (found == code && tieBreak.applyAsInt(leaf.ids[middle]) < 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return new Cursor(number, low);
  }

  Cursor start() {
    return new Cursor(0, 0);
  }

  Cursor end() {
    return new Cursor(leafCount - 1, leaves[leafCount - 1].size);
  }

  /** Inserts an entry at the position that {@link #seek} has found for it. */
  void insert(Cursor position, long code, int id) {
    int number = position.leaf;
    int offset = position.offset;
    if (leaves[number].size == MAX_ENTRIES) {
      split(number);
      if (offset > leaves[number].size) {
        offset -= leaves[number++].size;
      }
    }
    Leaf leaf = leaves[number];
    if (leaf.size == leaf.ids.length) {
      fit(leaf, leaf.size + 1);
    }
    move(leaf, offset, leaf, offset + 1, leaf.size - offset);
    leaf.codes[offset] = code;
    leaf.ids[offset] = id;
    leaf.size++;
    firstCodes[number] = leaf.codes[0];
    size++;
  }

  /** Removes the entry after a position. */
  void remove(Cursor position) {
    int number = position.leaf;
    Leaf leaf = leaves[number];
    leaf.size--;
    size--;
    move(leaf, position.offset + 1, leaf, position.offset, leaf.size - position.offset);
    firstCodes[number] = leaf.codes[0];
    if (leaf.size == 0 && leafCount > 1) {
      removeLeaf(number);
    } else if (number > 0 && leaves[number - 1].size + leaf.size <= MERGE_ENTRIES) {
      mergeWithNext(number - 1);
    } else if (number + 1 < leafCount && leaves[number + 1].size + leaf.size <= MERGE_ENTRIES) {
      mergeWithNext(number);
    } else if (leaf.size == 0 || leaf.ids.length - leaf.size >= CAPACITY_STEP * 3 / 2) {
      fit(leaf, leaf.size);
    }
  }

  /** Passes the ids of the entries whose codes are within two inclusive bounds. */
  void collect(long min, long max, IdCollector collector) {
    Cursor from = seek(min, FIRST);
    Cursor to = seek(max, AFTER_LAST);
    for (int number = from.leaf; number <= to.leaf && min <= max; number++) {
      Leaf leaf = leaves[number];
      collector.addAll(
          leaf.ids,
          number == from.leaf ? from.offset : 0,
          number == to.leaf ? to.offset : leaf.size);
    }
  }

  /** About the number of entries whose codes are within two inclusive bounds. */
  long estimate(long min, long max) {
    Cursor from = seek(min, FIRST);
    Cursor to = seek(max, AFTER_LAST);
    if (from.leaf >= to.leaf) {
      return min > max ? 0 : to.offset - from.offset;
    }
    long between = (long) (to.leaf - from.leaf - 1) * size / leafCount;
    return leaves[from.leaf].size - from.offset + between + to.offset;
  }

  int size() {
    return size;
  }

  long heapBytes() {
    return OBJECT_BYTES
        + leafBytes
        + HeapSize.ofReferences(leaves.length)
        + HeapCost.ofTable((long) Long.BYTES * leaves.length);
  }

  private void split(int number) {
    Leaf left = leaves[number];
    Leaf right = new Leaf();
    leafBytes += right.heapBytes();
    right.size = left.size / 2;
    left.size -= right.size;
    fit(right, right.size);
    move(left, left.size, right, 0, right.size);
    fit(left, left.size);
    if (leafCount == leaves.length) {
      resizeDirectory(leafCount + 1 + leafCount / 2);
    }
    int following = leafCount++ - number - 1;
    System.arraycopy(leaves, number + 1, leaves, number + 2, following);
    System.arraycopy(firstCodes, number + 1, firstCodes, number + 2, following);
    leaves[number + 1] = right;
    firstCodes[number + 1] = right.codes[0];
  }

  private void mergeWithNext(int number) {
    Leaf left = leaves[number];
    Leaf right = leaves[number + 1];
    fit(left, left.size + right.size);
    move(right, 0, left, left.size, right.size);
    left.size += right.size;
    removeLeaf(number + 1);
  }

  @SuppressWarnings("NullAway") // Cells after the last leaf are never read.
  private void removeLeaf(int number) {
    leafBytes -= leaves[number].heapBytes();
    int following = --leafCount - number;
    System.arraycopy(leaves, number + 1, leaves, number, following);
    System.arraycopy(firstCodes, number + 1, firstCodes, number, following);
    leaves[leafCount] = null;
    if (leafCount <= leaves.length / 4) {
      resizeDirectory(2 * leafCount);
    }
  }

  private void resizeDirectory(int length) {
    leaves = Arrays.copyOf(leaves, length);
    firstCodes = Arrays.copyOf(firstCodes, length);
  }

  private void fit(Leaf leaf, int entries) {
    int capacity = Math.ceilDiv(entries, CAPACITY_STEP) * CAPACITY_STEP;
    leafBytes -= leaf.heapBytes();
    leaf.codes = Arrays.copyOf(leaf.codes, capacity);
    leaf.ids = Arrays.copyOf(leaf.ids, capacity);
    leafBytes += leaf.heapBytes();
  }

  private static void move(Leaf source, int from, Leaf target, int to, int count) {
    System.arraycopy(source.codes, from, target.codes, to, count);
    System.arraycopy(source.ids, from, target.ids, to, count);
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    out.writeInt(leafCount);
    for (int number = 0; number < leafCount; number++) {
      Leaf leaf = leaves[number];
      out.writeInt(leaf.size);
      out.writeLongs(leaf.codes, leaf.size);
      out.writeInts(leaf.ids, leaf.size);
    }
  }

  @Override
  public void load(ImageReader in) throws IOException {
    leafCount = in.readInt();
    resizeDirectory(leafCount);
    leafBytes = 0;
    for (int number = 0; number < leafCount; number++) {
      Leaf leaf = new Leaf();
      leafBytes += leaf.heapBytes();
      leaf.size = in.readInt();
      fit(leaf, leaf.size);
      in.readLongs(leaf.codes, leaf.size);
      in.readInts(leaf.ids, leaf.size);
      leaves[number] = leaf;
      firstCodes[number] = leaf.size == 0 ? 0 : leaf.codes[0];
      size += leaf.size;
    }
  }
}
