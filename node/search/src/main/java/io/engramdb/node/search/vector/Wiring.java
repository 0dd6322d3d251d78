package io.engramdb.node.search.vector;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;

/**
 * Chooses the neighbours of single nodes. It runs on the index thread beside queries, and links
 * only to nodes in the state LINKED.
 */
final class Wiring {
  private final Graph graph;
  private final Nodes nodes;
  private final LinkLayout layout;
  private final int beamWidth;

  /** Bounds a walk through a graph that is mostly dead. */
  private final long maxVisits;

  private long distanceCount;

  Wiring(Graph graph) {
    this.graph = graph;
    nodes = graph.nodes;
    layout = graph.layout;
    beamWidth = Math.max(graph.efConstruction, layout.m());
    maxVisits = 2L * beamWidth * layout.capacity(0);
  }

  /** The work done so far. */
  long distanceCount() {
    return distanceCount;
  }

  /** Links a new node on all levels that the graph has so far. The entry must be linked. */
  void insert(int node) {
    int entry = graph.entry;
    int top = Math.min(topLevel(node), topLevel(entry));
    Walk walk = walkTo(node);
    int start = walk.descend(entry, top);
    for (int level = top; level >= 0; level--) {
      long[] found = search(walk, node, start, level);
      setDiverse(node, level, found, layout.m());
      start = found.length == 0 ? entry : Candidates.node(found[0]);
    }
    distanceCount += walk.visits();
    // A query must not reach the node before it can leave it on every level.
    for (int level = 0; level <= top; level++) {
      linkBack(node, level, 0);
    }
  }

  /** Replaces a linked node's links to nodes that are gone. */
  void repair(int node) {
    int[] links = links(node);
    for (int level = layout.topLevel(links); level >= 0; level--) {
      int offset = layout.offset(level);
      int lost = 0;
      for (int i = 1; i <= links[offset]; i++) {
        lost += graph.isUsable(links[offset + i], level) ? 0 : 1;
      }
      if (2 * lost > links[offset]) {
        relink(node, level);
      } else if (lost > 0) {
        bridge(node, level, lost);
      }
    }
  }

  /** Searches for new neighbours, through the dead nodes. */
  private void relink(int node, int level) {
    Walk walk = walkTo(node);
    long[] found = search(walk, node, walk.descend(graph.entry, level), level);
    distanceCount += walk.visits();
    long[] kept = measureUsable(node, level);
    long[] all = Arrays.copyOf(found, found.length + kept.length);
    System.arraycopy(kept, 0, all, found.length, kept.length);
    setDiverse(
        node, level, Arrays.stream(all).sorted().distinct().toArray(), layout.capacity(level));
    linkBack(node, level, 0);
  }

  /** Keeps the living neighbours, and adds some of the lost ones' neighbours. */
  private void bridge(int node, int level, int lost) {
    Candidates candidates = neighboursOfLost(node, level);
    long[] kept = measureUsable(node, level);
    long[] chosen = Arrays.copyOf(kept, kept.length + lost);
    int count = kept.length;
    while (count < chosen.length && candidates.size() > 0) {
      long candidate = candidates.removeLeast();
      if (!isCovered(candidate, chosen, count)) {
        chosen[count++] = candidate;
      }
    }
    setLinks(node, level, chosen, count);
    linkBack(node, level, kept.length);
  }

  private Candidates neighboursOfLost(int node, int level) {
    Scratch scratch = Scratch.get();
    int[] links = links(node);
    int offset = layout.offset(level);
    scratch.visited.clear();
    scratch.visited.mark(node);
    for (int i = 1; i <= links[offset]; i++) {
      scratch.visited.mark(links[offset + i]);
    }
    scratch.frontier.clear();
    int[] fresh = scratch.neighbours(layout.capacity(0));
    for (int i = 1; i <= links[offset]; i++) {
      int[] beyond = nodes.links(links[offset + i]);
      if (beyond == null || graph.isUsable(links[offset + i], level)) {
        continue;
      }
      int count = 0;
      for (int j = LinkLayout.count(beyond, offset); j > 0; j--) {
        if (graph.isUsable(beyond[offset + j], level)
            && scratch.visited.mark(beyond[offset + j]) == 1) {
          fresh[count++] = beyond[offset + j];
        }
      }
      scratch.prefetch(nodes, fresh, count);
      for (int j = 0; j < count; j++) {
        scratch.frontier.add(measure(node, fresh[j]));
      }
    }
    return scratch.frontier;
  }

  /** Returns the nearest linked nodes, in ascending order. */
  private long[] search(Walk walk, int node, int start, int level) {
    walk.begin(beamWidth);
    walk.seedAround(node);
    walk.seed(start);
    // If only dead nodes are within reach, the entry still connects the node.
    walk.seed(graph.entry);
    walk.run(level, maxVisits, null);
    Candidates beam = Scratch.get().beam;
    long[] found = new long[beam.size()];
    int count = 0;
    for (int i = 0; i < found.length; i++) {
      if (graph.isUsable(Candidates.node(~beam.get(i)), level)) {
        found[count++] = ~beam.get(i);
      }
    }
    Arrays.sort(found, 0, count);
    return count == found.length ? found : Arrays.copyOf(found, count);
  }

  /** Adds the reverse of a node's links, from a position in its list on. */
  private void linkBack(int node, int level, int from) {
    int[] links = links(node);
    int offset = layout.offset(level);
    for (int i = from + 1; i <= links[offset]; i++) {
      addLink(links[offset + i], node, level);
    }
  }

  private void addLink(int from, int to, int level) {
    int[] links = links(from);
    int offset = layout.offset(level);
    int count = links[offset];
    for (int i = 1; i <= count; i++) {
      if (links[offset + i] == to) {
        return;
      }
    }
    if (count < layout.capacity(level)) {
      links[offset + count + 1] = to;
      LinkLayout.setCount(links, offset, count + 1);
      return;
    }
    for (int i = 1; i <= count; i++) {
      if (!graph.isUsable(links[offset + i], level)) {
        links[offset + i] = to;
        return;
      }
    }
    long[] all = Arrays.copyOf(measureUsable(from, level), count + 1);
    all[count] = measure(from, to);
    Arrays.sort(all);
    setDiverse(from, level, all, count);
  }

  /**
   * HNSW's heuristic: takes the nearest candidates that no nearer neighbour leads to. Where a hub
   * is near to all of them, that leaves too few links, so the nearest of the others are added.
   */
  private void setDiverse(int node, int level, long[] ascending, int max) {
    long[] covered = new long[layout.m() / 2];
    int coveredCount = 0;
    int count = 0;
    for (int i = 0; i < ascending.length && count < max; i++) {
      if (!isCovered(ascending[i], ascending, count)) {
        ascending[count++] = ascending[i];
      } else if (coveredCount < covered.length) {
        covered[coveredCount++] = ascending[i];
      }
    }
    for (int i = 0; i < coveredCount && count < covered.length; i++) {
      ascending[count++] = covered[i];
    }
    setLinks(node, level, ascending, count);
  }

  private boolean isCovered(long candidate, long[] chosen, int count) {
    int node = Candidates.node(candidate);
    for (int i = 0; i < count; i++) {
      if (chosen[i] < candidate && measure(Candidates.node(chosen[i]), node) < candidate) {
        return true;
      }
    }
    return false;
  }

  private void setLinks(int node, int level, long[] chosen, int count) {
    int[] links = links(node);
    int offset = layout.offset(level);
    for (int i = 0; i < count; i++) {
      links[offset + 1 + i] = Candidates.node(chosen[i]);
    }
    LinkLayout.setCount(links, offset, count);
  }

  /** Returns the usable neighbours of a node, in ascending order. */
  private long[] measureUsable(int node, int level) {
    Scratch scratch = Scratch.get();
    int[] links = links(node);
    int offset = layout.offset(level);
    int[] usable = scratch.neighbours(layout.capacity(0));
    int count = 0;
    for (int i = 1; i <= links[offset]; i++) {
      if (graph.isUsable(links[offset + i], level)) {
        usable[count++] = links[offset + i];
      }
    }
    scratch.prefetch(nodes, usable, count);
    long[] measured = new long[count];
    for (int i = 0; i < count; i++) {
      measured[i] = measure(node, usable[i]);
    }
    Arrays.sort(measured);
    return measured;
  }

  /** Returns {@code to} as a candidate. */
  private long measure(int from, int to) {
    distanceCount++;
    byte[] blob = requireNonNull(nodes.blob(from));
    return Candidates.of(graph.geometry.estimate(code(from), blob, code(to), nodes, to), to);
  }

  private Walk walkTo(int node) {
    return new Walk(graph, Scratch.get(), code(node), requireNonNull(nodes.blob(node)), null);
  }

  int topLevel(int node) {
    return layout.topLevel(links(node));
  }

  private int[] links(int node) {
    return requireNonNull(nodes.links(node));
  }

  private byte[] code(int node) {
    return requireNonNull(nodes.code(node));
  }
}
