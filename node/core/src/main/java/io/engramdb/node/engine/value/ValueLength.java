package io.engramdb.node.engine.value;

import org.jspecify.annotations.NullMarked;

/** The bytes of a string or the elements of a list, set, sorted set or hash; otherwise 0. O(1). */
@NullMarked
public final class ValueLength {
  private ValueLength() {}

  public static int of(Value value) {
    return switch (value) {
      case StringValue string -> string.length();
      case HashValue hash -> hash.fullSize();
      case ListValue list -> list.size();
      case SetValue set -> set.size();
      case SortedSetValue set -> set.size();
      case StreamValue _, ModuleValue _ -> 0;
    };
  }

  /** For an inline collection, without decoding it. Follows each type's {@code writeTo}. */
  public static int ofInline(byte[] array, int offset) {
    ValueInput in = new ValueInput(array, offset);
    return switch (ValueCodec.typeOf(in.count())) {
      case HASH -> in.count();
      case LIST -> ofList(in);
      case SET -> ofSet(in);
      case SORTED_SET -> ofSortedSet(in);
      case STRING, STREAM, MODULE -> throw new IllegalArgumentException("no inline collection");
    };
  }

  private static int ofList(ValueInput in) {
    in.flag();
    int elements = 0;
    for (int chunks = in.count(); chunks > 0; chunks--) {
      elements += in.count();
      in.skipBytes();
    }
    return elements;
  }

  private static int ofSet(ValueInput in) {
    boolean isIntegers = in.flag();
    in.flag();
    int countOrWidth = in.count();
    return isIntegers ? in.length() / countOrWidth : countOrWidth;
  }

  private static int ofSortedSet(ValueInput in) {
    in.flag();
    in.skipBytes();
    return in.count();
  }
}
