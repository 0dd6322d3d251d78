package io.engramdb.node.engine.value;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Turns the chunks of a list or the blocks of a stream into the listpacks of an RDB file. */
@NullMarked
public final class PackedNodes {
  /** The result of {@link #largestBytes} for a value that must be written element by element. */
  public static final int UNSUITABLE = -1;

  /**
   * A reader may refuse a node that exceeds {@code proto-max-bulk-len}, which is at least 1 MB.
   * Only a stream's entry has no smaller form than its own node.
   */
  private static final int MAX_NODE_BYTES = 512 << 10;

  private static final int HEADER_BYTES = 6;
  private static final int UNKNOWN_COUNT = 0xFFFF;
  private static final byte END = (byte) 0xFF;

  /** The integer 0 as an element. */
  private static final byte[] ZERO = {0, 1};

  /** Receives each node in an array that the next one overwrites. */
  public interface Sink {
    /**
     * Takes one node.
     *
     * @param id the id of a stream's node
     * @param items its list elements or stream entries
     */
    void node(StreamId id, byte[] listpack, int sizeBytes, int items) throws IOException;
  }

  private final byte[] node;
  private int size;

  /** Creates a buffer for a value, given its {@link #largestBytes}. */
  public PackedNodes(int largestBytes) {
    node = new byte[largestBytes];
  }

  /** The size of the largest node, or {@link #UNSUITABLE}. O(chunks). */
  public static int largestBytes(ListValue list) {
    long largest = 0;
    for (int i = 0; i < list.chunkCount(); i++) {
      largest = Math.max(largest, list.chunk(i).formatBytes());
    }
    return largest > MAX_NODE_BYTES ? UNSUITABLE : (int) largest;
  }

  /** The size of the largest node, or {@link #UNSUITABLE}. O(blocks). */
  public static int largestBytes(StreamValue stream) {
    long largest = 0;
    for (StreamBlock block : stream.blocks()) {
      if (block.formatBytes() > MAX_NODE_BYTES && block.places() > 1) {
        return UNSUITABLE;
      }
      largest = Math.max(largest, block.formatBytes());
    }
    return Math.toIntExact(largest);
  }

  public void forEach(ListValue list, Sink sink) throws IOException {
    for (int i = 0; i < list.chunkCount(); i++) {
      Listpack chunk = list.chunk(i);
      copyWhole(chunk);
      sink.node(StreamId.MIN, node, size, chunk.count());
    }
  }

  /** Omits deleted entries, so their values do not leave the server. */
  public void forEach(StreamValue stream, Sink sink) throws IOException {
    for (StreamBlock block : stream.blocks()) {
      if (block.places() == block.count()) {
        copyWhole(block.pack());
      } else {
        copyLiveEntries(block);
      }
      sink.node(new StreamId(block.ms, block.seq), node, size, block.count());
    }
  }

  private void copyWhole(Listpack pack) {
    size = HEADER_BYTES;
    append(pack.array(), pack.first(), pack.end());
    finish(pack.count());
  }

  private void copyLiveEntries(StreamBlock block) {
    Listpack pack = block.pack();
    int deletedCountAt = pack.next(pack.first());
    int at = block.firstEntry();
    size = HEADER_BYTES;
    append(pack.array(), pack.first(), deletedCountAt);
    append(ZERO, 0, ZERO.length);
    append(pack.array(), pack.next(deletedCountAt), at);
    int elements = pack.count();
    while (at < block.end()) {
      int next = block.nextEntry(at);
      if (block.isDeleted(at)) {
        elements -= block.elements(at) + 1;
      } else {
        append(pack.array(), at, next);
      }
      at = next;
    }
    finish(elements);
  }

  private void append(byte[] bytes, int from, int to) {
    System.arraycopy(bytes, from, node, size, to - from);
    size += to - from;
  }

  private void finish(int elements) {
    node[size++] = END;
    long header = ((long) Math.min(elements, UNKNOWN_COUNT) << Integer.SIZE) | size;
    for (int i = 0; i < HEADER_BYTES; i++) {
      node[i] = (byte) (header >> (Byte.SIZE * i));
    }
  }
}
