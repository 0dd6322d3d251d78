package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.model.Value;

/** Passes a row to a reducer once for each value that a JSON path has in it. */
record EachValue(Reducer reducer, int slot) implements Reducer {

  @Override
  public void add(Row row, Ledger ledger) {
    if (!(row.get(slot) instanceof Value.Array all)) {
      reducer.add(row, ledger);
      return;
    }
    for (Value value : all.values()) {
      ledger.work(0);
      row.set(slot, value);
      reducer.add(row, ledger);
    }
    row.set(slot, all);
  }

  @Override
  public Value state() {
    return reducer.state();
  }

  @Override
  public void merge(Value state, Ledger ledger) {
    reducer.merge(state, ledger);
  }

  @Override
  public Value result() {
    return reducer.result();
  }
}
