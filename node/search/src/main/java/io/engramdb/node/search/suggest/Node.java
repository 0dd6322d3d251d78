package io.engramdb.node.search.suggest;

import io.engramdb.node.search.model.Branches;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node of an immutable B+ tree, with at least one child. A change copies one path, so copies and
 * snapshots share all other nodes.
 */
final class Node extends Subtree {
  private static final Branches<Subtree> TREE =
      new Branches<>(Subtree[]::new, Node::new, branch -> ((Node) branch).children);
  private static final int MAX_LENGTHS = 64;

  final Subtree[] children;

  /** The highest score of each length from the least on. The last also covers all greater ones. */
  final float[] bestScores;

  private final Suggestion first;
  private final Suggestion last;
  private final int height;
  private final int minLength;
  private final int maxLength;

  private Node(Subtree... children) {
    this.children = children;
    first = children[0].first();
    last = children[children.length - 1].last();
    height = children[0].height() + 1;
    int shortest = Integer.MAX_VALUE;
    int longest = 0;
    for (Subtree child : children) {
      shortest = Math.min(shortest, child.minLength());
      longest = Math.max(longest, child.maxLength());
    }
    minLength = shortest;
    maxLength = longest;
    bestScores = new float[Math.min(MAX_LENGTHS, longest - shortest + 1)];
    Arrays.fill(bestScores, Float.NEGATIVE_INFINITY);
    for (Subtree child : children) {
      if (child instanceof Node node) {
        for (int i = 0; i < node.bestScores.length; i++) {
          raise(node.minLength + i, node.bestScores[i]);
        }
      } else {
        raise(child.minLength(), child.first().score);
      }
    }
  }

  private void raise(int length, float score) {
    int index = Math.min(length - minLength, bestScores.length - 1);
    if (score > bestScores[index]) {
      bestScores[index] = score;
    }
  }

  /** Builds a tree from distinct entries in their order. */
  static @Nullable Node of(List<? extends Subtree> level) {
    return level.isEmpty() ? null : (Node) TREE.build(level);
  }

  /** Returns the first entry that passes a test, which all later entries must pass too. */
  @Nullable Suggestion firstThat(Predicate<Suggestion> test) {
    int index = firstEndingWith(test);
    if (index == children.length) {
      return null;
    }
    return children[index] instanceof Node node ? node.firstThat(test) : children[index].first();
  }

  private int firstEndingWith(Predicate<Suggestion> test) {
    int low = 0;
    int high = children.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(children[middle].last())) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private int indexFor(Suggestion entry) {
    return firstEndingWith(each -> Suggestion.compare(each, entry) >= 0);
  }

  /** Returns the root of a tree in which the entry is added or replaces the one of its text. */
  Node with(Suggestion entry) {
    Subtree[] parts = put(entry);
    return parts.length == 1 ? (Node) parts[0] : new Node(parts);
  }

  /** Returns one or two nodes. */
  private Subtree[] put(Suggestion entry) {
    int index = indexFor(entry);
    if (height == 1) {
      boolean replaces =
          index < children.length && Suggestion.compare(children[index].first(), entry) == 0;
      return TREE.split(TREE.splice(children, index, replaces ? 1 : 0, entry));
    }
    index = Math.min(index, children.length - 1);
    return TREE.split(TREE.splice(children, index, 1, ((Node) children[index]).put(entry)));
  }

  /** Returns the root of a tree without one of this tree's entries; null if that is empty. */
  @Nullable Node without(Suggestion entry) {
    Subtree[] rest = remove(entry);
    if (rest.length == 0) {
      return null;
    }
    return rest.length == 1 && rest[0] instanceof Node only ? only : new Node(rest);
  }

  /** Returns the remaining children. */
  private Subtree[] remove(Suggestion entry) {
    int index = indexFor(entry);
    if (height == 1) {
      return TREE.splice(children, index, 1);
    }
    return TREE.shrink(children, index, ((Node) children[index]).remove(entry));
  }

  void forEach(Consumer<Suggestion> action) {
    for (Subtree child : children) {
      switch (child) {
        case Node node -> node.forEach(action);
        case Suggestion entry -> action.accept(entry);
      }
    }
  }

  @Override
  Suggestion first() {
    return first;
  }

  @Override
  Suggestion last() {
    return last;
  }

  @Override
  int height() {
    return height;
  }

  @Override
  int minLength() {
    return minLength;
  }

  @Override
  int maxLength() {
    return maxLength;
  }
}
