package io.engramdb.node.engine.value;

import java.util.Arrays;

/**
 * An inner node of a {@link RankIndex}. Its arrays double and halve with its number of children.
 */
final class RankBranch {
  static final int MAX_CHILDREN = 64;

  private static final int MIN_CAPACITY = 2;
  private static final long OWN_BYTES = ObjectSize.of(4, Integer.BYTES);

  int count;

  /** All branches, or all {@link RankLeaf}s. */
  Object[] children = new Object[MIN_CAPACITY];

  /** The number of members below each child. */
  int[] sizes = new int[MIN_CAPACITY];

  /** The first member below each child. */
  int[] firstIds = new int[MIN_CAPACITY];

  /** Its score, so that a descent reads members only to break ties. */
  double[] firstScores = new double[MIN_CAPACITY];

  /** The number of members below the children before this one. */
  int sizeBefore(int child) {
    int sum = 0;
    for (int i = 0; i < child; i++) {
      sum += sizes[i];
    }
    return sum;
  }

  /** Inserts a child, whose size and first member the caller sets. */
  void insert(int at, Object child) {
    reserve(count + 1);
    copy(at, this, at + 1, count - at);
    children[at] = child;
    count++;
  }

  void remove(int at) {
    copy(at + 1, this, at, count - at - 1);
    truncate(count - 1);
  }

  /** Moves the children from this one on to the end of another branch. */
  void moveTo(RankBranch target, int from) {
    target.reserve(target.count + count - from);
    copy(from, target, target.count, count - from);
    target.count += count - from;
    truncate(from);
  }

  private void copy(int from, RankBranch target, int to, int length) {
    System.arraycopy(children, from, target.children, to, length);
    System.arraycopy(sizes, from, target.sizes, to, length);
    System.arraycopy(firstIds, from, target.firstIds, to, length);
    System.arraycopy(firstScores, from, target.firstScores, to, length);
  }

  private void reserve(int wanted) {
    if (wanted > children.length) {
      resize(Integer.highestOneBit(2 * wanted - 1));
    }
  }

  private void truncate(int kept) {
    Arrays.fill(children, kept, count, null);
    count = kept;
    if (children.length > MIN_CAPACITY && count <= children.length / 4) {
      resize(children.length / 2);
    }
  }

  private void resize(int capacity) {
    children = Arrays.copyOf(children, capacity);
    sizes = Arrays.copyOf(sizes, capacity);
    firstIds = Arrays.copyOf(firstIds, capacity);
    firstScores = Arrays.copyOf(firstScores, capacity);
  }

  /** Copies the whole subtree. */
  RankBranch deepCopy() {
    RankBranch copy = new RankBranch();
    copy.resize(children.length);
    copy(0, copy, 0, count);
    copy.count = count;
    for (int i = 0; i < count; i++) {
      copy.children[i] =
          children[i] instanceof RankBranch branch
              ? branch.deepCopy()
              : ((int[]) children[i]).clone();
    }
    return copy;
  }

  /** Without the children. */
  long sizeBytes() {
    int capacity = children.length;
    return OWN_BYTES
        + HeapSize.ofReferences(capacity)
        + 2 * HeapSize.ofArray(Integer.BYTES * capacity)
        + HeapSize.ofLongs(capacity);
  }
}
