package io.engramdb.snapshot.rdb;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the keys of a {@link KeyBatch} element by element, which every RDB version allows. A text
 * below 64 bytes has the same layout there as in the batch, so a typical hash is one copy.
 */
@NullMarked
final class BatchWriter {
  private static final int ONE_BYTE_LENGTHS = 1 << 6;

  /** The longest text of a 32-bit number. */
  private static final int MAX_NUMBER_BYTES = 11;

  private static final long NO_NUMBER = Long.MAX_VALUE;

  private BatchWriter() {}

  /** Writes the type, name and value of one key. */
  static void write(KeyBatch batch, int key, RdbOutput out) throws IOException {
    int type =
        switch (batch.kind(key)) {
          case STRING -> RdbValueType.STRING;
          case LIST -> RdbValueType.LIST;
          case SET -> RdbValueType.SET;
          case SORTED_SET -> RdbValueType.ZSET;
          case HASH -> RdbValueType.HASH;
          case STREAM, MODULE -> throw batch.unsupported(key);
        };
    int from = batch.contentOffset(key);
    int end = batch.contentEnd(key);
    out.writeByte(type);
    writeText(batch.array(), batch.nameOffset(key), batch.nameLength(key), out);
    if (type == RdbValueType.STRING) {
      writeText(batch.array(), from, end - from, out);
      return;
    }
    out.writeLength(batch.elements(key));
    switch (type) {
      case RdbValueType.HASH -> writeFields(batch, from, end, out);
      case RdbValueType.ZSET -> writeScored(batch, from, end, out);
      default -> writeElements(batch, from, end, out);
    }
  }

  private static void writeText(byte[] bytes, int offset, int length, RdbOutput out)
      throws IOException {
    out.writeLength(length);
    out.writeRaw(bytes, offset, length);
  }

  private static void writeFields(KeyBatch batch, int from, int end, RdbOutput out)
      throws IOException {
    byte[] bytes = batch.array();
    int unwritten = from;
    for (int at = from; at < end; ) {
      int first = bytes[at] & 0xff;
      if (first < ONE_BYTE_LENGTHS) {
        at += 1 + first;
      } else {
        out.writeRaw(bytes, unwritten, at - unwritten);
        out.writeLength(batch.textLength(at));
        unwritten = batch.textOffset(at);
        at = batch.textEnd(at);
      }
    }
    out.writeRaw(bytes, unwritten, end - unwritten);
  }

  private static void writeScored(KeyBatch batch, int from, int end, RdbOutput out)
      throws IOException {
    for (int at = from; at < end; at = batch.textEnd(at + Double.BYTES)) {
      int member = at + Double.BYTES;
      writeText(batch.array(), batch.textOffset(member), batch.textLength(member), out);
      out.writeRaw(batch.array(), at, Double.BYTES);
    }
  }

  /** Lists and sets keep numbers in binary form in memory, so the file does too. */
  private static void writeElements(KeyBatch batch, int from, int end, RdbOutput out)
      throws IOException {
    for (int at = from; at < end; at = batch.textEnd(at)) {
      int offset = batch.textOffset(at);
      int length = batch.textLength(at);
      long number = parse(batch.array(), offset, length);
      if (number == (int) number) {
        out.writeNumber((int) number);
      } else {
        writeText(batch.array(), offset, length, out);
      }
    }
  }

  /** Returns the number of which this is the canonical text, or {@link #NO_NUMBER}. */
  private static long parse(byte[] bytes, int offset, int length) {
    if (length == 0 || length > MAX_NUMBER_BYTES) {
      return NO_NUMBER;
    }
    int end = offset + length;
    int first = bytes[offset] == '-' ? offset + 1 : offset;
    if (first == end || (bytes[first] == '0' && length > 1)) {
      return NO_NUMBER;
    }
    long number = 0;
    for (int at = first; at < end; at++) {
      int digit = bytes[at] - '0';
      if (digit < 0 || digit > 9) {
        return NO_NUMBER;
      }
      number = 10 * number + digit;
    }
    return first == offset ? number : -number;
  }
}
