package io.engramdb.node.search.expression;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts, orders and measures values. A Java null is a missing value. */
public final class Values {
  private static final Value TRUE = new Value.Numeric(1);
  private static final Value FALSE = new Value.Numeric(0);
  private static final int OBJECT_BYTES = 24;

  private Values() {}

  static Value of(boolean truth) {
    return truth ? TRUE : FALSE;
  }

  public static boolean isNull(@Nullable Value value) {
    return value == null || value instanceof Value.Null;
  }

  /** Zero, empty strings, empty arrays and nulls are false. NaN is true. */
  public static boolean isTrue(@Nullable Value value) {
    return switch (value) {
      case null -> false;
      case Value.Null _ -> false;
      case Value.Numeric(double number) -> number != 0;
      case Value.Text(Bytes text) -> text.length() > 0;
      case Value.Array(List<Value> values) -> !values.isEmpty();
    };
  }

  /** Returns null unless the value is a number or the text of one. */
  public static Value.@Nullable Numeric toNumber(@Nullable Value value) {
    if (!(value instanceof Value.Text(Bytes text))) {
      return value instanceof Value.Numeric number ? number : null;
    }
    double number = Decimals.parse(text);
    return Double.isNaN(number) ? null : new Value.Numeric(number);
  }

  /** Whole numbers have all their digits, and others twelve, as with {@code %.12g} in C. */
  public static byte[] text(double number) {
    if (Math.abs(number) < 0x1p63 && number == Math.rint(number)) {
      return Numbers.bytes((long) number);
    }
    return Decimals.format(number);
  }

  /** A total order: numbers with NaN last, then strings by their bytes, arrays, and nulls. */
  public static int compare(@Nullable Value left, @Nullable Value right) {
    if (left instanceof Value.Numeric(double a) && right instanceof Value.Numeric(double b)) {
      return a == b ? 0 : Double.compare(a, b);
    }
    if (left instanceof Value.Text(Bytes a) && right instanceof Value.Text(Bytes b)) {
      return a.compareTo(b);
    }
    if (left instanceof Value.Array(List<Value> a) && right instanceof Value.Array(List<Value> b)) {
      for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
        int order = compare(a.get(i), b.get(i));
        if (order != 0) {
          return order;
        }
      }
      return Integer.compare(a.size(), b.size());
    }
    return Integer.compare(rank(left), rank(right));
  }

  private static int rank(@Nullable Value value) {
    return switch (value) {
      case Value.Numeric _ -> 0;
      case Value.Text _ -> 1;
      case Value.Array _ -> 2;
      case Value.Null _ -> 3;
      case null -> 3;
    };
  }

  /** The heap that the value occupies if it shares nothing. */
  public static long heapBytes(@Nullable Value value) {
    return switch (value) {
      case null -> 0;
      case Value.Null _ -> 0;
      case Value.Numeric _ -> OBJECT_BYTES;
      case Value.Text(Bytes text) -> textBytes(text.length());
      case Value.Array(List<Value> values) -> {
        long bytes = 2 * OBJECT_BYTES + HeapCost.ofArray(4L * values.size());
        for (Value element : values) {
          bytes += heapBytes(element);
        }
        yield bytes;
      }
    };
  }

  /** The heap of a string value of this length. */
  public static long textBytes(long length) {
    return 2 * OBJECT_BYTES + HeapCost.ofArray(length);
  }
}
