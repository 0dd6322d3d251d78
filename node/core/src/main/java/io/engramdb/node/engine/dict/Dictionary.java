package io.engramdb.node.engine.dict;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.ReferenceWidth;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A chained hash table of objects. It grows and shrinks a bucket at a time ({@link LinearHashing}),
 * keeps its buckets in pages, and can be scanned with a cursor while it changes.
 *
 * <p>The cursor counts with its bits reversed, so that a bucket visited before a resize is not
 * needed again after it: whatever is in the dictionary during a whole scan is returned at least
 * once. Algorithm: Pieter Noordhuis, in Redis {@code dict.c}. All operations O(1) expected. Shard
 * thread only.
 */
public final class Dictionary<N extends DictNode> {

  /** Heap bytes of a dictionary without its buckets. */
  public static final int OBJECT_BYTES = 40 + ReferenceWidth.widening(Dictionary.class);

  private static final int INITIAL_BUCKETS = 4;
  private static final int PAGE_BITS = 12;
  private static final int PAGE_BUCKETS = 1 << PAGE_BITS;

  /** The first page doubles until it is full. The others are allocated whole. */
  private @Nullable DictNode[][] pages = {new DictNode[INITIAL_BUCKETS]};

  private int buckets = INITIAL_BUCKETS;
  private int size;

  public int size() {
    return size;
  }

  /** The buckets that are allocated, for memory accounting. */
  public long weighedBuckets() {
    return (long) pages.length * pages[0].length;
  }

  private @Nullable DictNode head(int bucket) {
    return pages[bucket >>> PAGE_BITS][bucket & (PAGE_BUCKETS - 1)];
  }

  private void setHead(int bucket, @Nullable DictNode node) {
    pages[bucket >>> PAGE_BITS][bucket & (PAGE_BUCKETS - 1)] = node;
  }

  /** The node with that key, or null. */
  public @Nullable N find(int hash, byte[] buffer, int offset, int length) {
    DictNode node = head(LinearHashing.bucketOf(hash, buckets));
    while (node != null && !node.matches(hash, buffer, offset, length)) {
      node = node.next;
    }
    return node == null ? null : cast(node);
  }

  /** Adds a node whose key must not be present (the caller has looked). */
  public void add(N node) {
    link(node);
    size++;
    if (size > buckets) {
      split();
    }
  }

  private void link(DictNode node) {
    int bucket = LinearHashing.bucketOf(node.hash, buckets);
    node.next = head(bucket);
    setHead(bucket, node);
  }

  /** Removes exactly this node; it must be present. */
  public void remove(N node) {
    Invariant.check(unlink(node), "removed a node that is not in the dictionary");
    size--;
    while (buckets > INITIAL_BUCKETS && LinearHashing.isSparse(size, buckets)) {
      merge();
    }
  }

  private boolean unlink(DictNode node) {
    int bucket = LinearHashing.bucketOf(node.hash, buckets);
    DictNode previous = null;
    for (DictNode at = head(bucket); at != null; at = at.next) {
      if (at == node) {
        if (previous == null) {
          setHead(bucket, at.next);
        } else {
          previous.next = at.next;
        }
        at.next = null;
        return true;
      }
      previous = at;
    }
    return false;
  }

  private void split() {
    if (buckets == weighedBuckets()) {
      if (buckets < PAGE_BUCKETS) {
        pages[0] = Arrays.copyOf(pages[0], 2 * buckets);
      } else {
        pages = Arrays.copyOf(pages, pages.length + 1);
        pages[pages.length - 1] = new DictNode[PAGE_BUCKETS];
      }
    }
    relink(LinearHashing.parentOf(buckets++));
  }

  private void merge() {
    relink(--buckets);
    if (pages.length > 1) {
      if (buckets <= weighedBuckets() - PAGE_BUCKETS) {
        pages = Arrays.copyOf(pages, pages.length - 1);
      }
    } else if (buckets <= pages[0].length / 2) {
      pages[0] = Arrays.copyOf(pages[0], pages[0].length / 2);
    }
  }

  /** Moves the nodes of a bucket to where the present number of buckets puts them. */
  private void relink(int bucket) {
    DictNode node = head(bucket);
    setHead(bucket, null);
    while (node != null) {
      DictNode following = node.next;
      link(node);
      node = following;
    }
  }

  /**
   * Visits the nodes of one bucket. The visitor must not change the dictionary.
   *
   * @param cursor 0 at first, then what the previous call returned
   * @return the next cursor, 0 when everything was visited
   */
  public long scan(long cursor, Consumer<? super N> visitor) {
    if (size == 0) {
      return 0;
    }
    int bucket = LinearHashing.bucketOf((int) cursor, buckets);
    for (DictNode node = head(bucket); node != null; node = node.next) {
      visitor.accept(cast(node));
    }
    return LinearHashing.nextCursor(cursor, buckets);
  }

  /** Visits every node. The visitor must not change the dictionary, but may look up in it. */
  public void forEach(Consumer<? super N> visitor) {
    forEachWhile(
        node -> {
          visitor.accept(node);
          return true;
        });
  }

  /** As {@link #forEach}, until the visitor has seen enough. */
  public void forEachWhile(Predicate<? super N> visitor) {
    for (int bucket = 0; bucket < buckets; bucket++) {
      for (DictNode node = head(bucket); node != null; node = node.next) {
        if (!visitor.test(cast(node))) {
          return;
        }
      }
    }
  }

  /** Checks that every node is in its bucket and counted; walks everything. */
  public void validate() {
    long found = 0;
    for (int bucket = 0; bucket < buckets; bucket++) {
      for (DictNode node = head(bucket); node != null; node = node.next) {
        Invariant.check(
            LinearHashing.bucketOf(node.hash, buckets) == bucket,
            "a node is in the wrong bucket %d",
            bucket);
        Invariant.check(
            ByteHash.of(node.key, 0, node.key.length) == node.hash, "a node has a wrong hash");
        found++;
      }
    }
    Invariant.check(found == size, "found %d nodes, counted %d", found, size);
  }

  /** Adds one to the cursor's bits under the mask, counted from the highest bit down. */
  public static long nextCursor(long cursor, long mask) {
    long at = cursor | ~mask;
    return Long.reverse(Long.reverse(at) + 1);
  }

  @SuppressWarnings("unchecked")
  private N cast(DictNode node) {
    return (N) node;
  }
}
