package io.engramdb.node.search.text;

import java.util.BitSet;

/** Decodes one block of {@link Postings}. It starts before the first posting. */
class BlockReader {
  /** {@link PostingCursor#END} after the last posting. */
  int document = -1;

  int previousDocument = -1;

  /**
   * The offsets of the current posting. After the last one, {@code start} is the end of the data.
   */
  int start;

  int countsStart;
  int end;

  private byte[] block;
  private int offset;

  BlockReader(byte[] block) {
    this.block = block;
  }

  final void open(byte[] other) {
    block = other;
    document = -1;
    end = 0;
  }

  /** Must not be called again once it has returned false. */
  final boolean next() {
    previousDocument = document;
    start = end;
    offset = end;
    if (offset == block.length || block[offset] == 0) {
      document = PostingCursor.END;
      return false;
    }
    int head = readVarint();
    document += head >>> 1;
    countsStart = offset;
    if ((head & Postings.HAS_COUNTS) != 0) {
      int code;
      do {
        code = readVarint();
        readCount(code);
      } while ((code & Postings.MORE_FIELDS) != 0);
    }
    end = offset;
    return true;
  }

  /** Moves to the first posting at or after a document, or to the end. */
  final void skipTo(int target) {
    while (document < target) {
      next();
    }
  }

  final boolean hasCounts() {
    return end > countsStart;
  }

  /** Whether the current document has the term in one of these fields. */
  final boolean occursIn(BitSet ordinals) {
    if (!hasCounts()) {
      return ordinals.get(0);
    }
    offset = countsStart;
    while (offset < end) {
      int code = readVarint();
      if (ordinals.get(Postings.fieldOrdinal(code))) {
        return true;
      }
      readCount(code);
    }
    return false;
  }

  /** The occurrences in the current document, times the weights of their fields. */
  final double frequency(TextFields fields) {
    if (!hasCounts()) {
      return fields.weight(0);
    }
    double frequency = 0;
    offset = countsStart;
    while (offset < end) {
      int code = readVarint();
      frequency += readCount(code) * fields.weight(Postings.fieldOrdinal(code));
    }
    return frequency;
  }

  private int readCount(int fieldCode) {
    return (fieldCode & Postings.COUNT_FOLLOWS) == 0 ? 1 : readVarint();
  }

  private int readVarint() {
    int b = block[offset++];
    int value = b & 0x7f;
    for (int shift = 7; b < 0; shift += 7) {
      b = block[offset++];
      value |= (b & 0x7f) << shift;
    }
    return value;
  }
}
