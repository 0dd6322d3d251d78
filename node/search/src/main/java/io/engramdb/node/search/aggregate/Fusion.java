package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Value;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;

/**
 * The first step of FT.HYBRID. It ranks the rows of all shards once by score and once by distance,
 * and orders those that are among the first of either ranking by a combined score.
 *
 * @param shortKeysFirst whether the lengths of the keys break ties, before their bytes
 */
record Fusion(
    Method method, Arm text, Arm vector, List<Integer> combinedSlots, boolean shortKeysFirst)
    implements Step.Barrier {

  /** What one ranking adds to a row's combined score. */
  sealed interface Method {
    /** The rank starts at 1. */
    double share(boolean ofText, int rank, double score);

    record ReciprocalRank(double constant) implements Method {
      @Override
      public double share(boolean ofText, int rank, double score) {
        return 1 / (constant + rank);
      }
    }

    record Linear(double alpha, double beta) implements Method {
      @Override
      public double share(boolean ofText, int rank, double score) {
        return (ofText ? alpha : beta) * score;
      }
    }
  }

  /**
   * One ranking.
   *
   * @param order of the score or distance that the shards have found. Other rows lack it
   * @param count how many of the first rows take part
   * @param score converts such a value, given that of the first row
   * @param slots receive the result
   */
  record Arm(
      Arrangement.SortKey order, int count, DoubleBinaryOperator score, List<Integer> slots) {
    private List<Row> first(List<Row> rows, Comparator<Row> byKey) {
      Comparator<Row> byValue = (a, b) -> order.compare(a.get(order.slot()), b.get(order.slot()));
      return rows.stream()
          .filter(row -> row.get(order.slot()) != null)
          .sorted(byValue.thenComparing(byKey))
          .limit(count)
          .toList();
    }

    private Arm emptied() {
      return new Arm(order, 0, score, slots);
    }

    private double valueOf(Row row) {
      return ((Value.Numeric) row.getOrNull(order.slot())).value();
    }
  }

  /** The text ranking and the vector ranking, each alone and with its own score. */
  List<Fusion> separated() {
    Method own = new Method.Linear(1, 1);
    return List.of(
        new Fusion(own, text, vector.emptied(), combinedSlots, shortKeysFirst),
        new Fusion(own, text.emptied(), vector, combinedSlots, shortKeysFirst));
  }

  @Override
  public Step.Collector start(QueryBudget budget) {
    Step.Collector all = Arrangement.ALL.start(budget);
    return new Step.Collector() {
      @Override
      public void add(Row row) {
        all.add(row);
      }

      @Override
      public List<Row> partial() {
        return all.partial();
      }

      @Override
      public void merge(Row partial) {
        // Separated rankings give the same row different scores.
        all.merge(partial.copy());
      }

      @Override
      public List<Row> finish() {
        return fuse(all.finish(), budget);
      }

      @Override
      public void release() {
        all.release();
      }
    };
  }

  private List<Row> fuse(List<Row> rows, QueryBudget budget) {
    budget.reserve((long) ValueKey.ENTRY_BYTES * rows.size());
    IdentityHashMap<Row, Double> combined = new IdentityHashMap<>();
    addShares(text, true, rows, combined);
    budget.checkTime();
    addShares(vector, false, rows, combined);
    budget.checkTime();
    combined.forEach((row, score) -> set(row, combinedSlots, score));
    return combined.entrySet().stream()
        .sorted(
            Map.Entry.<Row, Double>comparingByValue()
                .reversed()
                .thenComparing(Map.Entry::getKey, this::compareKeys))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void addShares(
      Arm arm, boolean ofText, List<Row> rows, IdentityHashMap<Row, Double> combined) {
    List<Row> ranking = arm.first(rows, this::compareKeys);
    for (int i = 0; i < ranking.size(); i++) {
      Row row = ranking.get(i);
      double score = arm.score.applyAsDouble(arm.valueOf(row), arm.valueOf(ranking.getFirst()));
      set(row, arm.slots, score);
      combined.merge(row, method.share(ofText, i + 1, score), Double::sum);
    }
  }

  private int compareKeys(Row first, Row second) {
    int order = shortKeysFirst ? keyLength(first) - keyLength(second) : 0;
    return order != 0 ? order : Values.compare(first.identity, second.identity);
  }

  private static int keyLength(Row row) {
    return ((Value.Text) row.identity).value().length();
  }

  private static void set(Row row, List<Integer> slots, double score) {
    slots.forEach(slot -> row.set(slot, new Value.Numeric(score)));
  }
}
