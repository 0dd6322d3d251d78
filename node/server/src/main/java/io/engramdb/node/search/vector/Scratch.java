package io.engramdb.node.search.vector;

/** A thread's working memory for all indexes. It refers to none of them. */
final class Scratch {
  private static final ThreadLocal<Scratch> OF_THREAD = ThreadLocal.withInitial(Scratch::new);
  private static final int CACHE_LINE_BYTES = 64;

  /** The CPU's own prefetcher continues from there. */
  private static final int PREFETCH_BYTES = 512;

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

  /** Touches the codes of some nodes, so that their cache misses overlap. */
  void prefetch(Nodes nodes, int[] ids, int count) {
    int sum = 0;
    for (int i = 0; i < count; i++) {
      byte[] code = nodes.code(ids[i]);
      if (code != null) {
        int end = Math.min(code.length, PREFETCH_BYTES);
        sum += code[end - 1];
        // A counted loop would be unrolled, which costs more than its few iterations.
        for (long at = CACHE_LINE_BYTES - 12; at < end; at += CACHE_LINE_BYTES) {
          sum += code[(int) at];
        }
      }
    }
    sink += sum;
  }
}
