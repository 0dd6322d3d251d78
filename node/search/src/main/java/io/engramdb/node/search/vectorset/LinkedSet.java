package io.engramdb.node.search.vectorset;

import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A view of a set that also saves a graph, in the form that Redis needs: every link is mutual, and
 * every element is a node. Elements with the same code form a chain that begins at their node.
 */
final class LinkedSet extends ModuleValue {
  /** A node takes reverse links until it has this many times M. Hubs would slow Redis down. */
  private static final int MAX_DEGREE_FACTOR = 6;

  private final VectorSetValue set;

  private final int[][][] links;

  /** The elements of each node that is in use. */
  private final @Nullable Subtree[] holders;

  /** Completes the set's graph, and does not follow its later changes. */
  LinkedSet(VectorSetValue set, ElementGraph graph) {
    this.set = set;
    graph.complete(set.root());
    links = new int[graph.nodes.end()][][];
    Arrays.setAll(links, graph.nodes::neighbours);
    for (int node = 0; node < links.length; node++) {
      for (int level = 0; level < links[node].length; level++) {
        makeMutual(links, node, level);
      }
    }
    holders = new Subtree[links.length];
    for (int node = 0; node < links.length; node++) {
      holders[node] = links[node].length > 0 ? graph.elementsOf(node) : null;
    }
  }

  @Override
  public void save(ModuleOutput out) {
    StoredForm.writeHeader(set, out);
    int freeId = links.length;
    for (int node = 0; node < links.length; node++) {
      Subtree elements = holders[node];
      if (elements != null) {
        writeChain(elements, node, links[node], freeId, out);
        freeId += elements.size() - 1;
      }
    }
  }

  /** Adds the reverse of each link, or drops a link to a hub unless it is the node's last. */
  private void makeMutual(int[][][] links, int node, int level) {
    int[] own = links[node][level];
    int kept = 0;
    for (int i = 0; i < own.length; i++) {
      int[] reverse = links[own[i]][level];
      boolean isLast = kept == 0 && i == own.length - 1;
      if (contains(reverse, node)) {
        own[kept++] = own[i];
      } else if (isLast || reverse.length < MAX_DEGREE_FACTOR * set.shape.graphM()) {
        links[own[i]][level] = append(reverse, node);
        own[kept++] = own[i];
      }
    }
    links[node][level] = kept == own.length ? own : Arrays.copyOf(own, kept);
  }

  private void writeChain(Subtree elements, int node, int[][] links, int freeId, ModuleOutput out) {
    Cursor cursor = new Cursor(elements);
    int id = node;
    int nextId = freeId;
    int[][] levels = links.clone();
    for (Element element = cursor.next(); element != null; element = cursor.next()) {
      if (cursor.peek() != null) {
        levels[0] = append(levels[0], nextId);
      }
      StoredForm.writeElement(set, element, out, numbers(id, levels));
      levels = new int[][] {{id}};
      id = nextId++;
    }
  }

  /** The id and the top level, then each level's count, capacity and links. Ids start at 1. */
  private long[] numbers(int id, int[][] levels) {
    int count = 2;
    for (int[] level : levels) {
      count += 2 + level.length;
    }
    long[] numbers = new long[count];
    numbers[0] = id + 1L;
    numbers[1] = levels.length - 1L;
    int at = 2;
    for (int level = 0; level < levels.length; level++) {
      numbers[at++] = levels[level].length;
      numbers[at++] = Math.max(levels[level].length, (level == 0 ? 2 : 1) * set.shape.m());
      for (int neighbour : levels[level]) {
        numbers[at++] = neighbour + 1L;
      }
    }
    return numbers;
  }

  private static boolean contains(int[] ids, int id) {
    for (int each : ids) {
      if (each == id) {
        return true;
      }
    }
    return false;
  }

  private static int[] append(int[] ids, int id) {
    int[] longer = Arrays.copyOf(ids, ids.length + 1);
    longer[ids.length] = id;
    return longer;
  }

  @Override
  public ModuleType moduleType() {
    return VectorSetValue.TYPE;
  }

  @Override
  public long sizeBytes() {
    return set.sizeBytes();
  }

  @Override
  public VectorSetValue copy() {
    return set.copy();
  }
}
