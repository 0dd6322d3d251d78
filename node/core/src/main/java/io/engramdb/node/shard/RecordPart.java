package io.engramdb.node.shard;

import io.engramdb.node.base.ChunkedBytes;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a record that is not sent yet. It may end with a range of a pinned string, which is
 * copied only when the record is sent, so that a long string is never in memory twice.
 */
@NullMarked
final class RecordPart {
  private final byte[] head;
  private final ChunkedBytes.@Nullable Pin tail;
  private final int tailFrom;
  private final int length;

  /** A record in one array, with its header. */
  RecordPart(byte[] bytes) {
    head = bytes;
    tail = null;
    tailFrom = 0;
    length = bytes.length;
  }

  /** A record that continues in a string. Takes over the pin. */
  RecordPart(byte[] head, ChunkedBytes.Pin tail, int tailFrom, int tailLength) {
    this.head = head;
    this.tail = tail;
    this.tailFrom = tailFrom;
    length = head.length + tailLength;
  }

  int length() {
    return length;
  }

  int bodyBytes() {
    return length - EffectCodec.HEADER_BYTES;
  }

  /** The array that begins with the header. */
  byte[] head() {
    return head;
  }

  void forEachBodyPiece(ChunkedBytes.PieceVisitor visitor) {
    visitor.piece(head, EffectCodec.HEADER_BYTES, head.length - EffectCodec.HEADER_BYTES);
    if (tail != null) {
      tail.bytes().forEach(tailFrom, length - head.length, visitor);
    }
  }

  /**
   * The whole record. No field keeps a copy: this object may be in the old generation, from where
   * it would keep the copy alive after its own death.
   */
  byte[] toArray() {
    if (tail == null) {
      return head;
    }
    byte[] whole = Arrays.copyOf(head, length);
    tail.bytes().copyTo(tailFrom, whole, head.length, length - head.length);
    return whole;
  }

  /** The record is sent or dropped. */
  void release() {
    if (tail != null) {
      tail.close();
    }
  }
}
