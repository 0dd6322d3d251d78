package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable B+ tree of encoded {@link Block}s, by their last timestamps. A change copies one
 * path. Nodes are removed when they are empty, but never merged.
 */
final class BlockTree {
  static final BlockTree EMPTY = new BlockTree(new long[0], new Object[0]);

  /** A block's share of the nodes, which are at least half full unless blocks were removed. */
  static final int BYTES_PER_BLOCK = 16 + 2 * ReferenceWidth.EXTRA_BYTES;

  private static final int MAX_CHILDREN = 32;

  /** The last timestamp of the oldest block; {@link Long#MAX_VALUE} if there is none. */
  final long firstBlockEnd;

  private final long[] lastTimes;

  /** Either all blocks or all nodes. */
  private final Object[] children;

  /** Whether a value is not NaN; null until a search has asked. Any thread may set it. */
  private @Nullable Boolean hasNumber;

  private BlockTree(long[] lastTimes, Object[] children) {
    this.lastTimes = lastTimes;
    this.children = children;
    if (children.length == 0) {
      firstBlockEnd = Long.MAX_VALUE;
    } else {
      firstBlockEnd = children[0] instanceof BlockTree node ? node.firstBlockEnd : lastTimes[0];
    }
  }

  long lastTime() {
    return children.length == 0 ? Samples.NONE : lastTimes[children.length - 1];
  }

  /** The first block that has a sample at or after the time. */
  byte @Nullable [] ceiling(long time) {
    int at = indexOf(time);
    if (at == children.length) {
      return null;
    }
    return children[at] instanceof BlockTree node ? node.ceiling(time) : (byte[]) children[at];
  }

  /** The last block that has a sample at or before the time. */
  byte @Nullable [] floor(long time) {
    for (int at = Math.min(indexOf(time), children.length - 1); at >= 0; at--) {
      byte[] block =
          children[at] instanceof BlockTree node ? node.floor(time) : (byte[]) children[at];
      if (block != null && Block.firstTime(block) <= time) {
        return block;
      }
    }
    return null;
  }

  /** As {@link #ceiling}, but skips the blocks that have only NaN. */
  byte @Nullable [] ceilingWithNumber(long time) {
    for (int at = indexOf(time); at < children.length; at++) {
      byte[] block =
          children[at] instanceof BlockTree node
              ? (node.hasNumber() ? node.ceilingWithNumber(time) : null)
              : (byte[]) children[at];
      if (block != null && hasNumber(block)) {
        return block;
      }
    }
    return null;
  }

  /** As {@link #floor}, but skips the blocks that have only NaN. */
  byte @Nullable [] floorWithNumber(long time) {
    for (int at = Math.min(indexOf(time), children.length - 1); at >= 0; at--) {
      byte[] block =
          children[at] instanceof BlockTree node
              ? (node.hasNumber() ? node.floorWithNumber(time) : null)
              : (byte[]) children[at];
      if (block != null && Block.firstTime(block) <= time && hasNumber(block)) {
        return block;
      }
    }
    return null;
  }

  private boolean hasNumber() {
    Boolean known = hasNumber;
    if (known == null) {
      known = false;
      for (int at = 0; !known && at < children.length; at++) {
        known =
            children[at] instanceof BlockTree node
                ? node.hasNumber()
                : hasNumber((byte[]) children[at]);
      }
      hasNumber = known;
    }
    return known;
  }

  private static boolean hasNumber(byte[] block) {
    return Block.nans(block) < Block.count(block);
  }

  /** Whether more than that many blocks overlap an inclusive range. */
  boolean hasMoreThan(long blocks, long first, long last) {
    long left = blocks;
    byte[] block = ceiling(first);
    while (block != null && Block.firstTime(block) <= last && --left >= 0) {
      block = Block.lastTime(block) < last ? ceiling(Block.lastTime(block) + 1) : null;
    }
    return left < 0;
  }

  /** The number of this node's children. */
  int size() {
    return children.length;
  }

  /** A block or a node. */
  Object child(int index) {
    return children[index];
  }

  long lastTimeOf(int index) {
    return lastTimes[index];
  }

  void forEach(Consumer<byte[]> action) {
    for (Object child : children) {
      if (child instanceof BlockTree node) {
        node.forEach(action);
      } else {
        action.accept((byte[]) child);
      }
    }
  }

  /** Replaces or removes the block that ends at a time, or inserts one if there is none. */
  BlockTree with(long lastTime, byte @Nullable [] block) {
    BlockTree root = change(lastTime, block);
    if (root.children.length > MAX_CHILDREN) {
      return EMPTY.splice(0, 0, root.parts());
    }
    while (root.children.length == 1 && root.children[0] instanceof BlockTree only) {
      root = only;
    }
    return root;
  }

  /** The result may be empty, or have one child too many. */
  private BlockTree change(long lastTime, byte @Nullable [] block) {
    int at = indexOf(lastTime);
    if (children.length > 0 && children[0] instanceof BlockTree) {
      at = Math.min(at, children.length - 1);
      return splice(at, 1, ((BlockTree) children[at]).change(lastTime, block).parts());
    }
    int removed = at < children.length && lastTimes[at] == lastTime ? 1 : 0;
    return splice(at, removed, block == null ? EMPTY.children : new Object[] {block});
  }

  /** The nodes of a permitted size that replace this one. */
  private Object[] parts() {
    int size = children.length;
    if (size > MAX_CHILDREN) {
      return new Object[] {slice(0, size / 2), slice(size / 2, size)};
    }
    return size == 0 ? children : new Object[] {this};
  }

  private BlockTree slice(int from, int to) {
    return new BlockTree(
        Arrays.copyOfRange(lastTimes, from, to), Arrays.copyOfRange(children, from, to));
  }

  private BlockTree splice(int at, int removed, Object[] added) {
    int size = children.length - removed + added.length;
    int rest = children.length - at - removed;
    long[] times = Arrays.copyOf(lastTimes, size);
    Object[] items = Arrays.copyOf(children, size);
    System.arraycopy(lastTimes, at + removed, times, size - rest, rest);
    System.arraycopy(children, at + removed, items, size - rest, rest);
    for (int i = 0; i < added.length; i++) {
      items[at + i] = added[i];
      times[at + i] =
          added[i] instanceof BlockTree node ? node.lastTime() : Block.lastTime((byte[]) added[i]);
    }
    return new BlockTree(times, items);
  }

  private int indexOf(long time) {
    return Block.indexOf(lastTimes, 0, lastTimes.length, time);
  }
}
