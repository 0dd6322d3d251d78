package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.aggregate.Arrangement.SortKey;
import io.engramdb.node.search.aggregate.Columns.Column;
import io.engramdb.node.search.expression.Expression;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.query.QueryErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Resolves the steps of a request in their order, and divides them into stages. */
final class Pipeline {
  /** RediSearch cuts a SORTBY that has neither MAX nor LIMIT. */
  private static final int DEFAULT_SORTED_ROWS = 10;

  /** Row steps, and the barrier that receives their rows. */
  record Stage(List<Step.RowStep> steps, Step.Barrier barrier) {

    /** Runs the row steps. The caller ends the row in the budget. */
    boolean passes(Row row, RowBudget budget) {
      boolean passes = true;
      for (int i = 0; passes && i < steps.size(); i++) {
        passes = steps.get(i).run(row, budget);
      }
      return passes;
    }

    /** Returns whether the row reached the collector. */
    boolean feed(Row row, Step.Collector collector, RowBudget budget) {
      boolean passes = passes(row, budget);
      if (passes) {
        collector.add(row);
      }
      budget.endRow();
      return passes;
    }
  }

  private final RowLoader loader;
  private final List<Step> steps = new ArrayList<>();
  private Columns columns;

  /** Whether a step since the last GROUPBY has put the rows in order. */
  private boolean ordered;

  /** The position of the last SORTBY or LIMIT since the last GROUPBY; -1 if there is none. */
  private int arranged = -1;

  /** Whether the request has said how many rows that step keeps. */
  private boolean limited;

  Pipeline(RowLoader loader) {
    this.loader = loader;
    columns = loader.columns();
  }

  /** The columns of the last step. */
  Columns columns() {
    return columns;
  }

  /** Keeps the k nearest rows of all shards. It must be the first step. */
  void nearest(Selection.Knn knn) {
    var distance = new SortKey(slot(Bytes.utf8(knn.distanceName())), true);
    steps.add(new Arrangement(List.of(distance), 0, knn.k()));
    ordered = true;
  }

  /** It must be the first step. */
  void fuse(Fusion fusion) {
    steps.add(fusion);
    ordered = true;
  }

  /** Keeps the first rows, unless the request has said how many since the last GROUPBY. */
  void limitByDefault(int count) {
    if (!limited) {
      limit(0, count);
    }
  }

  /** The loader, as long as the rows are documents. */
  RowLoader loader() {
    if (columns != loader.columns()) {
      throw SearchErrors.of("LOAD cannot be applied after projectors or reducers");
    }
    return loader;
  }

  /** Resolves a property that a step reads. */
  int slot(Bytes name) {
    return read(column(name).slot());
  }

  /** Resolves a key of GROUPBY. A document joins the group of each value of a JSON path. */
  int groupSlot(Bytes name) {
    int all = allValues(name, true);
    return all < 0 ? slot(name) : all;
  }

  /** Resolves a reducer that takes each value of a JSON path, given its factory for a slot. */
  Supplier<Reducer> reducerOfAll(Bytes name, IntFunction<Reducer> factory) {
    int all = allValues(name, false);
    if (all >= 0) {
      return () -> new EachValue(factory.apply(all), all);
    }
    int slot = slot(name);
    return () -> factory.apply(slot);
  }

  private int allValues(Bytes name, boolean distinct) {
    int all =
        columns == loader.columns() ? loader.loadAllValues(column(name).slot(), distinct) : -1;
    return all < 0 ? all : read(all);
  }

  private Column column(Bytes name) {
    Column column = columns.find(name);
    if (column == null && columns == loader.columns()) {
      column = loader.loadImplicitly(name);
    }
    if (column == null) {
      throw QueryErrors.unknownProperty(name);
    }
    return column;
  }

  private int read(int slot) {
    if (columns == loader.columns()) {
      loader.markRead(slot);
    }
    return slot;
  }

  void apply(Expression expression, Bytes name) {
    steps.add(new Step.Apply(formula(expression), columns.add(name).slot()));
  }

  void filter(Expression expression) {
    steps.add(new Step.Filter(formula(expression)));
  }

  private Step.Formula formula(Expression expression) {
    return new Step.Formula(
        expression, expression.properties().stream().map(name -> slot(Bytes.utf8(name))).toList());
  }

  /** The names are those of the keys and then of the reducers. */
  void group(List<Integer> keySlots, List<Supplier<Reducer>> reducers, List<Bytes> names) {
    loader.dropUnread();
    columns = new Columns();
    for (Bytes name : names) {
      if (columns.find(name) != null) {
        throw SearchErrors.of(
            "Property `" + QueryErrors.excerpt(name) + "` specified more than once");
      }
      columns.add(name);
    }
    steps.add(new Grouping(keySlots, reducers, columns));
    ordered = false;
    arranged = -1;
    limited = false;
  }

  /** As in RediSearch, a LIMIT directly before SORTBY applies to the sorted rows. */
  void sort(List<SortKey> keys) {
    Arrangement last = lastArrangement();
    if (last != null && !limited) {
      throw SearchErrors.of(
          "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
    }
    if (last == null) {
      arrange(new Arrangement(keys, 0, DEFAULT_SORTED_ROWS));
    } else if (arranged == steps.size() - 1 && (last.keys() == null || last.keys().isEmpty())) {
      steps.set(arranged, new Arrangement(keys, last.offset(), last.count()));
    } else {
      arrange(new Arrangement(keys, 0, Arrangement.UNLIMITED));
    }
  }

  /** LIMIT or MAX. It becomes a part of the last SORTBY, unless a FILTER lies between them. */
  void limit(long offset, long count) {
    Arrangement last = lastArrangement();
    if (last != null
        && steps.subList(arranged, steps.size()).stream()
            .noneMatch(Step.Filter.class::isInstance)) {
      steps.set(arranged, new Arrangement(last.keys(), offset, count));
    } else {
      if (last != null && !limited) {
        steps.set(arranged, new Arrangement(last.keys(), 0, Arrangement.UNLIMITED));
      }
      // Rows without an order get that of their identities, so that pages do not overlap.
      arrange(new Arrangement(ordered ? null : List.of(), offset, count));
    }
    limited = true;
  }

  private @Nullable Arrangement lastArrangement() {
    return arranged < 0 ? null : (Arrangement) steps.get(arranged);
  }

  private void arrange(Arrangement arrangement) {
    arranged = steps.size();
    steps.add(arrangement);
    ordered = true;
  }

  /** There is at least one. */
  List<Stage> stages() {
    List<Stage> stages = new ArrayList<>();
    List<Step.RowStep> rowSteps = new ArrayList<>();
    for (Step step : steps) {
      switch (step) {
        case Step.RowStep rowStep -> rowSteps.add(rowStep);
        case Step.Barrier barrier -> {
          stages.add(new Stage(List.copyOf(rowSteps), barrier));
          rowSteps.clear();
        }
      }
    }
    if (stages.isEmpty() || !rowSteps.isEmpty()) {
      stages.add(new Stage(rowSteps, Arrangement.ALL));
    }
    return stages;
  }
}
