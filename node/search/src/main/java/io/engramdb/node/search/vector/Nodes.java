package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.search.columns.IntColumn;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The distinct vectors of an index, by id and by hash. Codes and links are arrays of their own, so
 * a removal returns their memory without renumbering any node.
 *
 * <p>Only {@link #setState} and {@link #free} may run beside queries. Every getter accepts any id,
 * because a query may follow a link to a node that has just been freed.
 */
final class Nodes {
  static final int NONE = -1;

  static final byte FREE = 0;

  /** Has documents, and is found by scanning. All nodes of a FLAT index stay in this state. */
  static final byte UNLINKED = 1;

  static final byte LINKED = 2;

  /** Has no documents. Walks pass through it until the links to it are repaired. */
  static final byte DEAD = 3;

  /** Has a hash and links from a graph file, and waits for its vector. */
  static final byte SAVED = 4;

  /** A slot in a page, and a share of the hash table. */
  static final int SLOT_BYTES = 27 + 3 * ReferenceWidth.EXTRA_BYTES;

  private static final int STATE_MASK = 7;

  /** A flag beside the state: the keyspace does not account for the blob. */
  private static final int OWNS_BLOB = 8;

  private static final int SHIFT = 9;
  private static final int PAGE_SIZE = 1 << SHIFT;
  private static final int MASK = PAGE_SIZE - 1;
  private static final int PAGE_BYTES = (13 + 3 * ReferenceWidth.BYTES) * PAGE_SIZE + 160;
  private static final int NODES_PER_BUCKET = 2;
  private static final Page EMPTY = new Page();

  private static final class Page {
    final byte[] @Nullable [] codes = new byte[PAGE_SIZE][];
    final byte[] @Nullable [] blobs = new byte[PAGE_SIZE][];
    final int[] @Nullable [] links = new int[PAGE_SIZE][];
    final long[] hashes = new long[PAGE_SIZE];
    final int[] nextInBucket = new int[PAGE_SIZE];
    final byte[] states = new byte[PAGE_SIZE];
    int used;
  }

  private final Geometry space;
  private final RoaringBitmap freeIds = new RoaringBitmap();
  private Page[] pages = new Page[0];
  private int end;
  private long contentBytes;

  /** The first node of each bucket, plus 1. Linear hashing grows it by one bucket at a time. */
  private final IntColumn buckets = new IntColumn();

  /** Keeps clients from choosing vectors that share a bucket. */
  private final long multiplier = ThreadLocalRandom.current().nextLong() | 1;

  private int bucketCount = 1;
  private int listed;

  Nodes(Geometry space) {
    this.space = space;
  }

  /** All ids are below this. */
  int end() {
    return end;
  }

  /** The number of nodes that are neither free nor dead. */
  int size() {
    return listed;
  }

  int codeBytes() {
    return space.codeBytes();
  }

  private Page page(int node) {
    int number = node >>> SHIFT;
    Page[] all = pages;
    return number < all.length ? all[number] : EMPTY;
  }

  byte @Nullable [] code(int node) {
    return page(node).codes[node & MASK];
  }

  byte @Nullable [] blob(int node) {
    return page(node).blobs[node & MASK];
  }

  int @Nullable [] links(int node) {
    return page(node).links[node & MASK];
  }

  long hash(int node) {
    return page(node).hashes[node & MASK];
  }

  int state(int node) {
    return page(node).states[node & MASK] & STATE_MASK;
  }

  void setState(int node, byte state) {
    byte[] states = page(node).states;
    states[node & MASK] = (byte) ((states[node & MASK] & OWNS_BLOB) | state);
  }

  /** Creates a node with the lowest free id. */
  int add(byte state, long hash, int @Nullable [] links) {
    int node = freeIds.isEmpty() ? end : freeIds.first();
    addAt(node, state, hash, links);
    return node;
  }

  /** Creates a node with an id that is free or not below {@link #end}. */
  void addAt(int node, byte state, long hash, int @Nullable [] links) {
    if (node < end) {
      freeIds.remove(node);
    } else {
      freeIds.add((long) end, (long) node);
      end = node + 1;
    }
    int number = node >>> SHIFT;
    if (number >= pages.length) {
      int oldLength = pages.length;
      pages = Arrays.copyOf(pages, number + number / 2 + 1);
      Arrays.fill(pages, oldLength, pages.length, EMPTY);
    }
    if (pages[number].used == 0) {
      pages[number] = new Page();
      contentBytes += PAGE_BYTES;
    }
    Page page = pages[number];
    page.used++;
    page.states[node & MASK] = state;
    page.hashes[node & MASK] = hash;
    page.links[node & MASK] = links;
    contentBytes += linkBytes(links);
    if (state != DEAD) {
      list(node);
    }
  }

  /** Gives a node its vector, or replaces that by an equivalent one. */
  void setVector(int node, PreparedVector vector) {
    Page page = page(node);
    if (page.codes[node & MASK] == null) {
      contentBytes += space.codeHeapBytes();
      page.codes[node & MASK] = vector.code;
    } else if (space.codeHeapBytes() == 0) {
      page.codes[node & MASK] = vector.blob;
    }
    page.blobs[node & MASK] = vector.blob;
    setOwnsBlob(node, !vector.shared);
  }

  void setOwnsBlob(int node, boolean owns) {
    byte[] states = page(node).states;
    if (owns != ((states[node & MASK] & OWNS_BLOB) != 0)) {
      states[node & MASK] = (byte) (states[node & MASK] ^ OWNS_BLOB);
      contentBytes += owns ? space.blobHeapBytes() : -space.blobHeapBytes();
    }
  }

  /** Makes a node dead, so that {@link #find} no longer returns it. */
  void retire(int node) {
    int bucket = bucketOf(hash(node));
    int current = first(bucket);
    if (current == node) {
      buckets.set(bucket, next(node) + 1);
    } else {
      while (next(current) != node) {
        current = next(current);
      }
      page(current).nextInBucket[current & MASK] = next(node);
    }
    listed--;
    setState(node, DEAD);
  }

  /** Releases a dead node. Its id is reused only under the write lock. */
  void free(int node) {
    setOwnsBlob(node, false);
    Page page = page(node);
    contentBytes -= linkBytes(links(node)) + (code(node) == null ? 0 : space.codeHeapBytes());
    page.states[node & MASK] = FREE;
    page.codes[node & MASK] = null;
    page.blobs[node & MASK] = null;
    page.links[node & MASK] = null;
    freeIds.add(node);
    if (--page.used == 0) {
      pages[node >>> SHIFT] = EMPTY;
      contentBytes -= PAGE_BYTES;
    }
  }

  /** Returns the node of an equivalent vector, a saved node with its hash, or {@link #NONE}. */
  int find(PreparedVector vector) {
    for (int node = first(bucketOf(vector.hash)); node != NONE; node = next(node)) {
      if (hash(node) == vector.hash) {
        byte[] blob = blob(node);
        if (blob == null || space.equivalent(blob, vector.blob)) {
          return node;
        }
      }
    }
    return NONE;
  }

  long heapBytes() {
    return contentBytes + 4L * pages.length + buckets.heapBytes() + (end - listed) / Byte.SIZE;
  }

  private static long linkBytes(int @Nullable [] links) {
    return links == null ? 0 : HeapCost.ofArray(4L * links.length);
  }

  private void list(int node) {
    push(node);
    if (++listed > NODES_PER_BUCKET * bucketCount) {
      int split = bucketCount - Integer.highestOneBit(bucketCount);
      bucketCount++;
      int current = first(split);
      buckets.set(split, 0);
      while (current != NONE) {
        int next = next(current);
        push(current);
        current = next;
      }
    }
  }

  private void push(int node) {
    int bucket = bucketOf(hash(node));
    page(node).nextInBucket[node & MASK] = first(bucket);
    buckets.set(bucket, node + 1);
  }

  private int bucketOf(long hash) {
    int half = Integer.highestOneBit(bucketCount);
    int bucket = (int) Long.reverse(hash * multiplier) & (2 * half - 1);
    return bucket < bucketCount ? bucket : bucket - half;
  }

  private int first(int bucket) {
    return buckets.get(bucket) - 1;
  }

  private int next(int node) {
    return page(node).nextInBucket[node & MASK];
  }
}
