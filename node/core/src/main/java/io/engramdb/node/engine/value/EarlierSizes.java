package io.engramdb.node.engine.value;

import io.engramdb.node.base.HeapCost;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much more a value takes in release 0.4 and earlier, which have an object for each
 * element and one array for a string. The estimate is low, so that an upgrade evicts nothing; a
 * replica's headroom covers the rest.
 */
@NullMarked
public final class EarlierSizes {
  private static final int BYTES_PER_FIELD = 32;
  private static final int BYTES_PER_MEMBER = 22;
  private static final int BYTES_PER_SCORED_MEMBER = 24;

  private EarlierSizes() {}

  /** Depends only on the number of elements or bytes. */
  public static long excessBytes(Value value) {
    return switch (value) {
      case StringValue string when string.length() > StringValue.MAX_FLAT_BYTES ->
          HeapCost.ofArray(string.length()) - string.length();
      case HashValue hash -> ofTable(hash.elements(), BYTES_PER_FIELD);
      case SetValue set -> ofTable(set.elements(), BYTES_PER_MEMBER);
      case SortedSetValue set -> ofTable(set.elements(), BYTES_PER_SCORED_MEMBER);
      default -> 0;
    };
  }

  private static long ofTable(@Nullable ElementTable table, long bytesPerElement) {
    return table == null ? 0 : table.size() * bytesPerElement;
  }
}
