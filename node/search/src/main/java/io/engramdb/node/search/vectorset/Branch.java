package io.engramdb.node.search.vectorset;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of an immutable B+ tree of elements, in the order of their names. It has at least one
 * child. A change copies one path, so copies and snapshots share all other branches.
 */
final class Branch extends Subtree {
  private static final int FANOUT = 32;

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
    List<Branch> parents = new ArrayList<>(level.size() / FANOUT + 1);
    for (int from = 0; from < level.size(); from += FANOUT) {
      int to = Math.min(level.size(), from + FANOUT);
      parents.add(new Branch(level.subList(from, to).toArray(Subtree[]::new)));
    }
    return parents.size() == 1 ? parents.getFirst() : of(parents);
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
      return divide(splice(children, index, 1, branch.put(element)));
    }
    int order = Element.compare(children[index].last(), element);
    return divide(splice(children, order < 0 ? index + 1 : index, order == 0 ? 1 : 0, element));
  }

  /** Returns a tree without one of this tree's elements, which must not be its only one. */
  Branch without(Element element) {
    Subtree[] rest = remove(element);
    return rest.length == 1 && rest[0] instanceof Branch only ? only : new Branch(rest);
  }

  /** Returns the remaining children. A child that gets small joins its neighbour. */
  private Subtree[] remove(Element element) {
    int index = indexFor(element.name);
    if (!(children[index] instanceof Branch branch)) {
      return splice(children, index, 1);
    }
    Subtree[] rest = branch.remove(element);
    if (rest.length >= FANOUT / 4 || children.length == 1) {
      return splice(children, index, 1, divide(rest));
    }
    Subtree[] neighbour = ((Branch) children[index == 0 ? 1 : index - 1]).children;
    Subtree[] joined = splice(neighbour, index == 0 ? 0 : neighbour.length, 0, rest);
    return splice(children, Math.max(0, index - 1), 2, divide(joined));
  }

  /** Distributes subtrees over at most two branches. */
  private static Subtree[] divide(Subtree[] items) {
    if (items.length <= FANOUT) {
      return items.length == 0 ? items : new Subtree[] {new Branch(items)};
    }
    int half = items.length / 2;
    return new Subtree[] {
      new Branch(Arrays.copyOf(items, half)),
      new Branch(Arrays.copyOfRange(items, half, items.length))
    };
  }

  private static Subtree[] splice(Subtree[] items, int index, int removed, Subtree... added) {
    Subtree[] result = new Subtree[items.length - removed + added.length];
    System.arraycopy(items, 0, result, 0, index);
    System.arraycopy(added, 0, result, index, added.length);
    int tail = index + removed;
    System.arraycopy(items, tail, result, index + added.length, items.length - tail);
    return result;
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
