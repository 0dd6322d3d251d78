package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.rdb.KeyVisitor.Kind;
import io.engramdb.snapshot.rdb.encoding.Decimal;
import io.engramdb.snapshot.rdb.encoding.IntsetCursor;
import io.engramdb.snapshot.rdb.encoding.ListpackCursor;
import io.engramdb.snapshot.rdb.encoding.PackedCursor;
import io.engramdb.snapshot.rdb.encoding.PackedException;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Parses the keys that lie wholly in the input's buffer into a {@link KeyBatch}.
 *
 * <p>It reports no faults. It stops before a record that is incomplete, compressed, empty, damaged
 * or of another type, and {@link ValueReader} then reads that record with all its checks. One
 * thread.
 */
@NullMarked
final class BatchReader {
  private static final int ONE_BYTE_LENGTHS = 1 << 6;
  private static final int TWO_BYTE_LENGTHS = 2 << 6;
  private static final int INT_8 = 0xc0;
  private static final int INT_32 = 0xc2;
  private static final int PACKED_NODE = 2;

  private final RdbInput input;
  private final byte[] buffer;
  private final KeyBatch batch = new KeyBatch();
  private final ListpackCursor listpack = new ListpackCursor();
  private final IntsetCursor intset = new IntsetCursor();

  /** A cursor needs its blob at the start of an array. */
  private byte[] blob = {};

  private int at;
  private int limit;

  // The last string: a number, or a text in the buffer.
  private boolean isNumber;
  private long number;
  private int textOffset;
  private int textLength;

  BatchReader(RdbInput input) {
    this.input = input;
    buffer = input.buffer();
  }

  /** Whether these limits allow everything that fits into the buffer, and track nothing. */
  static boolean suits(RdbLimits limits) {
    return limits.trackedKeys() == 0
        && limits.trackedMembers() == 0
        && limits.valueSizeBytes() == Long.MAX_VALUE
        && limits.stringSizeBytes() >= RdbInput.BUFFER_SIZE_BYTES;
  }

  /** Passes the next keys to the visitor; returns false if it has consumed nothing. */
  boolean read(int database, RdbVisitor visitor) throws IOException {
    at = input.bufferPosition();
    limit = input.bufferLimit();
    batch.clear();
    while (readRecord(database)) {
      input.consumeTo(at);
    }
    if (batch.keys() == 0) {
      return false;
    }
    visitor.batch(batch);
    return true;
  }

  private boolean readRecord(int database) {
    long expireAtMs = RdbKey.NO_EXPIRY;
    if (limit - at > Long.BYTES && (buffer[at] & 0xff) == RdbOpcode.EXPIRE_TIME_MS) {
      at++;
      expireAtMs = readLittle(Long.BYTES);
    }
    int type = at < limit ? buffer[at++] : -1;
    Kind kind = kindOf(type);
    if (kind == null || !readString()) {
      return false;
    }
    if (isNumber) {
      byte[] name = Decimal.bytes(number);
      batch.begin(kind, database, expireAtMs, name, 0, name.length);
    } else {
      batch.begin(kind, database, expireAtMs, buffer, textOffset, textLength);
    }
    int elements = readValue(type, kind);
    if (elements > 0) {
      batch.end(elements);
    }
    return elements > 0;
  }

  private static @Nullable Kind kindOf(int type) {
    return switch (type) {
      case RdbValueType.STRING -> Kind.STRING;
      case RdbValueType.LIST, RdbValueType.LIST_QUICKLIST_2 -> Kind.LIST;
      case RdbValueType.SET, RdbValueType.SET_INTSET, RdbValueType.SET_LISTPACK -> Kind.SET;
      case RdbValueType.ZSET, RdbValueType.ZSET_LISTPACK -> Kind.SORTED_SET;
      case RdbValueType.HASH, RdbValueType.HASH_LISTPACK -> Kind.HASH;
      default -> null;
    };
  }

  /** Returns the number of elements, or at most 0 if the value is left to the other reader. */
  private int readValue(int type, Kind kind) {
    return switch (type) {
      case RdbValueType.STRING -> readStringValue();
      case RdbValueType.LIST, RdbValueType.SET -> readTexts(1);
      case RdbValueType.HASH -> readTexts(2);
      case RdbValueType.ZSET -> readScored();
      case RdbValueType.SET_INTSET -> readPacked(intset, kind);
      case RdbValueType.LIST_QUICKLIST_2 ->
          readLength() == 1 && readLength() == PACKED_NODE ? readPacked(listpack, kind) : 0;
      default -> readPacked(listpack, kind);
    };
  }

  private int readStringValue() {
    if (!readString()) {
      return 0;
    }
    if (isNumber) {
      byte[] text = Decimal.bytes(number);
      batch.append(text, 0, text.length);
    } else {
      batch.append(buffer, textOffset, textLength);
    }
    return 1;
  }

  private int readTexts(int textsPerElement) {
    int elements = readLength();
    // Texts with a length of one byte have the batch's layout, and are copied together.
    int uncopied = at;
    for (int left = elements * textsPerElement; left > 0; left--) {
      if (at >= limit) {
        return 0;
      }
      int first = buffer[at] & 0xff;
      if (first < ONE_BYTE_LENGTHS) {
        at += 1 + first;
        continue;
      }
      batch.append(buffer, uncopied, at - uncopied);
      if (!readString()) {
        return 0;
      }
      appendString();
      uncopied = at;
    }
    if (at > limit) {
      return 0;
    }
    batch.append(buffer, uncopied, at - uncopied);
    return elements;
  }

  private int readScored() {
    int members = readLength();
    for (int i = 0; i < members; i++) {
      if (!readString() || limit - at < Double.BYTES) {
        return 0;
      }
      double score = Double.longBitsToDouble(readLittle(Double.BYTES));
      if (Double.isNaN(score)) {
        return 0;
      }
      batch.appendScore(score);
      appendString();
    }
    return members;
  }

  private void appendString() {
    if (isNumber) {
      batch.appendNumber(number);
    } else {
      batch.appendText(buffer, textOffset, textLength);
    }
  }

  private int readPacked(PackedCursor cursor, Kind kind) {
    if (!readString() || isNumber) {
      return 0;
    }
    if (blob.length < textLength) {
      blob = new byte[2 * textLength];
    }
    System.arraycopy(buffer, textOffset, blob, 0, textLength);
    try {
      cursor.open(blob, textLength);
      return kind == Kind.SORTED_SET ? readPackedScored(cursor) : readPackedTexts(cursor, kind);
    } catch (PackedException malformed) {
      return 0;
    }
  }

  private int readPackedTexts(PackedCursor cursor, Kind kind) throws PackedException {
    int texts = 0;
    for (; cursor.next(); texts++) {
      takeElement(cursor);
      appendElement();
    }
    if (kind != Kind.HASH) {
      return texts;
    }
    return texts % 2 == 0 ? texts / 2 : 0;
  }

  private int readPackedScored(PackedCursor cursor) throws PackedException {
    int members = 0;
    for (; cursor.next(); members++) {
      takeElement(cursor);
      if (!cursor.next()) {
        return 0;
      }
      double score = cursor.isNumber() ? (double) cursor.number() : Score.parse(cursor.bytes());
      if (Double.isNaN(score)) {
        return 0;
      }
      batch.appendScore(score);
      appendElement();
    }
    return members;
  }

  private void takeElement(PackedCursor cursor) {
    isNumber = cursor.isNumber();
    number = cursor.number();
    textOffset = cursor.textOffset();
    textLength = cursor.textLength();
  }

  private void appendElement() {
    if (isNumber) {
      batch.appendNumber(number);
    } else {
      batch.appendText(blob, textOffset, textLength);
    }
  }

  /** Reads a string unless it is compressed, incomplete, or at least 16 KiB long. */
  private boolean readString() {
    int first = at < limit ? buffer[at] & 0xff : -1;
    isNumber = first >= INT_8 && first <= INT_32;
    if (isNumber) {
      int size = 1 << (first - INT_8);
      if (limit - ++at < size) {
        return false;
      }
      number = readLittle(size);
      return true;
    }
    textLength = readLength();
    textOffset = at;
    at += Math.max(0, textLength);
    return textLength >= 0 && at <= limit;
  }

  /** Returns a length of one or two bytes, or -1. */
  private int readLength() {
    if (at >= limit) {
      return -1;
    }
    int first = buffer[at++] & 0xff;
    if (first < ONE_BYTE_LENGTHS) {
      return first;
    }
    return first < TWO_BYTE_LENGTHS && at < limit
        ? ((first - ONE_BYTE_LENGTHS) << Byte.SIZE) | (buffer[at++] & 0xff)
        : -1;
  }

  /** Reads a signed little-endian number, whose bytes must be there. */
  private long readLittle(int size) {
    long value = buffer[at + size - 1];
    for (int i = size - 2; i >= 0; i--) {
      value = (value << Byte.SIZE) | (buffer[at + i] & 0xff);
    }
    at += size;
    return value;
  }
}
