package io.engramdb.node.search.expression;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** The functions on strings. They count bytes, and take time linear in their arguments. */
final class StringFunctions {
  private static final Bytes NULL_TEXT = Bytes.utf8("(null)");
  private static final byte[] DEFAULT_SEPARATORS = {','};
  private static final byte[] DEFAULT_PADDING = {' '};

  private StringFunctions() {}

  static Value toText(Call call) {
    return new Value.Text(text(call.get(0)));
  }

  private static Bytes text(Value value) {
    return switch (value) {
      case Value.Text(Bytes text) -> text;
      case Value.Numeric(double number) -> Bytes.wrap(Values.text(number));
      case Value.Null _ -> NULL_TEXT;
      case Value.Array _ -> Bytes.EMPTY;
    };
  }

  /** Gives the ASCII letters of a range the other case. */
  static Value changeCase(Call call, char first, char last) {
    if (!(call.get(0) instanceof Value.Text(Bytes text))) {
      return Value.NULL;
    }
    byte[] changed = call.newString(text.length());
    for (int i = 0; i < changed.length; i++) {
      byte c = text.array()[i];
      changed[i] = c >= first && c <= last ? (byte) (c ^ 0x20) : c;
    }
    return new Value.Text(Bytes.wrap(changed));
  }

  /** A negative offset counts from the end. A negative length leaves so many bytes off the end. */
  static Value substring(Call call) {
    byte[] text = call.string(0);
    long offset = (int) call.number(1);
    long length = (int) call.number(2);
    long start = offset < 0 ? text.length + offset : offset;
    // As in RediSearch and valkey-search, an offset outside the text selects nothing.
    int from = start < 0 ? text.length : (int) Math.min(start, text.length);
    int to = Math.clamp(length < 0 ? text.length + length : from + length, from, text.length);
    return call.copy(text, from, to);
  }

  static Value startsWith(Call call) {
    byte[] text = call.string(0);
    byte[] prefix = call.string(1);
    return Values.of(
        prefix.length <= text.length
            && Arrays.equals(text, 0, prefix.length, prefix, 0, prefix.length));
  }

  /** Counts overlapping occurrences with the Knuth-Morris-Pratt algorithm. */
  static Value occurrences(Call call) {
    byte[] text = call.string(0);
    byte[] part = call.string(1);
    if (part.length == 0 || part.length > text.length) {
      return new Value.Numeric(part.length == 0 ? text.length + 1 : 0);
    }
    call.budget().allocate(HeapCost.ofArray(4L * part.length));
    int[] borders = new int[part.length];
    for (int i = 1; i < part.length; i++) {
      borders[i] = extend(part, borders, borders[i - 1], part[i]);
    }
    int count = 0;
    int matched = 0;
    for (byte next : text) {
      matched = extend(part, borders, matched, next);
      if (matched == part.length) {
        count++;
        matched = borders[matched - 1];
      }
    }
    return new Value.Numeric(count);
  }

  private static int extend(byte[] part, int[] borders, int matched, byte next) {
    int length = matched;
    while (length > 0 && part[length] != next) {
      length = borders[length - 1];
    }
    return part[length] == next ? length + 1 : 0;
  }

  /** Splits at any of the separators, trims the pieces and drops empty ones. */
  static Value split(Call call) {
    byte[] text = call.string(0);
    BitSet separators = byteSet(call.count() > 1 ? call.string(1) : DEFAULT_SEPARATORS);
    BitSet padding = byteSet(call.count() > 2 ? call.string(2) : DEFAULT_PADDING);
    List<Value> pieces = new ArrayList<>();
    int start = 0;
    while (start < text.length) {
      int end = start;
      while (end < text.length && !separators.get(text[end] & 0xff)) {
        end++;
      }
      int next = end + 1;
      while (start < end && padding.get(text[start] & 0xff)) {
        start++;
      }
      while (start < end && padding.get(text[end - 1] & 0xff)) {
        end--;
      }
      if (start < end) {
        pieces.add(call.copy(text, start, end));
      }
      start = next;
    }
    return new Value.Array(pieces);
  }

  private static BitSet byteSet(byte[] members) {
    var set = new BitSet(256);
    for (byte member : members) {
      set.set(member & 0xff);
    }
    return set;
  }

  /** Replaces {@code %s} and {@code %%}. It measures the result before it allocates it. */
  static Value format(Call call) {
    byte[] format = call.string(0);
    List<Bytes> inserted = new ArrayList<>();
    long length = 0;
    for (int at = 0; at < format.length; at += format[at] == '%' ? 2 : 1) {
      if (format[at] != '%' || specifier(format, at) == '%') {
        length++;
      } else if (inserted.size() + 1 < call.count()) {
        inserted.add(text(call.get(inserted.size() + 1)));
        length += inserted.getLast().length();
      } else {
        throw SearchErrors.of("Not enough arguments for format");
      }
    }
    ByteBuffer result = ByteBuffer.wrap(call.newString(length));
    int next = 0;
    for (int at = 0; at < format.length; at += format[at] == '%' ? 2 : 1) {
      if (format[at] == '%' && format[at + 1] == 's') {
        result.put(inserted.get(next++).array());
      } else {
        result.put(format[at]);
      }
    }
    return new Value.Text(Bytes.wrap(result.array()));
  }

  private static byte specifier(byte[] format, int percent) {
    if (percent + 1 == format.length) {
      throw SearchErrors.of("Bad format string!");
    }
    byte specifier = format[percent + 1];
    if (specifier != 's' && specifier != '%') {
      throw SearchErrors.of("Unknown format specifier passed");
    }
    return specifier;
  }
}
