package io.engramdb.node.search.vectorset;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Visits the elements of a tree in their order. Later changes of the set do not affect it. */
final class Cursor {
  /** What is left, as whole subtrees. */
  private final ArrayDeque<Subtree> ahead = new ArrayDeque<>();

  Cursor(Subtree root) {
    ahead.push(root);
  }

  /** Starts at a name, or after it. */
  Cursor(Branch root, byte[] name, boolean inclusive) {
    Subtree subtree = root;
    while (subtree instanceof Branch branch) {
      int index = branch.indexFor(name);
      pushChildren(branch, index + 1);
      subtree = branch.children[index];
    }
    if (subtree.last().compareTo(name) >= (inclusive ? 0 : 1)) {
      ahead.push(subtree);
    }
  }

  @Nullable Element next() {
    while (ahead.peek() instanceof Branch) {
      open();
    }
    return (Element) ahead.poll();
  }

  /** The next subtree, which the caller may {@link #skip} or, if it is a branch, {@link #open}. */
  @Nullable Subtree peek() {
    return ahead.peek();
  }

  void skip() {
    ahead.pop();
  }

  void open() {
    pushChildren((Branch) ahead.pop(), 0);
  }

  private void pushChildren(Branch branch, int from) {
    for (int i = branch.children.length - 1; i >= from; i--) {
      ahead.push(branch.children[i]);
    }
  }
}
