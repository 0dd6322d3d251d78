package io.engramdb.node.search.vectorset;

import io.engramdb.node.search.model.Branches;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of an immutable B+ tree of elements, in the order of their names. It has at least one
 * child. A change copies one path, so copies and snapshots share all other branches.
 */
final class Branch extends Subtree {
  private static final Branches<Subtree> TREE =
      new Branches<>(Subtree[]::new, Branch::new, branch -> ((Branch) branch).children);

  final Subtree[] children;
  private final Element last;
  private final int height;
  private final int size;

  Branch(Subtree... children) {
    this.children = children;
    last = children[children.length - 1].last();
    height = children[0].height() + 1;
    int sum = 0;
    for (Subtree child : children) {
      sum += height == 1 ? 1 : child.size();
    }
    size = sum;
  }

  /** Builds a tree from at least one element. They are distinct and sorted. */
  static Branch of(List<? extends Subtree> level) {
    return (Branch) TREE.build(level);
  }

  /** The first child that does not end before the name, or else the last child. */
  int indexFor(byte[] name) {
    int low = 0;
    int high = children.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (children[middle].last().compareTo(name) >= 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  @Nullable Element find(byte[] name) {
    return switch (children[indexFor(name)]) {
      case Branch branch -> branch.find(name);
      case Element element -> element.compareTo(name) == 0 ? element : null;
    };
  }

  /** The element that has this many before it. */
  Element get(int rank) {
    int index = 0;
    int rest = rank;
    while (rest >= children[index].size()) {
      rest -= children[index++].size();
    }
    return children[index] instanceof Branch branch ? branch.get(rest) : children[index].last();
  }

  /** Returns a tree in which the element is added, or replaces the one of its name. */
  Branch with(Element element) {
    Subtree[] parts = put(element);
    return parts.length == 1 ? (Branch) parts[0] : new Branch(parts);
  }

  private Subtree[] put(Element element) {
    int index = indexFor(element.name);
    if (children[index] instanceof Branch branch) {
      return TREE.split(TREE.splice(children, index, 1, branch.put(element)));
    }
    int order = Element.compare(children[index].last(), element);
    return TREE.split(
        TREE.splice(children, order < 0 ? index + 1 : index, order == 0 ? 1 : 0, element));
  }

  /** Returns a tree without one of this tree's elements, which must not be its only one. */
  Branch without(Element element) {
    Subtree[] rest = remove(element);
    return rest.length == 1 && rest[0] instanceof Branch only ? only : new Branch(rest);
  }

  /** Returns the remaining children. */
  private Subtree[] remove(Element element) {
    int index = indexFor(element.name);
    if (!(children[index] instanceof Branch branch)) {
      return TREE.splice(children, index, 1);
    }
    return TREE.shrink(children, index, branch.remove(element));
  }

  @Override
  int size() {
    return size;
  }

  @Override
  int height() {
    return height;
  }

  @Override
  Element last() {
    return last;
  }
}
