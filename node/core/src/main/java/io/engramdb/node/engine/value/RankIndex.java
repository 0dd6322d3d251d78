package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The ids of a sorted set's members, by score and then by name: a B+ tree whose branches count the
 * members below each child. All operations take O(log n). Scores change only through {@link
 * #setScore}. Shard thread only.
 */
final class RankIndex {
  private static final long OWN_BYTES = ObjectSize.of(2, Long.BYTES + Integer.BYTES);

  /** The members of a range whose cache misses overlap. */
  private static final int PRELOADED_MEMBERS = 16;

  private final ElementTable table;
  private RankBranch root = new RankBranch();

  /** The heap of all branches and leaves. */
  private long nodeBytes = root.sizeBytes();

  /** Counts the images. One that is open may read any leaf of an earlier epoch. */
  private int epoch;

  RankIndex(ElementTable table) {
    this.table = table;
  }

  long sizeBytes() {
    return OWN_BYTES + nodeBytes;
  }

  /** The member that a descent looks for. */
  private record Key(int id, double score, ByteRange name) {}

  private Key keyOf(int id) {
    return new Key(id, table.store.score(id), table.store.name(id));
  }

  /** Whether a member is that of the key or precedes it. */
  private boolean isUpTo(int id, double score, Key key) {
    if (score != key.score) {
      return score < key.score;
    }
    ByteRange name = key.name;
    return id == key.id
        || table.store.compareName(id, name.array(), name.offset(), name.length()) < 0;
  }

  /** The child below which a member is or belongs. */
  private int childOf(RankBranch branch, Key key) {
    int low = 1;
    int high = branch.count - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (isUpTo(branch.firstIds[middle], branch.firstScores[middle], key)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return low - 1;
  }

  // --- insertion

  void insert(int id) {
    insert(keyOf(id));
  }

  /** Changes a score in the table, and moves the member. */
  void setScore(int id, double score) {
    Key old = keyOf(id);
    Key changed = new Key(id, score, old.name);
    if (moveWithinLeaf(old, changed)) {
      table.setScore(id, score);
    } else {
      remove(old);
      table.setScore(id, score);
      insert(changed);
    }
  }

  /** Moves a member unless that could change a branch. Most increments are so small. */
  private boolean moveWithinLeaf(Key old, Key changed) {
    RankBranch parent = root;
    int at = childOf(parent, old);
    while (covers(parent, at, changed.score)) {
      if (parent.children[at] instanceof RankBranch child) {
        parent = child;
        at = childOf(parent, old);
        continue;
      }
      int[] leaf = (int[]) parent.children[at];
      int from = RankLeaf.indexOf(leaf, old.id);
      int place = placeNear(leaf, changed, from);
      if (from == 0 || place == 0 || place == RankLeaf.count(leaf)) {
        return false;
      }
      RankLeaf.move(writableLeaf(parent, at), from, place > from ? place - 1 : place);
      return true;
    }
    return false;
  }

  private void insert(Key key) {
    if (root.count == 0) {
      addChild(root, 0, counted(RankLeaf.insert(RankLeaf.empty(epoch), 0, key.id)));
      return;
    }
    RankBranch split = insert(root, key, true);
    if (split != null) {
      RankBranch left = root;
      root = counted(new RankBranch());
      addChild(root, 0, left);
      addChild(root, 1, split);
    }
  }

  /**
   * Returns the new right neighbour if the branch was split. Growth at the end of the tree, as with
   * scores that are times, leaves full nodes.
   *
   * @param isLast whether the branch is the last of its level
   */
  private @Nullable RankBranch insert(RankBranch branch, Key key, boolean isLast) {
    int at = childOf(branch, key);
    boolean isLastChild = isLast && at == branch.count - 1;
    Object split =
        branch.children[at] instanceof RankBranch child
            ? insert(child, key, isLastChild)
            : insertIntoLeaf(branch, at, key, isLastChild);
    if (split == null) {
      branch.sizes[at]++;
      updateFirst(branch, at);
      return null;
    }
    describe(branch, at);
    if (branch.count < RankBranch.MAX_CHILDREN) {
      addChild(branch, at + 1, split);
      return null;
    }
    RankBranch right = counted(new RankBranch());
    int kept = isLastChild ? branch.count : branch.count / 2;
    moveChildren(branch, kept, right);
    if (at + 1 < kept) {
      addChild(branch, at + 1, split);
    } else {
      addChild(right, at + 1 - kept, split);
    }
    return right;
  }

  private int @Nullable [] insertIntoLeaf(RankBranch parent, int at, Key key, boolean isLast) {
    int[] leaf = (int[]) parent.children[at];
    int count = RankLeaf.count(leaf);
    int index = isLast ? placeNear(leaf, key, count - 1) : placeIn(leaf, key, 0, count);
    if (count < RankLeaf.MAX_IDS) {
      setLeaf(parent, at, RankLeaf.insert(writableLeaf(parent, at), index, key.id));
      return null;
    }
    int kept = isLast && index == count ? count : count / 2;
    int[] left = kept == count ? leaf : RankLeaf.slice(leaf, 0, kept, epoch);
    int[] right = RankLeaf.slice(leaf, kept, count, epoch);
    if (index < kept) {
      left = RankLeaf.insert(left, index, key.id);
    } else {
      right = RankLeaf.insert(right, index - kept, key.id);
    }
    setLeaf(parent, at, left);
    return counted(right);
  }

  private boolean isUpTo(int[] leaf, int index, Key key) {
    int id = RankLeaf.id(leaf, index);
    return isUpTo(id, table.store.score(id), key);
  }

  /** Whether a score lies in a child's range, as far as its parent knows. */
  private static boolean covers(RankBranch parent, int at, double score) {
    return parent.firstScores[at] <= score
        && (at + 1 == parent.count || score <= parent.firstScores[at + 1]);
  }

  /** As {@link #placeIn}, in doubling steps from a likely index. Each probe is a cache miss. */
  private int placeNear(int[] leaf, Key key, int start) {
    int count = RankLeaf.count(leaf);
    int step = 1;
    if (isUpTo(leaf, start, key)) {
      while (start + step < count && isUpTo(leaf, start + step, key)) {
        step *= 2;
      }
      return placeIn(leaf, key, start + step / 2 + 1, Math.min(start + step, count));
    }
    while (start - step >= 0 && !isUpTo(leaf, start - step, key)) {
      step *= 2;
    }
    return placeIn(leaf, key, Math.max(start - step + 1, 0), start - step / 2);
  }

  /** The index at which an absent member belongs, which must be within these bounds. */
  private int placeIn(int[] leaf, Key key, int least, int most) {
    int low = least;
    int high = most - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (isUpTo(leaf, middle, key)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  // --- removal

  void remove(int id) {
    remove(keyOf(id));
  }

  private void remove(Key key) {
    remove(root, key);
    while (root.count == 1 && root.children[0] instanceof RankBranch child) {
      nodeBytes -= root.sizeBytes();
      root = child;
    }
  }

  private void remove(RankBranch branch, Key key) {
    int at = childOf(branch, key);
    if (branch.children[at] instanceof RankBranch child) {
      remove(child, key);
    } else {
      int[] leaf = writableLeaf(branch, at);
      setLeaf(branch, at, RankLeaf.remove(leaf, RankLeaf.indexOf(leaf, key.id)));
    }
    if (--branch.sizes[at] == 0) {
      removeChild(branch, at);
      return;
    }
    updateFirst(branch, at);
    if (quartersOf(branch.children[at]) < 1) {
      if (at > 0 && mayJoin(branch, at - 1)) {
        joinWithNext(branch, at - 1);
      } else if (at + 1 < branch.count && mayJoin(branch, at)) {
        joinWithNext(branch, at);
      }
    }
  }

  /** How full a node is, from 0 to 4. */
  private static double quartersOf(Object node) {
    return node instanceof RankBranch branch
        ? 4.0 * branch.count / RankBranch.MAX_CHILDREN
        : 4.0 * RankLeaf.count((int[]) node) / RankLeaf.MAX_IDS;
  }

  private static boolean mayJoin(RankBranch parent, int at) {
    return quartersOf(parent.children[at]) + quartersOf(parent.children[at + 1]) <= 3;
  }

  private void joinWithNext(RankBranch parent, int at) {
    if (parent.children[at] instanceof RankBranch left) {
      moveChildren((RankBranch) parent.children[at + 1], 0, left);
    } else {
      int[] right = (int[]) parent.children[at + 1];
      setLeaf(parent, at, RankLeaf.join((int[]) parent.children[at], right, epoch));
    }
    parent.sizes[at] += parent.sizes[at + 1];
    removeChild(parent, at + 1);
  }

  /** Call before the store gives a member another id, which must not be in the tree. */
  void renumber(int id, int newId) {
    Key key = keyOf(id);
    RankBranch branch = root;
    while (true) {
      int at = childOf(branch, key);
      if (branch.firstIds[at] == id) {
        branch.firstIds[at] = newId;
      }
      if (!(branch.children[at] instanceof RankBranch child)) {
        int[] leaf = writableLeaf(branch, at);
        RankLeaf.setId(leaf, RankLeaf.indexOf(leaf, id), newId);
        return;
      }
      branch = child;
    }
  }

  // --- nodes

  private <N> N counted(N node) {
    nodeBytes += sizeOf(node);
    return node;
  }

  private static long sizeOf(Object node) {
    return node instanceof RankBranch branch
        ? branch.sizeBytes()
        : RankLeaf.sizeBytes((int[]) node);
  }

  private int[] writableLeaf(RankBranch parent, int at) {
    int[] leaf = (int[]) parent.children[at];
    if (table.images != null && RankLeaf.epoch(leaf) != epoch) {
      leaf = RankLeaf.slice(leaf, 0, RankLeaf.count(leaf), epoch);
      setLeaf(parent, at, leaf);
    }
    return leaf;
  }

  @SuppressWarnings("ReferenceEquality") // Most changes keep the array.
  private void setLeaf(RankBranch parent, int at, int[] leaf) {
    if (parent.children[at] != leaf) {
      nodeBytes += sizeOf(leaf) - sizeOf(parent.children[at]);
      parent.children[at] = leaf;
    }
  }

  private void addChild(RankBranch parent, int at, Object child) {
    nodeBytes -= parent.sizeBytes();
    parent.insert(at, child);
    nodeBytes += parent.sizeBytes();
    describe(parent, at);
  }

  private void removeChild(RankBranch parent, int at) {
    nodeBytes -= parent.sizeBytes() + sizeOf(parent.children[at]);
    parent.remove(at);
    nodeBytes += parent.sizeBytes();
  }

  private void moveChildren(RankBranch source, int from, RankBranch target) {
    nodeBytes -= source.sizeBytes() + target.sizeBytes();
    source.moveTo(target, from);
    nodeBytes += source.sizeBytes() + target.sizeBytes();
  }

  /** Sets all that a branch knows of a child. */
  private void describe(RankBranch parent, int at) {
    parent.sizes[at] =
        parent.children[at] instanceof RankBranch child
            ? child.sizeBefore(child.count)
            : RankLeaf.count((int[]) parent.children[at]);
    parent.firstIds[at] = ElementTable.NONE;
    updateFirst(parent, at);
  }

  private void updateFirst(RankBranch parent, int at) {
    int id = firstIdOf(parent.children[at]);
    if (parent.firstIds[at] != id) {
      parent.firstIds[at] = id;
      parent.firstScores[at] = table.store.score(id);
    }
  }

  private static int firstIdOf(Object node) {
    return node instanceof RankBranch branch ? branch.firstIds[0] : RankLeaf.id((int[]) node, 0);
  }

  // --- ranks

  int rankOf(int id) {
    Key key = keyOf(id);
    Object node = root;
    int rank = 0;
    while (node instanceof RankBranch branch) {
      int at = childOf(branch, key);
      rank += branch.sizeBefore(at);
      node = branch.children[at];
    }
    return rank + RankLeaf.indexOf((int[]) node, id);
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Position(int[] leaf, int index) {}

  private Position locate(int rank) {
    Object node = root;
    int index = rank;
    while (node instanceof RankBranch branch) {
      int at = 0;
      while (index >= branch.sizes[at]) {
        index -= branch.sizes[at++];
      }
      node = branch.children[at];
    }
    return new Position((int[]) node, index);
  }

  int idAt(int rank) {
    Position position = locate(rank);
    return RankLeaf.id(position.leaf, position.index);
  }

  int countBelow(RankBound bound) {
    if (root.count == 0) {
      return 0;
    }
    ScoredVisitor isBelow =
        (array, offset, length, score) -> bound.isAbove(score, array, offset, length);
    Object node = root;
    int rank = 0;
    while (node instanceof RankBranch branch) {
      int at = search(1, branch.count, i -> table.store.visit(branch.firstIds[i], isBelow)) - 1;
      rank += branch.sizeBefore(at);
      node = branch.children[at];
    }
    int[] leaf = (int[]) node;
    return rank
        + search(0, RankLeaf.count(leaf), i -> table.store.visit(RankLeaf.id(leaf, i), isBelow));
  }

  /** The first index of a range that is not below a bound, or the end of the range. */
  private static int search(int from, int to, IntPredicate isBelow) {
    int low = from;
    int high = to - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (isBelow.test(middle)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /**
   * Visits up to that many members from a rank on, until the visitor returns false.
   *
   * @param direction 1 or -1
   */
  void visit(int rank, int count, int direction, ScoredVisitor visitor) {
    int next = rank;
    int left = Math.min(count, direction > 0 ? table.size() - rank : rank + 1);
    while (left > 0) {
      Position position = locate(next);
      int[] leaf = position.leaf;
      int index = position.index;
      int run = Math.min(left, direction > 0 ? RankLeaf.count(leaf) - index : index + 1);
      for (int i = 0; i < run; i++, index += direction) {
        if (i % PRELOADED_MEMBERS == 0) {
          preload(leaf, index, Math.min(run - i, PRELOADED_MEMBERS), direction);
        }
        if (!table.store.visit(RankLeaf.id(leaf, index), visitor)) {
          return;
        }
      }
      next += run * direction;
      left -= run;
    }
  }

  private void preload(int[] leaf, int index, int count, int direction) {
    int last = RankLeaf.id(leaf, index + (count - 1) * direction);
    if (Math.abs(last - RankLeaf.id(leaf, index)) < count) {
      // Members that were added in order are neighbours in memory too.
      return;
    }
    int read = 0;
    for (int i = 0; i < count; i++) {
      read += table.store.preloadRecord(RankLeaf.id(leaf, index + i * direction));
    }
    table.store.preloaded = (byte) read;
  }

  // --- as a whole

  /** The leaves in order, for an image. They do not change while the table has one. */
  PagedArray<int[]> shareLeaves() {
    epoch++;
    PagedArray<int[]> leaves = new PagedArray<>();
    forEachLeaf(root, leaves::add);
    return leaves;
  }

  private static void forEachLeaf(RankBranch branch, Consumer<int[]> action) {
    for (int i = 0; i < branch.count; i++) {
      if (branch.children[i] instanceof RankBranch child) {
        forEachLeaf(child, action);
      } else {
        action.accept((int[]) branch.children[i]);
      }
    }
  }

  /** The index of a copy of the table. */
  RankIndex copy(ElementTable tableCopy) {
    RankIndex copy = new RankIndex(tableCopy);
    copy.root = root.deepCopy();
    copy.nodeBytes = nodeBytes;
    copy.epoch = epoch;
    return copy;
  }

  /** Checks the order, what branches know of their children, and the account; walks everything. */
  void validate() {
    long bytes = validate(root);
    Invariant.check(bytes == nodeBytes, "the tree weighs %d, accounted %d", bytes, nodeBytes);
    int size = root.sizeBefore(root.count);
    Invariant.check(size == table.size(), "%d members, %d ranks", table.size(), size);
    int[] previous = {ElementTable.NONE};
    forEachLeaf(
        root,
        leaf -> {
          for (int i = 0; i < RankLeaf.count(leaf); i++) {
            int before = previous[0];
            int id = RankLeaf.id(leaf, i);
            Invariant.check(
                before == ElementTable.NONE
                    || (before != id && isUpTo(before, table.store.score(before), keyOf(id))),
                "member %d is out of order",
                id);
            previous[0] = id;
          }
        });
  }

  private long validate(RankBranch branch) {
    long bytes = branch.sizeBytes();
    for (int i = 0; i < branch.count; i++) {
      Object node = branch.children[i];
      int size =
          node instanceof RankBranch child
              ? child.sizeBefore(child.count)
              : RankLeaf.count((int[]) node);
      Invariant.check(size > 0 && size == branch.sizes[i], "child %d has %d members", i, size);
      int first = firstIdOf(node);
      Invariant.check(
          first == branch.firstIds[i] && table.store.score(first) == branch.firstScores[i],
          "the first member below child %d is wrong",
          i);
      bytes += node instanceof RankBranch child ? validate(child) : sizeOf(node);
    }
    return bytes;
  }
}
