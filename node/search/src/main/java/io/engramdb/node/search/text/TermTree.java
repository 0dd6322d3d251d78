package io.engramdb.node.search.text;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.HeapSize;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Terms in the order of their bytes, as a B+ tree. Nodes hold the first seven bytes of each key, so
 * that a search seldom reads a term. Unlike a hash table, it never resizes as a whole.
 */
final class TermTree {
  private static final int FANOUT = 64;
  private static final int PREFIX_BYTES = 7;
  private static final long NODE_BYTES =
      24 + HeapCost.ofTable(8L * FANOUT) + HeapSize.ofReferences(FANOUT);

  private @Nullable Node root;
  private long nodeCount;

  /** Its items are all terms or all nodes. The key of a node is that of its first term. */
  private static final class Node {
    final long[] prefixes = new long[FANOUT];
    final @Nullable Object[] items = new Object[FANOUT];
    final boolean leaf;
    int size;

    Node(boolean leaf) {
      this.leaf = leaf;
    }

    Node child(int index) {
      return (Node) Objects.requireNonNull(items[index]);
    }

    Term firstTerm(int index) {
      return leaf ? (Term) Objects.requireNonNull(items[index]) : child(index).firstTerm(0);
    }

    /** Has the result of {@link Arrays#binarySearch}. */
    int search(byte[] key, long prefix) {
      int low = 0;
      int high = size - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        int order = Long.compare(prefixes[middle], prefix);
        if (order == 0 && key.length > PREFIX_BYTES) {
          order = Arrays.compareUnsigned(firstTerm(middle).text, key);
        }
        if (order < 0) {
          low = middle + 1;
        } else if (order > 0) {
          high = middle - 1;
        } else {
          return middle;
        }
      }
      return -low - 1;
    }

    /** The child that holds a key or would receive it. */
    int childIndex(byte[] key, long prefix) {
      int found = search(key, prefix);
      return found >= 0 ? found : Math.max(0, -found - 2);
    }

    void insert(int index, long prefix, Object item) {
      System.arraycopy(prefixes, index, prefixes, index + 1, size - index);
      System.arraycopy(items, index, items, index + 1, size - index);
      prefixes[index] = prefix;
      items[index] = item;
      size++;
    }

    void delete(int index) {
      size--;
      System.arraycopy(prefixes, index + 1, prefixes, index, size - index);
      System.arraycopy(items, index + 1, items, index, size - index);
      items[size] = null;
    }

    /** Moves the items from an index on to the end of another node. */
    void moveTail(int from, Node target) {
      System.arraycopy(prefixes, from, target.prefixes, target.size, size - from);
      System.arraycopy(items, from, target.items, target.size, size - from);
      Arrays.fill(items, from, size, null);
      target.size += size - from;
      size = from;
    }
  }

  long heapBytes() {
    return nodeCount * NODE_BYTES;
  }

  @Nullable Term get(byte[] text) {
    Node node = root;
    if (node == null) {
      return null;
    }
    long prefix = prefix(text);
    while (!node.leaf) {
      node = node.child(node.childIndex(text, prefix));
    }
    int found = node.search(text, prefix);
    return found < 0 ? null : node.firstTerm(found);
  }

  /** Adds a term whose text is new. */
  void add(Term term) {
    Node top = root == null ? newNode(true) : root;
    add(top, term, prefix(term.text));
    if (top.size == FANOUT) {
      Node parent = newNode(false);
      parent.insert(0, top.prefixes[0], top);
      split(parent, 0);
      top = parent;
    }
    root = top;
  }

  private void add(Node node, Term term, long prefix) {
    if (node.leaf) {
      node.insert(-node.search(term.text, prefix) - 1, prefix, term);
      return;
    }
    int index = node.childIndex(term.text, prefix);
    Node child = node.child(index);
    add(child, term, prefix);
    node.prefixes[index] = child.prefixes[0];
    if (child.size == FANOUT) {
      split(node, index);
    }
  }

  private void split(Node parent, int index) {
    Node left = parent.child(index);
    Node right = newNode(left.leaf);
    left.moveTail(FANOUT / 2, right);
    parent.insert(index + 1, right.prefixes[0], right);
  }

  /** Removes a term that is in the tree. */
  void remove(Term term) {
    Node top = Objects.requireNonNull(root);
    remove(top, term.text, prefix(term.text));
    while (!top.leaf && top.size == 1) {
      top = top.child(0);
      nodeCount--;
    }
    if (top.size == 0) {
      nodeCount--;
    }
    root = top.size == 0 ? null : top;
  }

  private void remove(Node node, byte[] text, long prefix) {
    if (node.leaf) {
      node.delete(node.search(text, prefix));
      return;
    }
    int index = node.childIndex(text, prefix);
    Node child = node.child(index);
    remove(child, text, prefix);
    if (child.size == 0) {
      node.delete(index);
      nodeCount--;
      return;
    }
    node.prefixes[index] = child.prefixes[0];
    if (child.size < FANOUT / 2 && !mergeWithNext(node, index)) {
      mergeWithNext(node, index - 1);
    }
  }

  private boolean mergeWithNext(Node parent, int index) {
    if (index < 0
        || index + 1 == parent.size
        || parent.child(index).size + parent.child(index + 1).size > FANOUT * 3 / 4) {
      return false;
    }
    parent.child(index + 1).moveTail(0, parent.child(index));
    parent.delete(index + 1);
    nodeCount--;
    return true;
  }

  /** Visits the terms from a key on, in order, until the visitor returns false. */
  void visitFrom(byte[] key, Predicate<Term> visitor) {
    if (root != null) {
      visit(root, key, visitor);
    }
  }

  private static boolean visit(Node node, byte @Nullable [] from, Predicate<Term> visitor) {
    int first = 0;
    if (from != null && node.leaf) {
      int found = node.search(from, prefix(from));
      first = found >= 0 ? found : -found - 1;
    } else if (from != null) {
      first = node.childIndex(from, prefix(from));
    }
    for (int i = first; i < node.size; i++) {
      boolean more =
          node.leaf
              ? visitor.test(node.firstTerm(i))
              : visit(node.child(i), i == first ? from : null, visitor);
      if (!more) {
        return false;
      }
    }
    return true;
  }

  private Node newNode(boolean leaf) {
    nodeCount++;
    return new Node(leaf);
  }

  /** The first bytes and the length, as a number that orders short keys completely. */
  private static long prefix(byte[] text) {
    long prefix = Math.min(text.length, PREFIX_BYTES + 1);
    int length = Math.min(text.length, PREFIX_BYTES);
    for (int i = 0; i < length; i++) {
      prefix |= (text[i] & 0xffL) << (56 - 8 * i);
    }
    return prefix ^ Long.MIN_VALUE;
  }
}
