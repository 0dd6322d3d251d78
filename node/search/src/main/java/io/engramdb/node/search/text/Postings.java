package io.engramdb.node.search.text;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The documents that contain a term, by ascending id, in small blocks that are changed in place.
 *
 * <p>A posting starts with the varint {@code delta << 1 | hasCounts}. The first delta of a block
 * counts from -1. Without counts, the term occurs once, in field 0. Otherwise each field has a
 * {@link #fieldCode}, followed by the count unless that is 1. No posting starts or ends with a zero
 * byte, and the unused end of a block is all zeros. Only a list without documents has an empty
 * block.
 */
class Postings {
  static final int HAS_COUNTS = 1;
  static final int MORE_FIELDS = 1;
  static final int COUNT_FOLLOWS = 2;

  /** Appending starts a new block at this size. With its header, the array then has 160 bytes. */
  private static final int FULL_BYTES = 144;

  private static final int SPLIT_BYTES = 240;
  private static final int MERGE_BYTES = 48;
  private static final byte[] EMPTY = {};

  /** The only block, unless there is a directory. */
  private byte[] single = EMPTY;

  private @Nullable Directory directory;
  private int documentCount;
  private int lastDocument = -1;

  private static final class Directory {
    byte[][] blocks = new byte[4][];
    int[] firstDocuments = new int[4];
    int size;
    long blockBytes;

    void resize(int capacity) {
      blocks = Arrays.copyOf(blocks, capacity);
      firstDocuments = Arrays.copyOf(firstDocuments, capacity);
    }
  }

  static int fieldCode(int ordinal, boolean countFollows, boolean moreFields) {
    return ((ordinal + 1) << 2)
        | (countFollows ? COUNT_FOLLOWS : 0)
        | (moreFields ? MORE_FIELDS : 0);
  }

  static int fieldOrdinal(int fieldCode) {
    return (fieldCode >> 2) - 1;
  }

  final int documentCount() {
    return documentCount;
  }

  /** The highest id, or -1. */
  final int lastDocument() {
    return lastDocument;
  }

  final int blockCount() {
    return directory == null ? 1 : directory.size;
  }

  final byte[] block(int index) {
    return directory == null ? single : directory.blocks[index];
  }

  /** The lowest id in the blocks after the given one, or {@link PostingCursor#END}. */
  final int firstDocumentAfter(int index) {
    return directory == null || index + 1 == directory.size
        ? PostingCursor.END
        : directory.firstDocuments[index + 1];
  }

  /** The block, from the given one on, that holds a document or would receive it. */
  final int blockOf(int document, int from) {
    if (directory == null) {
      return 0;
    }
    int found = Arrays.binarySearch(directory.firstDocuments, from, directory.size, document);
    return found >= 0 ? found : Math.max(from, -found - 2);
  }

  /** The arrays, without this object. */
  final long postingBytes() {
    if (directory == null) {
      return single.length == 0 ? 0 : HeapCost.ofTable(single.length);
    }
    return 32
        + ReferenceWidth.EXTRA_BYTES * 2L
        + HeapSize.ofReferences(directory.blocks.length)
        + HeapCost.ofTable(4L * directory.blocks.length)
        + directory.blockBytes;
  }

  /** Adds a document that is not in the list. */
  final void add(int document, byte[] counts) {
    documentCount++;
    if (document > lastDocument) {
      append(document, counts);
      return;
    }
    int index = blockOf(document, 0);
    BlockReader next = new BlockReader(block(index));
    next.skipTo(document);
    int previous = next.previousDocument;
    int start = next.start;
    int size = size(document - previous, counts);
    byte[] block;
    if (next.document == PostingCursor.END) {
      block = resizeRange(index, start, start, size);
    } else {
      int head = head(next.document - document, next.hasCounts());
      block = resizeRange(index, start, next.countsStart, size + Varints.size(head));
      Varints.write(head, block, start + size);
    }
    write(document - previous, counts, block, start);
    if (start == 0) {
      setFirstDocument(index, document);
    }
    splitIfLarge(index);
  }

  private void append(int document, byte[] counts) {
    int index = blockCount() - 1;
    int used = used(block(index));
    if (used >= FULL_BYTES) {
      byte[] block = allocate(size(document + 1, counts));
      write(document + 1, counts, block, 0);
      insertBlock(index + 1, block, document);
    } else {
      int delta = document - lastDocument;
      write(delta, counts, reserve(index, used + size(delta, counts)), used);
    }
    lastDocument = document;
  }

  /** Removes a document that is in the list. */
  final void remove(int document) {
    documentCount--;
    int index = blockOf(document, 0);
    BlockReader reader = new BlockReader(block(index));
    reader.skipTo(document);
    int previous = reader.previousDocument;
    int start = reader.start;
    if (reader.next()) {
      int head = head(reader.document - previous, reader.hasCounts());
      Varints.write(head, resizeRange(index, start, reader.countsStart, Varints.size(head)), start);
      if (start == 0) {
        setFirstDocument(index, reader.document);
      }
    } else {
      Arrays.fill(block(index), start, block(index).length, (byte) 0);
    }
    shrink(index);
    if (document == lastDocument) {
      lastDocument = previous >= 0 ? previous : lastDocumentOf(block(blockCount() - 1));
    }
  }

  private void shrink(int index) {
    byte[] block = block(index);
    int used = used(block);
    if (used == 0 && directory != null) {
      removeBlock(directory, index);
    } else if (used < MERGE_BYTES && directory != null) {
      mergeWithNext(directory, Math.max(index - 1, 0));
    } else if (block.length - used > 16 + (used >> 1)) {
      setBlock(index, Arrays.copyOf(block, capacity(used + (used >> 3))));
    }
  }

  private void mergeWithNext(Directory blocks, int index) {
    byte[] left = block(index);
    byte[] right = block(index + 1);
    BlockReader first = new BlockReader(right);
    first.next();
    int head = head(first.document - lastDocumentOf(left), first.hasCounts());
    int leftBytes = used(left);
    int rest = used(right) - first.countsStart;
    byte[] merged = allocate(leftBytes + Varints.size(head) + rest);
    System.arraycopy(left, 0, merged, 0, leftBytes);
    System.arraycopy(
        right, first.countsStart, merged, Varints.write(head, merged, leftBytes), rest);
    setBlock(index, merged);
    removeBlock(blocks, index + 1);
    splitIfLarge(index);
  }

  private void splitIfLarge(int index) {
    byte[] block = block(index);
    int used = used(block);
    if (used <= SPLIT_BYTES) {
      return;
    }
    BlockReader middle = new BlockReader(block);
    do {
      middle.next();
    } while (middle.end < used && (middle.start == 0 || middle.start < used / 2));
    if (middle.start == 0) {
      return;
    }
    int head = head(middle.document + 1, middle.hasCounts());
    int rest = used - middle.countsStart;
    byte[] right = allocate(Varints.size(head) + rest);
    System.arraycopy(block, middle.countsStart, right, Varints.write(head, right, 0), rest);
    byte[] left = allocate(middle.start);
    System.arraycopy(block, 0, left, 0, middle.start);
    setBlock(index, left);
    insertBlock(index + 1, right, middle.document);
  }

  /** Gives a range of a block another length, and returns the block for the caller to fill it. */
  private byte[] resizeRange(int index, int from, int to, int length) {
    int used = used(block(index));
    int newUsed = used - (to - from) + length;
    byte[] block = reserve(index, newUsed);
    System.arraycopy(block, to, block, from + length, used - to);
    if (newUsed < used) {
      Arrays.fill(block, newUsed, used, (byte) 0);
    }
    return block;
  }

  private byte[] reserve(int index, int bytes) {
    byte[] block = block(index);
    if (bytes > block.length) {
      int spare = bytes <= FULL_BYTES ? Math.min(bytes >> 2, FULL_BYTES - bytes) : 0;
      block = Arrays.copyOf(block, capacity(bytes + spare));
      setBlock(index, block);
    }
    return block;
  }

  private void setBlock(int index, byte[] block) {
    if (directory == null) {
      single = block;
    } else {
      directory.blockBytes +=
          HeapCost.ofTable(block.length) - HeapCost.ofTable(directory.blocks[index].length);
      directory.blocks[index] = block;
    }
  }

  private void setFirstDocument(int index, int document) {
    if (directory != null) {
      directory.firstDocuments[index] = document;
    }
  }

  private void insertBlock(int index, byte[] block, int firstDocument) {
    Directory all = directory;
    if (all == null) {
      BlockReader first = new BlockReader(single);
      first.next();
      all = new Directory();
      all.blocks[0] = single;
      all.firstDocuments[0] = first.document;
      all.size = 1;
      all.blockBytes = HeapCost.ofTable(single.length);
      directory = all;
      single = EMPTY;
    } else if (all.size == all.blocks.length) {
      all.resize(all.size + (all.size >> 1) + 1);
    }
    int moved = all.size++ - index;
    System.arraycopy(all.blocks, index, all.blocks, index + 1, moved);
    System.arraycopy(all.firstDocuments, index, all.firstDocuments, index + 1, moved);
    all.blocks[index] = block;
    all.firstDocuments[index] = firstDocument;
    all.blockBytes += HeapCost.ofTable(block.length);
  }

  private void removeBlock(Directory all, int index) {
    all.blockBytes -= HeapCost.ofTable(all.blocks[index].length);
    int moved = --all.size - index;
    System.arraycopy(all.blocks, index + 1, all.blocks, index, moved);
    System.arraycopy(all.firstDocuments, index + 1, all.firstDocuments, index, moved);
    all.blocks[all.size] = EMPTY;
    if (all.size == 1) {
      single = all.blocks[0];
      directory = null;
    } else if (all.size < all.blocks.length / 3) {
      all.resize(2 * all.size);
    }
  }

  private static int lastDocumentOf(byte[] block) {
    BlockReader reader = new BlockReader(block);
    reader.skipTo(PostingCursor.END);
    return reader.previousDocument;
  }

  private static int used(byte[] block) {
    int used = block.length;
    while (used > 0 && block[used - 1] == 0) {
      used--;
    }
    return used;
  }

  private static byte[] allocate(int bytes) {
    return new byte[capacity(bytes)];
  }

  /** Rounds up to what the heap allocates anyway after an array's header of 12 bytes. */
  private static int capacity(int bytes) {
    return ((bytes + 3) & -8) + 4;
  }

  private static int head(int delta, boolean hasCounts) {
    return (delta << 1) | (hasCounts ? HAS_COUNTS : 0);
  }

  private static int size(int delta, byte[] counts) {
    return Varints.size(head(delta, false)) + counts.length;
  }

  private static void write(int delta, byte[] counts, byte[] block, int offset) {
    int countsStart = Varints.write(head(delta, counts.length > 0), block, offset);
    System.arraycopy(counts, 0, block, countsStart, counts.length);
  }

  final void save(ImageWriter out) throws IOException {
    out.writeInt(documentCount);
    out.writeInt(lastDocument);
    out.writeInt(blockCount());
    out.writeBytes(block(0));
    for (int index = 1; index < blockCount(); index++) {
      out.writeBytes(block(index));
      out.writeInt(firstDocumentAfter(index - 1));
    }
  }

  /** Fills an empty list. */
  final void load(ImageReader in) throws IOException {
    documentCount = in.readInt();
    lastDocument = in.readInt();
    int count = in.readInt();
    single = in.readBytes();
    for (int index = 1; index < count; index++) {
      insertBlock(index, in.readBytes(), in.readInt());
    }
  }
}
