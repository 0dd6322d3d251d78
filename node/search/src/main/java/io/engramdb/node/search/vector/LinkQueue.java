package io.engramdb.node.search.vector;

import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that wait to be linked, oldest first. Additions need the write lock. The head advances
 * beside queries, after its node is in the graph, so a query that reads the head before it walks
 * the graph misses no node. An entry may be obsolete; its node's state tells.
 */
final class LinkQueue {
  private static final int CHUNK_SIZE = 256;

  private static final class Chunk {
    final int[] nodes = new int[CHUNK_SIZE];
    int size;
    @Nullable Chunk next;
  }

  /** A place in the queue, which keeps all later entries reachable. */
  static final class Position {
    private final Chunk chunk;
    private final int index;

    private Position(Chunk chunk, int index) {
      this.chunk = chunk;
      this.index = index;
    }

    void forEachRemaining(IntConsumer action) {
      int from = index;
      for (Chunk current = chunk; current != null; current = current.next) {
        for (int i = from; i < current.size; i++) {
          action.accept(current.nodes[i]);
        }
        from = 0;
      }
    }
  }

  private Chunk tail = new Chunk();
  private volatile Position head = new Position(tail, 0);
  private long size;

  Position head() {
    return head;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(int node) {
    tail.nodes[tail.size++] = node;
    size++;
    if (tail.size == CHUNK_SIZE) {
      Chunk next = new Chunk();
      tail.next = next;
      tail = next;
    }
  }

  int first() {
    Position first = head;
    return first.chunk.nodes[first.index];
  }

  void removeFirst() {
    Position first = head;
    Chunk next = first.chunk.next;
    boolean endsChunk = first.index + 1 == CHUNK_SIZE;
    head =
        endsChunk && next != null
            ? new Position(next, 0)
            : new Position(first.chunk, first.index + 1);
    size--;
  }

  long heapBytes() {
    return Integer.BYTES * (size + CHUNK_SIZE);
  }
}
