package io.engramdb.node.search.vectorset;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.search.columns.ObjectColumn;
import io.engramdb.node.search.vector.CodeGraph;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The HNSW graph of a set, and the elements that its nodes stand for. It takes in the elements in
 * the order of their names, one per step, and follows the changes of those that it has reached.
 */
final class ElementGraph {
  final CodeGraph nodes;

  /** The element of each node, or a tree of all that have its code. */
  private final ObjectColumn<Subtree> holders = new ObjectColumn<>();

  /** The last name that it has reached; null once it has passed them all. */
  private byte @Nullable [] reached;

  ElementGraph(Shape shape, Branch root) {
    nodes = new CodeGraph(shape.space(), shape.graphM());
    takeIn(root.get(0));
  }

  /** The heap for one element. */
  static long elementBytes(Shape shape) {
    return CodeGraph.nodeBytes(shape.graphM()) + Integer.BYTES;
  }

  /** The node must not have been removed. */
  Subtree elementsOf(int node) {
    return requireNonNull(holders.get(node));
  }

  /** The elements that it has yet to reach; null if there are none. */
  @Nullable Cursor unreached(Branch root) {
    return reached == null ? null : new Cursor(root, reached, /* inclusive= */ false);
  }

  boolean hasWork() {
    return reached != null || nodes.hasWork();
  }

  void step(Branch root) {
    Cursor rest = nodes.unlinkedCount() == 0 ? unreached(root) : null;
    if (rest != null) {
      takeIn(rest.next());
    }
    nodes.step();
  }

  void complete(Branch root) {
    while (hasWork()) {
      step(root);
    }
  }

  /** Goes from one version of the set to another, which differs only in these names. */
  void follow(Branch names, Branch from, Branch to) {
    Cursor cursor = new Cursor(names);
    for (Element each = cursor.next(); each != null; each = cursor.next()) {
      Element before = from.find(each.name);
      Element after = to.find(each.name);
      if (after != null) {
        put(after, before);
      } else if (before != null) {
        remove(before);
      }
    }
  }

  private void takeIn(@Nullable Element next) {
    reached = next == null ? null : next.name;
    if (next != null) {
      put(next, null);
    }
  }

  private boolean hasReached(Element element) {
    return reached == null || element.compareTo(reached) <= 0;
  }

  void put(Element element, @Nullable Element replaced) {
    if (replaced != null && !Arrays.equals(element.code, replaced.code)) {
      remove(replaced);
    }
    if (hasReached(element)) {
      int node = nodes.add(element.code);
      holders.set(
          node,
          switch (holders.get(node)) {
            case null -> element;
            case Element only ->
                Element.compare(only, element) == 0 ? element : new Branch(only).with(element);
            case Branch several -> several.with(element);
          });
    }
  }

  void remove(Element element) {
    if (!hasReached(element)) {
      return;
    }
    int node = nodes.find(element.code);
    if (holders.get(node) instanceof Branch several && several.size() > 1) {
      holders.set(node, several.without(element));
    } else {
      holders.set(node, null);
      nodes.remove(node);
    }
  }
}
