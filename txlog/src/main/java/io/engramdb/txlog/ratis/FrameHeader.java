package io.engramdb.txlog.ratis;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The first bytes of a segment frame: its length, then the protobuf fields term, index and body of
 * the entry. The body has a length of its own, so a damaged frame length can be recognized although
 * it has no checksum.
 */
@NullMarked
final class FrameHeader {
  static final int CRC_BYTES = 4;
  private static final int TERM_TAG = 0x08;
  private static final int INDEX_TAG = 0x10;
  private static final int WIRE_TYPE_MASK = 7;
  private static final int LENGTH_DELIMITED = 2;

  /** The outcome of parsing. */
  enum State {
    VALID,
    /** Plausible as far as the bytes reach. */
    INCOMPLETE,
    INVALID
  }

  private final byte[] bytes;
  private final int limit;
  private int position;
  private State state = State.VALID;
  private final int entryStart;
  private final int entryEnd;
  private final long index;

  /** Parses the bytes from {@code start} up to {@code limit}. */
  FrameHeader(byte[] bytes, int start, int limit) {
    this.bytes = bytes;
    this.limit = limit;
    position = start;
    long length = varint();
    require(length > 0 && length <= RatisOptions.MAX_APPEND.getSize());
    entryStart = position;
    entryEnd = entryStart + (int) length;
    require(varint() == TERM_TAG);
    require(varint() > 0);
    long tag = varint();
    // Protobuf omits an index of zero.
    index = tag == INDEX_TAG ? varint() : 0;
    long bodyTag = tag == INDEX_TAG ? varint() : tag;
    require((bodyTag & WIRE_TYPE_MASK) == LENGTH_DELIMITED);
    long bodyLength = varint();
    require(position + bodyLength == entryEnd);
  }

  State state() {
    return state;
  }

  long index() {
    return index;
  }

  int entryStart() {
    return entryStart;
  }

  /** Returns the offset of the checksum. */
  int entryEnd() {
    return entryEnd;
  }

  int frameEnd() {
    return entryEnd + CRC_BYTES;
  }

  /** Returns the stored checksum XOR the computed one: zero for an intact frame. */
  int syndrome(int start) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, start, entryEnd - start);
    return (int) crc.getValue() ^ ByteBuffer.wrap(bytes).getInt(entryEnd);
  }

  private void require(boolean condition) {
    if (state == State.VALID && !condition) {
      state = State.INVALID;
    }
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; state == State.VALID; shift += 7) {
      if (position >= limit) {
        state = State.INCOMPLETE;
        break;
      }
      byte next = bytes[position++];
      value |= (next & 0x7fL) << shift;
      require(shift < Long.SIZE);
      if (next >= 0) {
        break;
      }
    }
    return value;
  }
}
