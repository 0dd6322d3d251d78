package io.engramdb.node.search.live;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.QueryBudget;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A query that the index answers without the keyspace. */
public final class IndexQuery<T> extends LiveQuery<T, T> {

  /** Runs under the read lock. Its result must not depend on the index afterwards. */
  @FunctionalInterface
  public interface Reading<T> {
    T read(Index index, @Nullable SlotSet visible);
  }

  private final FieldUse use;
  private final Reading<T> reading;

  IndexQuery(
      LiveContext context, LiveIndex index, QueryBudget budget, FieldUse use, Reading<T> reading) {
    super(context, index, budget);
    this.use = use;
    this.reading = reading;
  }

  @Override
  FieldUse fieldUse() {
    return use;
  }

  @Override
  Supplier<T> select(Index locked, @Nullable SlotSet visible) {
    T value = reading.read(locked, visible);
    return () -> value;
  }

  @Override
  void selected(Attempt attempt, long version, T value) {
    finish(attempt, value);
  }
}
