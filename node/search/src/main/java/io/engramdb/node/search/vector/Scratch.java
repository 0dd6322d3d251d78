package io.engramdb.node.search.vector;

import org.jspecify.annotations.Nullable;

/** A thread's working memory for all indexes. It refers to none of them. */
final class Scratch {
  private static final ThreadLocal<Scratch> OF_THREAD = ThreadLocal.withInitial(Scratch::new);

  /** Steps of up to a cache line. The CPU's own prefetcher continues from there. */
  private static final int PREFETCH_STEPS = 7;

  private static final int PREFETCH_BYTES = PREFETCH_STEPS * 62;

  final Marks visited = new Marks();
  final Marks rankedNodes = new Marks();
  final Marks rankedDocuments = new Marks();
  final Candidates frontier = new Candidates();
  final Candidates beam = new Candidates();
  final Candidates unranked = new Candidates();
  final int[] batch = new int[32];

  private int[] neighbours = new int[0];

  @SuppressWarnings("UnusedVariable") // Keeps the compiler from removing the prefetch.
  private int sink;

  static Scratch get() {
    return OF_THREAD.get();
  }

  int[] neighbours(int capacity) {
    if (neighbours.length < capacity) {
      neighbours = new int[capacity];
    }
    return neighbours;
  }

  /** Touches a list of links that is likely to be read next. */
  void prefetch(int @Nullable [] links) {
    if (links != null) {
      sink += links[links.length / 2];
    }
  }

  /**
   * Touches the first cache lines of some nodes' codes, so that the misses overlap. An inner loop,
   * or a position that depends on the array's own length, would delay the loads.
   */
  void prefetch(Nodes nodes, int[] ids, int count) {
    int last = Math.min(nodes.codeBytes(), PREFETCH_BYTES) - 1;
    int step = last / PREFETCH_STEPS;
    int sum = 0;
    for (int i = 0; i < count; i++) {
      byte[] code = nodes.code(ids[i]);
      if (code != null) {
        sum += code[last] + code[last - step] + code[last - 2 * step] + code[last - 3 * step];
        sum += code[last - 4 * step] + code[last - 5 * step] + code[last - 6 * step];
      }
    }
    sink += sum;
  }
}
