package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.FieldType;

/** What queries read of an index. An index that has become empty starts again with a new one. */
final class Graph {
  final FieldType.Vector type;
  final Space space;
  final LinkLayout layout;
  final Nodes nodes;
  final Owners owners = new Owners();
  final LinkQueue queue = new LinkQueue();

  /** Where walks begin: a node of the highest level, which may have died since. */
  volatile int entry = Nodes.NONE;

  /** The number of linked nodes. Only the index thread changes it. */
  volatile int linked;

  /** Whether nodes from a file still wait for their vectors, so that no walk is possible. */
  boolean loading;

  Graph(FieldType.Vector type, Space space) {
    this.type = type;
    this.space = space;
    layout = new LinkLayout(Math.max(2, type.m()));
    nodes = new Nodes(space);
  }

  long heapBytes() {
    return nodes.heapBytes() + owners.heapBytes() + queue.heapBytes();
  }
}
