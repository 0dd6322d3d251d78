package io.engramdb.node.search.aggregate;

import io.engramdb.node.json.Json;
import io.engramdb.node.json.JsonType;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.index.FieldReader;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads all values of a JSON path as one cell.
 *
 * @param opensArrays whether the elements of a matched array count in its place
 * @param distinct whether a repeated value counts once
 */
record PathValues(FieldReader reader, boolean opensArrays, boolean distinct) {

  /** Returns an array only if there are several values. Nulls are left out. */
  @Nullable Value read(Content content, RowBudget budget) {
    List<Value> values = new ArrayList<>(1);
    Consumer<Json> add =
        match -> {
          budget.allocate(ValueKey.ENTRY_BYTES);
          Value value = FieldReader.value(match, budget::allocate);
          if (!Values.isNull(value)) {
            values.add(value);
          }
        };
    for (Json match : reader.matches(content, budget::allocate)) {
      if (opensArrays && match.type() == JsonType.ARRAY) {
        match.forEachElement(add);
      } else {
        add.accept(match);
      }
    }
    if (distinct && values.size() > 1) {
      Set<ValueKey> seen = new HashSet<>();
      values.removeIf(value -> !seen.add(new ValueKey(ValueKey.canonical(value))));
    }
    return switch (values.size()) {
      case 0 -> null;
      case 1 -> values.getFirst();
      default -> new Value.Array(values);
    };
  }
}
