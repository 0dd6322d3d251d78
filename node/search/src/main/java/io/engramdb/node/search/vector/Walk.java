package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.QueryBudget;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A beam search towards one vector. It passes through every node, but only linked nodes that are
 * allowed enter the beam. The result is {@link Scratch#beam}, as complements.
 */
final class Walk {
  private static final int VISITS_PER_CHECK = 2048;

  /** A visit adds to the frontier and the beam, whose arrays double. */
  private static final int BYTES_PER_VISIT = 4 * Long.BYTES;

  private final Graph graph;
  private final Nodes nodes;
  private final Scratch scratch;
  private final byte[] code;
  private final byte[] blob;
  private final @Nullable IntPredicate allowed;
  private final int[] neighbours;
  private int width;
  private long visits;

  Walk(Graph graph, Scratch scratch, byte[] code, byte[] blob, @Nullable IntPredicate allowed) {
    this.graph = graph;
    this.scratch = scratch;
    this.code = code;
    this.blob = blob;
    this.allowed = allowed;
    nodes = graph.nodes;
    neighbours = scratch.neighbours(graph.layout.capacity(0));
  }

  /** The number of distances computed so far. */
  long visits() {
    return visits;
  }

  /** Moves greedily from the entry through the levels above one, and returns where it ends. */
  int descend(int entry, int level) {
    int[] links = nodes.links(entry);
    if (links == null) {
      return entry;
    }
    scratch.visited.clear();
    scratch.visited.mark(entry);
    long best = measure(entry);
    for (int above = graph.layout.topLevel(links); above > level; above--) {
      long before;
      do {
        before = best;
        int count = collectUnvisited(Candidates.node(best), graph.layout.offset(above));
        for (int i = 0; i < count; i++) {
          best = Math.min(best, measure(neighbours[i]));
        }
      } while (best != before);
    }
    return best == Long.MAX_VALUE ? entry : Candidates.node(best);
  }

  void begin(int width) {
    this.width = width;
    scratch.visited.clear();
    scratch.frontier.clear();
    scratch.beam.clear();
  }

  /** Adds a starting point. */
  void seed(int node) {
    if (node != Nodes.NONE && scratch.visited.mark(node) == 1) {
      visit(node);
    }
  }

  /** Starts at the neighbours of a node that must stay out of the beam. Precedes all seeds. */
  void seedAround(int node) {
    scratch.visited.mark(node);
    scratch.frontier.add(Candidates.of(-Double.MAX_VALUE, node));
  }

  /** Searches a level. Returns false if it gave up after that many further visits. */
  boolean run(int level, long maxVisits, @Nullable QueryBudget budget) {
    Candidates frontier = scratch.frontier;
    int offset = graph.layout.offset(level);
    long end = visits + maxVisits;
    long nextCheck = visits + VISITS_PER_CHECK;
    long reserved = 0;
    while (frontier.size() > 0 && visits < end && !isOutsideBeam(frontier.get(0))) {
      int node = Candidates.node(frontier.removeLeast());
      scratch.prefetch(nodes.links(Candidates.node(frontier.get(0))));
      int count = collectUnvisited(node, offset);
      for (int i = 0; i < count; i++) {
        visit(neighbours[i]);
      }
      if (visits >= nextCheck && budget != null) {
        budget.checkTime();
        budget.reserve(VISITS_PER_CHECK * BYTES_PER_VISIT);
        reserved += VISITS_PER_CHECK * BYTES_PER_VISIT;
        nextCheck += VISITS_PER_CHECK;
      }
    }
    frontier.clear();
    if (reserved > 0 && budget != null) {
      budget.release(reserved);
    }
    return visits < end;
  }

  private boolean isOutsideBeam(long candidate) {
    return scratch.beam.size() == width && candidate > ~scratch.beam.get(0);
  }

  private int collectUnvisited(int node, int offset) {
    int[] links = nodes.links(node);
    if (links == null) {
      return 0;
    }
    Marks visited = scratch.visited;
    int count = 0;
    for (int i = offset + 1, last = offset + LinkLayout.count(links, offset); i <= last; i++) {
      int neighbour = links[i];
      neighbours[count] = neighbour;
      count += visited.mark(neighbour);
    }
    scratch.prefetch(nodes, neighbours, count);
    return count;
  }

  private void visit(int node) {
    long candidate = measure(node);
    if (candidate == Long.MAX_VALUE || isOutsideBeam(candidate)) {
      return;
    }
    scratch.frontier.add(candidate);
    if (nodes.state(node) == Nodes.LINKED && (allowed == null || allowed.test(node))) {
      if (scratch.beam.size() < width) {
        scratch.beam.add(~candidate);
      } else {
        scratch.beam.replaceLeast(~candidate);
      }
    }
  }

  /** Returns the node as a candidate, or the largest long if it has no vector. */
  private long measure(int node) {
    byte[] other = nodes.code(node);
    if (other == null) {
      return Long.MAX_VALUE;
    }
    visits++;
    return Candidates.of(graph.geometry.estimate(code, blob, other, nodes, node), node);
  }
}
