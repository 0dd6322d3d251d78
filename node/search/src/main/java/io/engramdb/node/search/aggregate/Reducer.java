package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of one REDUCE in one group. It reserves in the ledger what it keeps of its input. */
interface Reducer {
  /** An upper bound for the heap of a new reducer. */
  int EMPTY_BYTES = 136;

  void add(Row row, Ledger ledger);

  /** What a shard sends for {@link #merge}. */
  Value state();

  void merge(Value state, Ledger ledger);

  Value result();

  /** The elements of an array, nothing for a null, and otherwise the value alone. */
  static List<Value> elements(@Nullable Value value) {
    if (value instanceof Value.Array(List<Value> elements)) {
      return elements;
    }
    return value == null || Values.isNull(value) ? List.of() : List.of(value);
  }

  /** Reads a number from a state that is an array. */
  static double number(Value state, int position) {
    return ((Value.Numeric) elements(state).get(position)).value();
  }
}
