package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SORTBY and LIMIT.
 *
 * @param keys null keeps the order of arrival. Otherwise the rows' identities break ties
 */
record Arrangement(@Nullable List<SortKey> keys, long offset, long count) implements Step.Barrier {
  static final long UNLIMITED = Integer.MAX_VALUE;
  static final Arrangement ALL = new Arrangement(null, 0, UNLIMITED);

  /** Nulls and missing values come last in both directions. */
  record SortKey(int slot, boolean ascending) {
    int compare(@Nullable Value left, @Nullable Value right) {
      boolean reversed = !ascending && !Values.isNull(left) && !Values.isNull(right);
      return reversed ? Values.compare(right, left) : Values.compare(left, right);
    }
  }

  /** How many of the first rows matter. */
  int end() {
    return count == 0 ? 0 : (int) Math.min(offset + count, UNLIMITED);
  }

  @Override
  public Step.Collector start(QueryBudget budget) {
    return new FirstRows(this, new Ledger(budget));
  }

  /** Holds at most twice the wanted rows: it then sorts them and drops the second half. */
  private static final class FirstRows implements Step.Collector {
    private final Arrangement step;
    private final Ledger ledger;
    private final List<Row> rows = new ArrayList<>();

    /** Rows that follow this one cannot be among the first. */
    private @Nullable Row threshold;

    FirstRows(Arrangement step, Ledger ledger) {
      this.step = step;
      this.ledger = ledger;
    }

    @Override
    public void add(Row row) {
      if (step.end() == 0
          || (step.keys == null && rows.size() == step.end())
          || (threshold != null && compare(row, threshold) > 0)) {
        return;
      }
      ledger.reserve(row.heapBytes());
      rows.add(row);
      if (rows.size() == 2L * step.end()) {
        sortAndCut();
        threshold = rows.getLast();
      }
    }

    @Override
    public List<Row> partial() {
      sortAndCut();
      return rows;
    }

    @Override
    public void merge(Row partial) {
      add(partial);
    }

    @Override
    public List<Row> finish() {
      sortAndCut();
      rows.subList(0, (int) Math.min(step.offset, rows.size())).clear();
      return rows;
    }

    @Override
    public void release() {
      ledger.releaseAll();
    }

    private void sortAndCut() {
      if (step.keys != null) {
        rows.sort(this::compare);
      }
      while (rows.size() > step.end()) {
        ledger.release(rows.removeLast().heapBytes());
      }
    }

    private int compare(Row left, Row right) {
      List<SortKey> keys = step.keys;
      for (int i = 0; keys != null && i < keys.size(); i++) {
        SortKey key = keys.get(i);
        ledger.work(Values.heapBytes(left.get(key.slot)));
        int order = key.compare(left.get(key.slot), right.get(key.slot));
        if (order != 0) {
          return order;
        }
      }
      ledger.work(Values.heapBytes(left.identity));
      return Values.compare(left.identity, right.identity);
    }
  }
}
