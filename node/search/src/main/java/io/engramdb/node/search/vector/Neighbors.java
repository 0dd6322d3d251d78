package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.QueryBudget;
import java.util.Arrays;

/** Distinct documents with their exact distances, ordered by distance and then by id. */
public final class Neighbors {
  private static final int ENTRY_BYTES = Integer.BYTES + Double.BYTES;
  private static final int INITIAL_CAPACITY = 16;

  private final int limit;

  // A heap with the farthest document on top, until it is sorted.
  private int[] documents = new int[INITIAL_CAPACITY];
  private double[] distances = new double[INITIAL_CAPACITY];
  private int size;

  Neighbors(int limit) {
    this.limit = limit;
  }

  public int size() {
    return size;
  }

  public int document(int position) {
    return documents[position];
  }

  public double distance(int position) {
    return distances[position];
  }

  boolean isFull() {
    return size == limit;
  }

  double farthest() {
    return distances[0];
  }

  /** Returns whether the document is among the nearest so far. */
  boolean offer(int document, double distance, QueryBudget budget) {
    if (isFull()) {
      if (!follows(0, document, distance)) {
        return false;
      }
      siftDown(document, distance, size);
      return true;
    }
    if (size == documents.length) {
      int capacity = (int) Math.min(limit, 2L * size);
      budget.reserve((long) (capacity - size) * ENTRY_BYTES);
      documents = Arrays.copyOf(documents, capacity);
      distances = Arrays.copyOf(distances, capacity);
    }
    int position = size++;
    while (position > 0 && !follows((position - 1) / 2, document, distance)) {
      int parent = (position - 1) / 2;
      set(position, documents[parent], distances[parent]);
      position = parent;
    }
    set(position, document, distance);
    return true;
  }

  void sort(QueryBudget budget) {
    for (int last = size - 1; last > 0; last--) {
      if (last % 1024 == 0) {
        budget.checkTime();
      }
      int document = documents[last];
      double distance = distances[last];
      set(last, documents[0], distances[0]);
      siftDown(document, distance, last);
    }
  }

  private void siftDown(int document, double distance, int end) {
    int position = 0;
    for (int child = 1; child < end; child = 2 * position + 1) {
      if (child + 1 < end && follows(child + 1, documents[child], distances[child])) {
        child++;
      }
      if (!follows(child, document, distance)) {
        break;
      }
      set(position, documents[child], distances[child]);
      position = child;
    }
    set(position, document, distance);
  }

  private boolean follows(int position, int document, double distance) {
    return distances[position] > distance
        || (distances[position] == distance && documents[position] > document);
  }

  private void set(int position, int document, double distance) {
    documents[position] = document;
    distances[position] = distance;
  }
}
