package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * GROUPBY. Its rows begin with the keys, which the reducers' results follow. A partial row holds
 * the reducers' states in their place.
 *
 * @param output also has the columns that later steps add
 */
record Grouping(List<Integer> keySlots, List<Supplier<Reducer>> reducers, Columns output)
    implements Step.Barrier {

  @Override
  public Step.Collector start(QueryBudget budget) {
    return new Groups(this, budget);
  }

  private static final class Groups implements Step.Collector {
    private final Grouping step;
    private final Ledger tableLedger;
    private final Ledger outputLedger;
    private Map<ValueKey, Reducer[]> table = new LinkedHashMap<>();

    Groups(Grouping step, QueryBudget budget) {
      this.step = step;
      tableLedger = new Ledger(budget);
      outputLedger = new Ledger(budget);
    }

    /** A row whose keys are arrays joins one group for each combination of their elements. */
    @Override
    public void add(Row row) {
      int[] positions = new int[step.keySlots.size()];
      do {
        Value[] keys = new Value[positions.length];
        for (int i = 0; i < keys.length; i++) {
          Value key = row.getOrNull(step.keySlots.get(i));
          if (key instanceof Value.Array(List<Value> elements)) {
            key = elements.isEmpty() ? Value.NULL : elements.get(positions[i]);
          }
          keys[i] = ValueKey.canonical(key);
        }
        for (Reducer reducer : group(new Value.Array(List.of(keys)))) {
          tableLedger.work(0);
          reducer.add(row, tableLedger);
        }
      } while (advance(positions, row));
    }

    private boolean advance(int[] positions, Row row) {
      for (int i = 0; i < positions.length; i++) {
        if (row.get(step.keySlots.get(i)) instanceof Value.Array(List<Value> elements)
            && ++positions[i] < elements.size()) {
          return true;
        }
        positions[i] = 0;
      }
      return false;
    }

    private Reducer[] group(Value identity) {
      long identityBytes = Values.heapBytes(identity);
      tableLedger.work(identityBytes);
      var key = new ValueKey(identity);
      Reducer[] group = table.get(key);
      if (group == null) {
        group = new Reducer[step.reducers.size()];
        tableLedger.reserve(
            ValueKey.ENTRY_BYTES + identityBytes + (long) group.length * Reducer.EMPTY_BYTES);
        for (int i = 0; i < group.length; i++) {
          group[i] = step.reducers.get(i).get();
        }
        table.put(key, group);
      }
      return group;
    }

    @Override
    public List<Row> partial() {
      return drain(Reducer::state);
    }

    @Override
    public void merge(Row partial) {
      Reducer[] group = group(partial.identity);
      for (int i = 0; i < group.length; i++) {
        group[i].merge(partial.getOrNull(step.keySlots.size() + i), tableLedger);
      }
    }

    @Override
    public List<Row> finish() {
      List<Row> rows = drain(Reducer::result);
      for (Row row : rows) {
        List<Value> keys = Reducer.elements(row.identity);
        for (int i = 0; i < keys.size(); i++) {
          row.set(i, keys.get(i));
        }
      }
      return rows;
    }

    private List<Row> drain(Function<Reducer, Value> outcome) {
      List<Row> rows = new ArrayList<>(table.size());
      table.forEach(
          (key, group) -> {
            var row = new Row(key.value(), step.output.width());
            for (int i = 0; i < group.length; i++) {
              row.set(step.keySlots.size() + i, outcome.apply(group[i]));
            }
            outputLedger.reserve(row.heapBytes());
            rows.add(row);
          });
      table = Map.of();
      tableLedger.releaseAll();
      return rows;
    }

    @Override
    public void release() {
      outputLedger.releaseAll();
    }
  }
}
