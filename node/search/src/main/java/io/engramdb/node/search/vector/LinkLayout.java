package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The links of a node, in one array: for each level a count, then room for 2 M neighbours on level
 * 0 and M above. Lists change in place beside queries, which may see a mixture of the old and the
 * new neighbours, but no unwritten entry.
 */
record LinkLayout(int m) {
  static final int MAX_LEVEL = 31;

  private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(int[].class);

  /** The upper levels add about two ints to the average node. */
  static long averageHeapBytes(int m) {
    return HeapCost.ofArray(4L * (2L * m + 3));
  }

  int capacity(int level) {
    return level == 0 ? 2 * m : m;
  }

  /** The position of a level's count. Its neighbours follow. */
  int offset(int level) {
    return level == 0 ? 0 : m + level * (m + 1);
  }

  int[] allocate(int topLevel) {
    return new int[offset(topLevel + 1)];
  }

  int topLevel(int[] links) {
    return (links.length - m) / (m + 1) - 1;
  }

  /** Is 0 if the node does not reach the level. */
  static int count(int[] links, int offset) {
    return offset < links.length ? (int) ELEMENT.getAcquire(links, offset) : 0;
  }

  static void setCount(int[] links, int offset, int count) {
    ELEMENT.setRelease(links, offset, count);
  }
}
