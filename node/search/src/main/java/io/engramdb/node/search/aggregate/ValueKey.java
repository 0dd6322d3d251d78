package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Value;

/** A value in a hash table. It is comparable, so colliding hashes cost only logarithmic time. */
record ValueKey(Value value) implements Comparable<ValueKey> {
  /** A key with its entry in a linked hash table. */
  static final int ENTRY_BYTES = 72;

  private static final Value ZERO = new Value.Numeric(0);

  /** Replaces -0, which records tell from 0. */
  static Value canonical(Value value) {
    return value instanceof Value.Numeric(double number) && number == 0 ? ZERO : value;
  }

  @Override
  public int compareTo(ValueKey other) {
    return Values.compare(value, other.value);
  }
}
