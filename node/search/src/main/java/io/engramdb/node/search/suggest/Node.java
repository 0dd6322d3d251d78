package io.engramdb.node.search.suggest;

import java.util.ArrayList;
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
  private static final int FANOUT = 32;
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
    if (level.isEmpty()) {
      return null;
    }
    List<Node> parents = new ArrayList<>(level.size() / FANOUT + 1);
    for (int from = 0; from < level.size(); from += FANOUT) {
      int to = Math.min(level.size(), from + FANOUT);
      parents.add(new Node(level.subList(from, to).toArray(Subtree[]::new)));
    }
    return parents.size() == 1 ? parents.getFirst() : of(parents);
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
      return split(splice(children, index, replaces ? 1 : 0, entry));
    }
    index = Math.min(index, children.length - 1);
    return split(splice(children, index, 1, ((Node) children[index]).put(entry)));
  }

  /** Returns the root of a tree without one of this tree's entries; null if that is empty. */
  @Nullable Node without(Suggestion entry) {
    Subtree[] rest = remove(entry);
    if (rest.length == 0) {
      return null;
    }
    return rest.length == 1 && rest[0] instanceof Node only ? only : new Node(rest);
  }

  /** Returns the remaining children. A child that gets small joins a neighbor. */
  private Subtree[] remove(Suggestion entry) {
    int index = indexFor(entry);
    if (height == 1) {
      return splice(children, index, 1);
    }
    Subtree[] rest = ((Node) children[index]).remove(entry);
    if (rest.length >= FANOUT / 4 || children.length == 1) {
      return splice(children, index, 1, split(rest));
    }
    Subtree[] neighbor = ((Node) children[index == 0 ? 1 : index - 1]).children;
    Subtree[] joined = splice(neighbor, index == 0 ? 0 : neighbor.length, 0, rest);
    return splice(children, Math.max(0, index - 1), 2, split(joined));
  }

  /** Distributes subtrees over at most two nodes. */
  private static Subtree[] split(Subtree[] items) {
    if (items.length <= FANOUT) {
      return items.length == 0 ? items : new Subtree[] {new Node(items)};
    }
    int half = items.length / 2;
    return new Subtree[] {
      new Node(Arrays.copyOf(items, half)), new Node(Arrays.copyOfRange(items, half, items.length))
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
