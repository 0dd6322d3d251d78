package io.engramdb.node.engine.value;

import io.engramdb.node.engine.dict.DictNode;
import io.engramdb.node.engine.dict.Dictionary;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;

/** Reads what {@link ValueOutput} wrote. */
final class ValueInput {

  private final byte[] bytes;
  private int position;

  ValueInput(byte[] bytes, int offset) {
    this.bytes = bytes;
    position = offset;
  }

  long number() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = bytes[position++];
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  int count() {
    return Math.toIntExact(number());
  }

  boolean flag() {
    return number() != 0;
  }

  double score() {
    return Double.longBitsToDouble(Long.reverseBytes(number()));
  }

  StreamId id() {
    return new StreamId(number(), number());
  }

  byte[] bytes() {
    int length = length();
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  void skipBytes() {
    int length = length();
    position += length;
  }

  /** Reads the length of a byte string, whose content follows. */
  int length() {
    int length = count();
    Objects.checkFromIndexSize(position, length, bytes.length);
    return length;
  }

  void copyTo(byte[] target, int offset, int length) {
    System.arraycopy(bytes, position, target, offset, length);
    position += length;
  }

  /** Fills an empty dictionary. */
  <N extends DictNode> void dictionary(Dictionary<N> into, Supplier<N> readNode) {
    into.restore(new Dictionary.Layout(count(), count(), count(), count(), count()), readNode);
  }
}
