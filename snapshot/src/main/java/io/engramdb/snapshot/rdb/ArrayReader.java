package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.rdb.ModuleData.Blob;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads an array of Redis 8.8 as the items of a module value named {@link #MODULE}: the number of
 * elements, the next insert index, and each element's index and text.
 */
@NullMarked
final class ArrayReader implements ModuleItems {
  /** No real module has this name, because theirs have nine characters. */
  static final String MODULE = "array";

  static final int STRING = 0;
  private static final int INTEGER = 1;
  private static final int DOUBLE = 2;
  private static final int SHORT_STRING = 3;

  /** An index, a tag and an empty string. */
  private static final int MIN_ELEMENT_BYTES = 3;

  private enum Field {
    COUNT,
    CURSOR,
    INDEX,
    VALUE
  }

  private final RdbInput input;
  private Field next = Field.COUNT;
  private long remaining;

  ArrayReader(RdbInput input) {
    this.input = input;
  }

  @Override
  public @Nullable Item next() throws IOException {
    return switch (next) {
      case COUNT -> {
        remaining = input.readCount(MIN_ELEMENT_BYTES);
        yield then(Field.CURSOR, new Int64(remaining));
      }
      case CURSOR -> then(Field.INDEX, new Int64(readCursor()));
      case INDEX -> remaining == 0 ? null : then(Field.VALUE, new Int64(input.readLength()));
      case VALUE -> {
        remaining--;
        yield then(Field.INDEX, new Blob(readValue()));
      }
    };
  }

  private Item then(Field following, Item item) {
    next = following;
    return item;
  }

  /** The file has the last inserted index, if there is one. */
  private long readCursor() throws IOException {
    long start = input.offset();
    long present = input.readLength();
    long cursor = present == 1 ? input.readLength() + 1 : 0;
    if (present != 0 && cursor == 0) {
      throw input.fault(RdbFault.MALFORMED, start, "an array's insert index is malformed");
    }
    return cursor;
  }

  private byte[] readValue() throws IOException {
    long start = input.offset();
    long tag = input.readLength();
    if (tag == STRING || tag == SHORT_STRING) {
      return input.readString();
    } else if (tag == INTEGER) {
      return Long.toString(input.readLittle(Long.BYTES)).getBytes(StandardCharsets.US_ASCII);
    } else if (tag == DOUBLE) {
      double value = Double.longBitsToDouble(input.readLittle(Double.BYTES));
      if (Double.isFinite(value)) {
        return text(value).getBytes(StandardCharsets.US_ASCII);
      }
    }
    throw input.fault(RdbFault.MALFORMED, start, "an element of an array is malformed");
  }

  /** The client's text: Redis stores a double only if it prints as that plain text. */
  private static String text(double value) {
    if (value == 0) {
      return Double.toString(value);
    } else if (Math.abs(value) <= 0x1p62 && value == Math.rint(value)) {
      return (long) value + ".0";
    }
    String digits = BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    return digits.contains(".") ? digits : digits + ".0";
  }
}
