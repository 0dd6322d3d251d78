package io.engramdb.node.search.vector;

import static java.util.Objects.requireNonNull;

/** The nodes and links of an HNSW graph. */
sealed class Graph permits FieldGraph {
  final Geometry geometry;
  final LinkLayout layout;
  final int efConstruction;
  final Nodes nodes;
  final LinkQueue queue = new LinkQueue();

  /** Where walks begin: a node of the highest level, which may have died since. */
  volatile int entry = Nodes.NONE;

  /** The number of linked nodes. Only the index thread changes it. */
  volatile int linked;

  /** Whether nodes from a file still wait for their vectors, so that no walk is possible. */
  boolean loading;

  Graph(Geometry geometry, int m, int efConstruction) {
    this.geometry = geometry;
    this.efConstruction = efConstruction;
    layout = new LinkLayout(Math.max(2, m));
    nodes = new Nodes(geometry);
  }

  /** An obsolete link may lead to a reused id, whose new node has fewer levels. */
  final boolean isUsable(int node, int level) {
    return nodes.state(node) == Nodes.LINKED
        && (level == 0 || layout.topLevel(requireNonNull(nodes.links(node))) >= level);
  }

  long heapBytes() {
    return nodes.heapBytes() + queue.heapBytes();
  }
}
