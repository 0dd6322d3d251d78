package io.engramdb.node.search.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Keeps the branches of an immutable B+ tree balanced. No method changes an array that it is given.
 *
 * @param <S> a subtree: an element or a branch
 * @param create makes a branch, which keeps the array of its children
 */
public record Branches<S>(
    IntFunction<S[]> newArray, Function<S[], S> create, Function<S, S[]> childrenOf) {
  private static final int FANOUT = 32;

  /** Returns the root of a tree over at least one element. They are distinct and sorted. */
  public S build(List<? extends S> level) {
    List<S> parents = new ArrayList<>(level.size() / FANOUT + 1);
    for (int from = 0; from < level.size(); from += FANOUT) {
      int to = Math.min(level.size(), from + FANOUT);
      parents.add(create.apply(level.subList(from, to).toArray(newArray)));
    }
    return parents.size() == 1 ? parents.getFirst() : build(parents);
  }

  /** Distributes subtrees over at most two branches. */
  public S[] split(S[] items) {
    S[] parts = newArray.apply(Math.ceilDiv(items.length, FANOUT));
    if (parts.length == 1) {
      parts[0] = create.apply(items);
    } else if (parts.length == 2) {
      parts[0] = create.apply(Arrays.copyOf(items, items.length / 2));
      parts[1] = create.apply(Arrays.copyOfRange(items, items.length / 2, items.length));
    }
    return parts;
  }

  /** Returns the children after one has shrunk to this rest. A small one joins its neighbour. */
  public S[] shrink(S[] children, int index, S[] rest) {
    if (rest.length >= FANOUT / 4 || children.length == 1) {
      return splice(children, index, 1, split(rest));
    }
    S[] neighbour = childrenOf.apply(children[index == 0 ? 1 : index - 1]);
    S[] joined = splice(neighbour, index == 0 ? 0 : neighbour.length, 0, rest);
    return splice(children, Math.max(0, index - 1), 2, split(joined));
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  public final S[] splice(S[] items, int index, int removed, S... added) {
    S[] result = newArray.apply(items.length - removed + added.length);
    System.arraycopy(items, 0, result, 0, index);
    System.arraycopy(added, 0, result, index, added.length);
    int tail = index + removed;
    System.arraycopy(items, tail, result, index + added.length, items.length - tail);
    return result;
  }
}
