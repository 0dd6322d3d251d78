package io.engramdb.node.search.vector;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.roaringbitmap.RoaringBitmap;

/**
 * Takes the nodes of an HNSW graph through their states, on the index thread.
 *
 * <p>Nodes do not know who links to them. So dead nodes are collected, and a <i>sweep</i> over all
 * nodes repairs the links to them before they are freed. A sweep begins only when the dead are a
 * fixed share of the graph, which keeps its cost per deletion constant.
 */
final class Linker {
  /** One dead node in this many starts a sweep, while other nodes wait to be linked. */
  private static final int BUSY_SWEEP_RATIO = 32;

  private static final int IDLE_SWEEP_RATIO = 2048;
  private static final int NODES_PER_STEP = 1024;
  private static final int DISTANCES_PER_STEP = 4096;

  private final Graph graph;
  private final Nodes nodes;
  private final Wiring wiring;
  private final SplittableRandom random = new SplittableRandom(1);

  /** The linked nodes by their top level, to replace the entry. */
  private final List<RoaringBitmap> byLevel = new ArrayList<>();

  private RoaringBitmap dead = new RoaringBitmap();
  private int deadCount;

  /** The nodes that were dead when the current sweep began; empty between sweeps. */
  private RoaringBitmap doomed = new RoaringBitmap();

  private int sweepPosition;

  Linker(Graph graph) {
    this.graph = graph;
    nodes = graph.nodes;
    wiring = new Wiring(graph);
  }

  long distanceCount() {
    return wiring.distanceCount();
  }

  /** Creates an unlinked node. Needs the write lock. */
  int add(long hash) {
    double level = -Math.log(1 - random.nextDouble()) / Math.log(graph.layout.m());
    int[] links = graph.layout.allocate((int) Math.min(level, LinkLayout.MAX_LEVEL));
    int node = nodes.add(Nodes.UNLINKED, hash, links);
    graph.queue.add(node);
    return node;
  }

  /** Makes a node part of the graph, with the links that it has. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer.
  void markLinked(int node) {
    int level = wiring.topLevel(node);
    while (byLevel.size() <= level) {
      byLevel.add(new RoaringBitmap());
    }
    byLevel.get(level).add(node);
    nodes.setState(node, Nodes.LINKED);
    graph.linked++;
  }

  /** Removes a linked or unlinked node. Needs the write lock. */
  void remove(int node) {
    if (nodes.state(node) == Nodes.LINKED) {
      retire(node);
    } else {
      nodes.retire(node);
      nodes.free(node);
    }
  }

  /** Retires a linked or saved node. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer.
  private void retire(int node) {
    if (nodes.state(node) == Nodes.LINKED) {
      byLevel.get(wiring.topLevel(node)).remove(node);
      graph.linked--;
    }
    nodes.retire(node);
    addDead(node);
  }

  private void addDead(int node) {
    dead.add(node);
    deadCount++;
  }

  /** Retires the saved nodes that got no vector. Needs the write lock. */
  void finishLoading() {
    dead.clear();
    deadCount = 0;
    for (int node = 0; node < nodes.end(); node++) {
      switch (nodes.state(node)) {
        case Nodes.SAVED -> retire(node);
        case Nodes.DEAD -> addDead(node);
        default -> {}
      }
    }
    if (deadCount > graph.linked / 2) {
      // Walks cannot pass through nodes without vectors, so this graph has fallen apart.
      unlinkAll();
    }
    chooseEntry();
    graph.loading = false;
  }

  private void unlinkAll() {
    for (int node = 0; node < nodes.end(); node++) {
      int[] links = nodes.links(node);
      if (nodes.state(node) == Nodes.DEAD) {
        nodes.free(node);
      } else if (nodes.state(node) == Nodes.LINKED && links != null) {
        Arrays.fill(links, 0);
        nodes.setState(node, Nodes.UNLINKED);
        graph.queue.add(node);
      }
    }
    byLevel.clear();
    dead.clear();
    deadCount = 0;
    graph.linked = 0;
  }

  boolean hasWork() {
    return !graph.loading && (!graph.queue.isEmpty() || !doomed.isEmpty() || isSweepDue());
  }

  /** Links one node and continues the sweep. */
  void step() {
    if (nodes.state(graph.entry) != Nodes.LINKED) {
      chooseEntry();
    }
    linkNext();
    if (doomed.isEmpty() && isSweepDue()) {
      doomed = dead;
      dead = new RoaringBitmap();
      deadCount = 0;
      sweepPosition = 0;
    }
    if (!doomed.isEmpty()) {
      sweep();
    }
  }

  long heapBytes() {
    return nodes.end() / Byte.SIZE + 2L * deadCount;
  }

  private boolean isSweepDue() {
    int ratio = graph.queue.isEmpty() ? IDLE_SWEEP_RATIO : BUSY_SWEEP_RATIO;
    return deadCount > graph.linked / ratio;
  }

  private void chooseEntry() {
    while (!byLevel.isEmpty() && byLevel.getLast().isEmpty()) {
      byLevel.removeLast();
    }
    graph.entry = byLevel.isEmpty() ? Nodes.NONE : byLevel.getLast().first();
  }

  private void linkNext() {
    for (int i = 0; i < NODES_PER_STEP && !graph.queue.isEmpty(); i++) {
      int node = graph.queue.first();
      boolean waits = nodes.state(node) == Nodes.UNLINKED;
      if (waits) {
        link(node);
      }
      graph.queue.removeFirst();
      if (waits) {
        return;
      }
    }
  }

  private void link(int node) {
    int entry = graph.entry;
    if (entry != Nodes.NONE) {
      wiring.insert(node);
    }
    markLinked(node);
    if (entry == Nodes.NONE || wiring.topLevel(node) > wiring.topLevel(entry)) {
      graph.entry = node;
    }
  }

  private void sweep() {
    long enough = wiring.distanceCount() + DISTANCES_PER_STEP;
    for (int i = 0; i < NODES_PER_STEP && wiring.distanceCount() < enough; i++) {
      if (sweepPosition < nodes.end()) {
        if (nodes.state(sweepPosition) == Nodes.LINKED) {
          wiring.repair(sweepPosition);
        }
        sweepPosition++;
      } else if (doomed.isEmpty()) {
        return;
      } else {
        int node = doomed.last();
        doomed.remove(node);
        nodes.free(node);
        // Ids that a put adds from now on need no repair.
        sweepPosition = Integer.MAX_VALUE;
      }
    }
  }
}
