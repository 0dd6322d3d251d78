package io.engramdb.node.json;

import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.value.HeapSize;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A value as a range of <em>canonical text</em>: valid JSON without whitespace or repeated names,
 * in which strings use only the escapes that are necessary. Equal strings have equal bytes.
 */
final class JsonText extends Json {
  static final JsonText TRUE = of("true");
  static final JsonText FALSE = of("false");
  static final JsonText NULL = of("null");
  static final JsonText ZERO = of("0");
  static final JsonText EMPTY_ARRAY = of("[]");
  static final JsonText EMPTY_OBJECT = of("{}");

  final byte[] bytes;
  final int from;
  final int to;

  JsonText(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  JsonText(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.from = from;
    this.to = to;
  }

  static JsonText of(String canonical) {
    return new JsonText(canonical.getBytes(StandardCharsets.UTF_8));
  }

  /** The empty container of the same type. */
  static JsonText emptied(Json container) {
    return container.isArray() ? EMPTY_ARRAY : EMPTY_OBJECT;
  }

  int length() {
    return to - from;
  }

  boolean hasText(byte[] other, int otherFrom, int otherTo) {
    return length() == otherTo - otherFrom
        && Arrays.equals(bytes, from, to, other, otherFrom, otherTo);
  }

  int hash() {
    return ByteHash.of(bytes, from, length());
  }

  @Override
  byte head() {
    return bytes[from];
  }

  @Override
  public long textBytes() {
    return length();
  }

  @Override
  long heapBytes() {
    return HeapSize.ofArray(length());
  }

  @Override
  int writeTo(byte[] target, int offset) {
    System.arraycopy(bytes, from, target, offset, length());
    return offset + length();
  }
}
