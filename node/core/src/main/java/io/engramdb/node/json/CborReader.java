package io.engramdb.node.json;

import java.io.IOException;
import java.math.BigInteger;

/**
 * Converts CBOR (RFC 8949) with little-endian typed arrays (RFC 8746) to JSON text. It refuses what
 * JSON cannot express.
 */
final class CborReader {
  // Major types.
  private static final int UNSIGNED = 0;
  private static final int NEGATIVE = 1;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int SIMPLE = 7;

  // The low five bits of an initial byte.
  private static final int FALSE = 20;
  private static final int TRUE = 21;
  private static final int NULL = 22;
  private static final int ONE_BYTE = 24;
  private static final int TWO_BYTES = 25;
  private static final int FOUR_BYTES = 26;
  private static final int EIGHT_BYTES = 27;
  private static final int INDEFINITE = 31;

  private static final byte BREAK = (byte) 0xFF;

  /** The elements of typed arrays. */
  private enum Element {
    U8(64, 1),
    U16(69, 2),
    U32(70, 4),
    U64(71, 8),
    I8(72, 1),
    I16(77, 2),
    I32(78, 4),
    I64(79, 8),
    HALF(84, 2),
    FLOAT(85, 4),
    DOUBLE(86, 8),
    /** The upper half of a float. The tag is RedisJSON's own. */
    BFLOAT(65_536, 2);

    private final int tag;
    private final int bytes;

    Element(int tag, int bytes) {
      this.tag = tag;
      this.bytes = bytes;
    }

    static Element ofTag(long tag) throws IOException {
      for (Element element : values()) {
        if (element.tag == tag) {
          return element;
        }
      }
      throw invalid("the tag " + Long.toUnsignedString(tag) + " is not supported");
    }
  }

  private final byte[] data;
  private final TextBuilder out;
  private int at;

  CborReader(byte[] data, TextBuilder out) {
    this.data = data;
    this.out = out;
  }

  /** Converts the data, which must be exactly one value. */
  void read() throws IOException {
    value();
    if (at < data.length) {
      throw invalid("bytes follow the value");
    }
  }

  private void value() throws IOException {
    int major = nextMajorType();
    int info = data[at] & 0x1F;
    switch (major) {
      case UNSIGNED -> number(Element.U64, head());
      case NEGATIVE -> negative(head());
      case TEXT -> string();
      case ARRAY, MAP -> container(major == MAP, info == INDEFINITE);
      case TAG -> typedArray(Element.ofTag(head()));
      case SIMPLE -> simple(info, head());
      default -> throw invalid("a byte string has no tag");
    }
  }

  private void simple(int info, long bits) throws IOException {
    switch (info) {
      case FALSE -> out.value(JsonText.FALSE);
      case TRUE -> out.value(JsonText.TRUE);
      case NULL -> out.value(JsonText.NULL);
      case TWO_BYTES -> number(Element.HALF, bits);
      case FOUR_BYTES -> number(Element.FLOAT, bits);
      case EIGHT_BYTES -> number(Element.DOUBLE, bits);
      default -> throw invalid("the simple value " + bits + " is not supported");
    }
  }

  /** Writes -1 - n, for an unsigned n. */
  private void negative(long n) {
    out.value(
        n >= 0
            ? JsonNumbers.of(~n)
            : JsonText.of(new BigInteger(Long.toUnsignedString(n)).not().toString()));
  }

  private void number(Element element, long bits) throws IOException {
    switch (element) {
      case U8, U16, U32, U64 -> out.value(JsonText.of(Long.toUnsignedString(bits)));
      case I8, I16, I32, I64 -> {
        int unused = Long.SIZE - Byte.SIZE * element.bytes;
        out.value(JsonNumbers.of((bits << unused) >> unused));
      }
      case HALF -> out.number(Float.float16ToFloat((short) bits));
      case BFLOAT -> out.number(Float.intBitsToFloat((int) bits << Short.SIZE));
      case FLOAT -> out.number(Float.intBitsToFloat((int) bits));
      case DOUBLE -> out.number(Double.longBitsToDouble(bits));
    }
  }

  private void string() throws IOException {
    int length = length();
    out.string(data, at, at + length);
    at += length;
  }

  private void container(boolean named, boolean indefinite) throws IOException {
    out.open(named);
    if (indefinite) {
      at++;
      while (nextMajorType() != SIMPLE || data[at] != BREAK) {
        child(named);
      }
      at++;
    } else {
      for (int left = length(); left > 0; left--) {
        child(named);
      }
    }
    out.close(named);
  }

  private void child(boolean named) throws IOException {
    if (named) {
      if (nextMajorType() != TEXT) {
        throw invalid("a name is not text");
      }
      string();
      out.endName();
    }
    value();
  }

  private void typedArray(Element element) throws IOException {
    if (nextMajorType() != BYTES) {
      throw invalid("a typed array is not a byte string");
    }
    int length = length();
    if (length % element.bytes != 0) {
      throw invalid("a typed array ends within an element");
    }
    out.open(false);
    for (int end = at + length; at < end; at += element.bytes) {
      long bits = 0;
      for (int i = element.bytes - 1; i >= 0; i--) {
        bits = (bits << Byte.SIZE) | (data[at + i] & 0xFF);
      }
      number(element, bits);
    }
    out.close(false);
  }

  private int nextMajorType() throws IOException {
    require(1);
    return (data[at] & 0xFF) >> 5;
  }

  /** Reads a count of bytes or of children, each of which takes at least one byte. */
  private int length() throws IOException {
    long length = head();
    require(length);
    return (int) length;
  }

  /** Reads the initial byte and its argument, and returns the argument. */
  private long head() throws IOException {
    int info = data[at++] & 0x1F;
    if (info < ONE_BYTE) {
      return info;
    }
    if (info > EIGHT_BYTES) {
      throw invalid("the initial byte " + (data[at - 1] & 0xFF) + " is not supported here");
    }
    int bytes = 1 << (info - ONE_BYTE);
    require(bytes);
    long argument = 0;
    for (int i = 0; i < bytes; i++) {
      argument = (argument << Byte.SIZE) | (data[at++] & 0xFF);
    }
    return argument;
  }

  private void require(long unsignedBytes) throws IOException {
    if (Long.compareUnsigned(unsignedBytes, data.length - at) > 0) {
      throw invalid("the data ends within a value");
    }
  }

  private static IOException invalid(String problem) {
    return new IOException("invalid CBOR: " + problem);
  }
}
