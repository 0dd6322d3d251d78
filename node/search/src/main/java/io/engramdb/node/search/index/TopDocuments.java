package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;
import java.util.function.IntBinaryOperator;

/** Keeps the first documents of an order in a bounded heap, with the last of them at its root. */
final class TopDocuments {
  private final IntBinaryOperator tieBreak;
  private final Meter meter;
  private final int[] documents;
  private final long[] ranks;
  private int size;

  /**
   * Creates a heap.
   *
   * @param capacity positive
   * @param tieBreak compares documents of equal rank
   */
  TopDocuments(int capacity, IntBinaryOperator tieBreak, Meter meter) {
    meter.reserve((long) capacity * (Integer.BYTES + Long.BYTES));
    this.tieBreak = tieBreak;
    this.meter = meter;
    documents = new int[capacity];
    ranks = new long[capacity];
  }

  /** A lower rank comes earlier. */
  void offer(int document, long rank) {
    if (size < documents.length) {
      int at = size++;
      while (at > 0 && !precedes(document, rank, (at - 1) / 2)) {
        move((at - 1) / 2, at);
        at = (at - 1) / 2;
      }
      documents[at] = document;
      ranks[at] = rank;
    } else if (precedes(document, rank, 0)) {
      replaceRoot(document, rank, size);
    }
  }

  /** Puts the documents in order, after which none may be offered. */
  void sort() {
    for (int last = size - 1; last > 0; last--) {
      meter.step();
      int document = documents[last];
      long rank = ranks[last];
      move(0, last);
      replaceRoot(document, rank, last);
    }
  }

  /** Requires that at least as many documents as the capacity were offered. */
  int[] documents() {
    return documents;
  }

  long rank(int position) {
    return ranks[position];
  }

  private void replaceRoot(int document, long rank, int end) {
    int at = 0;
    while (at < end / 2) {
      int child = 2 * at + 1;
      if (child + 1 < end && precedes(documents[child], ranks[child], child + 1)) {
        child++;
      }
      if (!precedes(document, rank, child)) {
        break;
      }
      move(child, at);
      at = child;
    }
    documents[at] = document;
    ranks[at] = rank;
  }

  private boolean precedes(int document, long rank, int position) {
    return rank < ranks[position]
        || (rank == ranks[position] && tieBreak.applyAsInt(document, documents[position]) < 0);
  }

  private void move(int from, int to) {
    documents[to] = documents[from];
    ranks[to] = ranks[from];
  }
}
