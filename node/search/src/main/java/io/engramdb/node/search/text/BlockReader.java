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
    return skipTo(document + 1);
  }

  /**
   * Moves to the first posting at or after a document that follows the current one, and returns
   * whether there is one. This is the innermost loop of searching, so it works on local variables.
   */
  final boolean skipTo(int target) {
    byte[] bytes = block;
    int at = end;
    int current = document;
    while (at < bytes.length && bytes[at] != 0) {
      int postingStart = at;
      int b = bytes[at++];
      int head = b & 0x7f;
      for (int shift = 7; b < 0; shift += 7) {
        b = bytes[at++];
        head |= (b & 0x7f) << shift;
      }
      int headEnd = at;
      if ((head & Postings.HAS_COUNTS) != 0) {
        at = skipCounts(bytes, at);
      }
      int previous = current;
      current += head >>> 1;
      if (current >= target) {
        previousDocument = previous;
        document = current;
        start = postingStart;
        countsStart = headEnd;
        end = at;
        return true;
      }
    }
    previousDocument = current;
    document = PostingCursor.END;
    start = at;
    return false;
  }

  private static int skipCounts(byte[] bytes, int at) {
    int flags;
    do {
      flags = bytes[at];
      at = skipVarint(bytes, at);
      if ((flags & Postings.COUNT_FOLLOWS) != 0) {
        at = skipVarint(bytes, at);
      }
    } while ((flags & Postings.MORE_FIELDS) != 0);
    return at;
  }

  private static int skipVarint(byte[] bytes, int at) {
    while (bytes[at] < 0) {
      at++;
    }
    return at + 1;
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
