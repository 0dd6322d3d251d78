package io.engramdb.node.search;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.Parts.Freshness;
import io.engramdb.node.search.aggregate.RowStream;
import io.engramdb.node.search.aggregate.SliceJob;
import io.engramdb.node.search.definitions.Definitions;
import io.engramdb.node.search.fanout.Gather;
import io.engramdb.node.search.fanout.Part;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks the shards in rounds until a cursor's stream has the rows of a page. Shard thread only. */
final class CursorFill {
  private final SearchNode node;
  private final RowStream stream;
  private final @Nullable String user;
  private final QueryBudget budget;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();
  private IndexDefinition index;
  private Freshness freshness = Freshness.PRIMARY;
  private long patienceNanos = Long.MAX_VALUE;
  private @Nullable Round round;

  /** The budget sets the time for all rounds, and gets the memory of the rows. */
  CursorFill(
      SearchNode node,
      RowStream stream,
      IndexDefinition index,
      @Nullable String user,
      QueryBudget budget) {
    this.node = node;
    this.stream = stream;
    this.index = index;
    this.user = user;
    this.budget = budget;
  }

  /** Settles for a short page after a round that ends later than this. */
  CursorFill impatientAfter(long nanos) {
    patienceNanos = nanos;
    return this;
  }

  /** Completes with false if the index has been dropped. */
  CompletableFuture<Boolean> start(Freshness wanted) {
    freshness = wanted;
    guarded(this::nextRound);
    return result;
  }

  void cancel() {
    fail(SearchErrors.TIMEOUT);
  }

  /** Fills the page inside a transaction or script, on a node that has all data. */
  void runInline(ExecutionContext context) {
    while (stream.lacksRows()) {
      budget.checkTime();
      long keptBytes;
      try (QueryBudget limits = newRoundBudget()) {
        SliceOperation operation = new SliceOperation(node.indexes(), index, stream.nextSlice(1));
        keptBytes =
            stream.accept(operation.job(), List.of(operation.runInline(context, limits)), limits);
      }
      budget.reserve(keptBytes);
    }
  }

  private QueryBudget newRoundBudget() {
    return node.newBudget(Math.max(1, budget.remainingMs()));
  }

  private void nextRound() {
    if (!stream.lacksRows() || System.nanoTime() - startNanos > patienceNanos) {
      result.complete(true);
      return;
    }
    budget.checkTime();
    Round next = new Round();
    round = next;
    then(next.gather.start(), next::gathered);
  }

  private <T> void then(CompletableFuture<T> stage, Consumer<T> next) {
    Futures.whenDone(
        stage,
        (value, thrown) -> {
          if (thrown == null) {
            guarded(() -> next.accept(value));
          } else {
            fail(Failures.causeOf(thrown));
          }
        },
        this::fail);
  }

  private void guarded(Runnable step) {
    try {
      if (!result.isDone()) {
        step.run();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(RuntimeException failure) {
    Round ended = round;
    round = null;
    if (ended != null) {
      ended.limits.close();
    }
    result.completeExceptionally(failure);
    if (ended != null) {
      ended.gather.cancel();
    }
  }

  private final class Round implements Gather.Source<SliceJob.Slice> {
    final QueryBudget limits = newRoundBudget();
    final Gather<SliceJob.Slice> gather;
    private final SliceOperation operation;

    Round() {
      int shards = node.host().peers().routes().size();
      operation = new SliceOperation(node.indexes(), index, stream.nextSlice(shards));
      var options =
          new Gather.Options(
              freshness != Freshness.PRIMARY, node.timeoutMs(stream.timeoutMs()) > 0);
      gather = new Gather<>(node.host().peers()::routes, node.client(), this, limits, options);
    }

    void gathered(List<Part<SliceJob.Slice>> parts) {
      if (parts.isEmpty()) {
        followDefinition();
        return;
      }
      then(
          node.computeOnPool(
              () -> stream.accept(operation.job(), Parts.decode(operation, parts, limits), limits)),
          keptBytes -> {
            limits.close();
            budget.reserve(keptBytes);
            nextRound();
          });
    }

    private void followDefinition() {
      limits.close();
      IndexDefinition current = node.definitions().find(index.name());
      if (current == null || current.id() != index.id()) {
        result.complete(false);
      } else {
        index = current;
        nextRound();
      }
    }

    @Override
    public PartRequest request() {
      RowStream.Origin origin = stream.origin();
      return new Request(
              PartRequest.Kind.AGGREGATE,
              origin.args(),
              user,
              origin.defaults(),
              operation.job().window())
          .toMessage()
          .setDefinition(Definitions.fingerprint(index))
          .build();
    }

    @Override
    public CompletableFuture<? extends Part<SliceJob.Slice>> runHere(boolean onReplica) {
      return Parts.runHere(node, operation, onReplica ? freshness : Freshness.PRIMARY, limits);
    }

    @Override
    public boolean isOutdated() {
      return node.hasChanged(index.name(), index);
    }
  }
}
