package io.engramdb.node.search.vector;

import io.engramdb.node.base.Xxh3;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An HNSW graph with one node for each distinct code of a {@link CodeSpace}. The caller knows what
 * a node stands for, and owns the codes. One thread.
 */
public final class CodeGraph {
  public static final int NONE = Nodes.NONE;

  /** The heap of a graph besides its nodes: mostly the unused part of its last pages. */
  public static final int FIXED_BYTES = 20 << 10;

  private static final int EF_CONSTRUCTION = 128;

  private final Graph graph;
  private final Nodes nodes;
  private final Linker linker;

  public CodeGraph(CodeSpace space, int m) {
    graph = new Graph(space, m, EF_CONSTRUCTION);
    nodes = graph.nodes;
    linker = new Linker(graph);
  }

  /** The heap of a node without its code. */
  public static long nodeBytes(int m) {
    return Nodes.SLOT_BYTES + LinkLayout.averageHeapBytes(m);
  }

  private static PreparedVector prepare(byte[] code) {
    return new PreparedVector(code, code, Xxh3.hash64(code, code.length), /* shared= */ true);
  }

  /** Returns the node of a code, or {@link #NONE}. */
  public int find(byte[] code) {
    return nodes.find(prepare(code));
  }

  /** Returns the node of a code. A new one waits for {@link #step} to link it. */
  public int add(byte[] code) {
    PreparedVector vector = prepare(code);
    int node = nodes.find(vector);
    if (node == NONE) {
      node = linker.add(vector.hash);
      nodes.setVector(node, vector);
    }
    return node;
  }

  public void remove(int node) {
    linker.remove(node);
  }

  /** Whether {@link #step} has nodes to link or removals to repair. */
  public boolean hasWork() {
    return linker.hasWork();
  }

  /** Links one node and repairs a few others. */
  public void step() {
    linker.step();
  }

  /** All nodes are below this. */
  public int end() {
    return nodes.end();
  }

  public int linkedCount() {
    return graph.linked;
  }

  public int unlinkedCount() {
    return nodes.size() - graph.linked;
  }

  /** The highest level of any node. */
  public int topLevel() {
    int[] links = nodes.links(graph.entry);
    return links == null ? 0 : graph.layout.topLevel(links);
  }

  /** A node's linked neighbours on each of its levels, from level 0 up; none if it is unlinked. */
  public int[][] neighbours(int node) {
    int[] links = nodes.links(node);
    if (links == null || nodes.state(node) != Nodes.LINKED) {
      return new int[0][];
    }
    int[][] levels = new int[graph.layout.topLevel(links) + 1][];
    for (int level = 0; level < levels.length; level++) {
      int offset = graph.layout.offset(level);
      int[] usable = new int[links[offset]];
      int count = 0;
      for (int i = 1; i <= usable.length; i++) {
        if (graph.isUsable(links[offset + i], level)) {
          usable[count++] = links[offset + i];
        }
      }
      levels[level] = count == usable.length ? usable : Arrays.copyOf(usable, count);
    }
    return levels;
  }

  /**
   * Walks towards a code.
   *
   * @param width the number of allowed nodes to find
   * @return these and all unlinked nodes, the nearest first; null if the walk has found too few, or
   *     has given up after that many visits
   */
  public int @Nullable [] nearest(
      byte[] code, int width, long maxVisits, @Nullable IntPredicate allowed) {
    Scratch scratch = Scratch.get();
    var walk = new Walk(graph, scratch, code, code, allowed);
    int start = walk.descend(graph.entry, 0);
    walk.begin(width);
    walk.seed(start);
    // No graph guarantees a path to every node, but a stored vector must find itself.
    walk.seed(find(code));
    if (!walk.run(0, maxVisits, null) || scratch.beam.size() < width) {
      return null;
    }
    Candidates found = scratch.unranked;
    found.clear();
    for (int i = 0; i < width; i++) {
      found.add(~scratch.beam.get(i));
    }
    scratch.beam.clear();
    addUnlinked(code, scratch);
    int[] ascending = new int[found.size()];
    Arrays.setAll(ascending, _ -> Candidates.node(found.removeLeast()));
    return ascending;
  }

  private void addUnlinked(byte[] code, Scratch scratch) {
    scratch.rankedNodes.clear();
    graph
        .queue
        .head()
        .forEachRemaining(
            node -> {
              byte[] other = nodes.state(node) == Nodes.UNLINKED ? nodes.code(node) : null;
              // The queue names a reused id twice.
              if (other != null && scratch.rankedNodes.mark(node) == 1) {
                double distance = graph.geometry.estimate(code, code, other, nodes, node);
                scratch.unranked.add(Candidates.of(distance, node));
              }
            });
  }
}
