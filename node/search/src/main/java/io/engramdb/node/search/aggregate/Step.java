package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.Expression;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A step of the pipeline, with its properties resolved to slots of the rows. */
sealed interface Step {

  /** Works on each row by itself. */
  sealed interface RowStep extends Step {
    /** Returns whether the row goes on. */
    boolean run(Row row, RowBudget budget);
  }

  /** Needs all its input before it has any output. */
  sealed interface Barrier extends Step permits Arrangement, Fusion, Grouping {
    Collector start(QueryBudget budget);
  }

  /** An expression, and the slots of its properties. */
  record Formula(Expression expression, List<Integer> slots) {
    @Nullable Value evaluate(Row row, RowBudget budget) {
      return expression.evaluate(position -> row.get(slots.get(position)), budget);
    }
  }

  record Apply(Formula formula, int slot) implements RowStep {
    @Override
    public boolean run(Row row, RowBudget budget) {
      Value value = formula.evaluate(row, budget);
      budget.work(Values.heapBytes(value));
      row.set(slot, value);
      return true;
    }
  }

  record Filter(Formula formula) implements RowStep {
    @Override
    public boolean run(Row row, RowBudget budget) {
      return Values.isTrue(formula.evaluate(row, budget));
    }
  }

  /** One run of a barrier. It reserves the memory of what it keeps. */
  interface Collector {
    void add(Row row);

    /** Ends a shard's run with rows that {@link #merge} understands. */
    List<Row> partial();

    void merge(Row partial);

    List<Row> finish();

    /** Called when the next step has consumed the output. */
    void release();
  }
}
