package io.engramdb.node.search;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.spelling.SpellCheck;
import io.engramdb.node.search.spelling.SpellingPart;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** FT.SPELLCHECK. */
record SpellCheckOperation(ShardIndexes indexes, IndexDefinition index, SpellCheck job)
    implements Operation<SpellingPart> {

  @Override
  public long timeoutMs() {
    return job.timeoutMs();
  }

  @Override
  public boolean mergesInLinearTime() {
    return !job.includesDictionaries();
  }

  @Override
  public CompletableFuture<Answer<SpellingPart>> run(QueryBudget budget) {
    return indexes.read(
        index, budget, job.fieldUse(), (locked, slots) -> check(locked, slots, budget));
  }

  @Override
  public SpellingPart runInline(ExecutionContext context, QueryBudget budget) {
    return indexes.readInline(
        index, budget, job.fieldUse(), (locked, slots) -> check(locked, slots, budget));
  }

  private SpellingPart check(Index locked, @Nullable SlotSet visibleSlots, QueryBudget budget) {
    try (Meter meter = new Meter(budget)) {
      return job.check(locked.vocabulary(visibleSlots, meter), meter);
    }
  }

  @Override
  public byte[] encode(SpellingPart part, QueryBudget budget) {
    return part.encode(budget);
  }

  @Override
  public SpellingPart decode(byte[] encoded, QueryBudget budget) {
    return SpellingPart.decode(encoded, budget);
  }

  @Override
  public Reply merge(List<SpellingPart> parts, QueryBudget budget) {
    return job.merge(parts, budget)::write;
  }
}
