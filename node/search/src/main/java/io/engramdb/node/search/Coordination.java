package io.engramdb.node.search;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.Parts.Freshness;
import io.engramdb.node.search.aggregate.RowStream;
import io.engramdb.node.search.definitions.Definitions;
import io.engramdb.node.search.fanout.DeniedException;
import io.engramdb.node.search.fanout.Gather;
import io.engramdb.node.search.fanout.Part;
import io.engramdb.node.search.fanout.RetryException;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.PrefixCheck;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One command on the node that its client asked: plans it, gets the parts and merges them. It plans
 * again if the index changes meanwhile. Shard thread only.
 */
final class Coordination implements AsyncReply {
  private static final long REPLAN_MS = 10;

  /** How long a node waits to learn the current definitions. */
  private static final long PLANNING_NS = TimeUnit.SECONDS.toNanos(10);

  private final SearchNode node;
  private final Request request;
  private final ClientState client;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Reply> result = new CompletableFuture<>();

  /** Holds the request and its parsed form, which precede the knowledge of its timeout. */
  private final QueryBudget planMemory;

  private @Nullable QueryBudget budget;
  private @Nullable IndexDefinition index;
  private @Nullable Gather<?> gather;
  private @Nullable CursorFill fill;

  /** Only the first attempt reads a replica: its barrier and state may not last. */
  private Freshness freshness = Freshness.PRIMARY;

  /** Whether this replica has had every definition that was acknowledged before the command. */
  private boolean caughtUp;

  private @Nullable RuntimeException failure;

  Coordination(SearchNode node, Request request, ClientState client) {
    this.node = node;
    this.request = request;
    this.client = client;
    planMemory = node.newBudget(0);
    if (node.state() == ShardState.FOLLOWING && client.readsOnReplica()) {
      freshness =
          client.request.inLinearizableRead
              ? Freshness.LINEARIZABLE_REPLICA
              : Freshness.ANY_REPLICA;
    }
  }

  /** Reads the primary's data even if the client would accept a replica's. */
  Coordination onPrimaries() {
    freshness = Freshness.PRIMARY;
    return this;
  }

  /** Never throws. The caller must call {@link #ended} in the end. */
  void start() {
    guarded(
        () -> {
          planMemory.reserve(request.args().sizeBytes() + 8L * request.args().count());
          plan();
        });
  }

  /** Whether the outcome follows from this node's definitions alone. */
  boolean endedInPlanning() {
    return result.isDone() && budget == null;
  }

  /** The definition that the result is based on. */
  @Nullable IndexDefinition index() {
    return index;
  }

  private void plan() {
    if (!node.state().showsData() || node.definitions().isUncommitted(request.indexName())) {
      planLater();
      return;
    }
    index = node.definitions().find(request.indexName());
    if (index == null) {
      refuse(request.noSuchIndex());
      return;
    }
    PrefixCheck.require(
        client, AclLog.Context.TOP_LEVEL, request.args(), index.prefixes(), request.access());
    Plan plan;
    try {
      plan = Planner.parse(node, request, index, planMemory);
    } catch (CommandError error) {
      refuse(error);
      return;
    }
    switch (plan) {
      case Plan.Constant constant -> result.complete(constant.reply());
      case Plan.Streamed streamed -> openCursor(streamed);
      case Operation<?> operation -> run(operation, index);
    }
  }

  private void openCursor(Plan.Streamed plan) {
    if (budget == null) {
      budget = node.newQueryBudget(node.timeoutMs(plan.job().timeoutMs()));
    }
    QueryBudget limits = budget;
    RowStream stream = plan.open(freshness == Freshness.ANY_REPLICA, planMemory);
    stream.completeSmallResult(!node.hasAllSlots());
    CursorFill started = new CursorFill(node, stream, plan.index(), request.user(), limits);
    fill = started;
    then(
        started.start(freshness),
        exists -> {
          if (exists) {
            result.complete(
                node.cursors().opening(stream.firstResult(), limits, plan.index(), request.user()));
          } else {
            plan();
          }
        });
  }

  /** A replica may lack the index or field that a client has just created through another node. */
  private void refuse(CommandError error) {
    if (caughtUp || freshness != Freshness.PRIMARY || node.state() != ShardState.FOLLOWING) {
      fail(error);
      return;
    }
    Futures.whenDone(
        node.host().shard().reads().read(() -> true, REPLAN_MS),
        (_, failure) -> {
          caughtUp = failure == null;
          if (caughtUp) {
            node.host().scheduler().execute(() -> guarded(this::plan));
          } else {
            planLater();
          }
        },
        this::fail);
  }

  private void planLater() {
    freshness = Freshness.PRIMARY;
    if (budget == null ? System.nanoTime() - startNanos > PLANNING_NS : budget.remainingMs() == 0) {
      fail(
          SearchErrors.of(
              "CLUSTERDOWN Cannot look up the index: this node is loading or has no primary"));
    } else {
      node.host().scheduler().schedule(() -> guarded(this::plan), REPLAN_MS);
    }
  }

  private <P> void run(Operation<P> operation, IndexDefinition planned) {
    long timeoutMs = node.timeoutMs(operation.timeoutMs());
    if (budget == null) {
      budget = node.newQueryBudget(timeoutMs);
    }
    Attempt<P> attempt = new Attempt<>(operation, planned, budget, timeoutMs > 0);
    boolean answersHere = freshness != Freshness.PRIMARY || node.state() == ShardState.LEADING;
    if (answersHere && node.hasAllSlots()) {
      attempt.runAlone();
    } else {
      attempt.gather();
    }
  }

  /** Runs a step unless the command has ended, and makes its exception the outcome. */
  private void guarded(Runnable step) {
    try {
      if (!result.isDone()) {
        step.run();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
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

  private void fail(RuntimeException cause) {
    if (!result.isDone()) {
      failure =
          cause instanceof DeniedException denied
              ? PrefixCheck.refuse(client, AclLog.Context.TOP_LEVEL, denied.prefix())
              : cause;
      result.completeExceptionally(failure);
    }
  }

  /** Throws the command's error, if it has failed. */
  void checkFailure() {
    if (failure != null) {
      throw request.defaults().flavor().failedQuery(failure);
    }
  }

  @Override
  public CompletableFuture<?> completion() {
    return result;
  }

  @Override
  public Args request() {
    return request.args();
  }

  @Override
  public long startNanos() {
    return startNanos;
  }

  @Override
  public void write(ReplyWriter reply) {
    if (result.isCompletedExceptionally()) {
      checkFailure();
    }
    try {
      failure = null;
      result.join().write(reply, node.shapeFor(client, reply));
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public void ended() {
    if (request.isQuery() && result.isDone()) {
      node.metrics().queryEnded(System.nanoTime() - startNanos, failure);
    }
    result.cancel(false);
    if (gather != null) {
      gather.cancel();
    }
    if (fill != null) {
      fill.cancel();
    }
    if (budget != null) {
      budget.close();
    }
    planMemory.close();
  }

  /** The execution of one plan. */
  private final class Attempt<P> implements Gather.Source<P> {
    private final Operation<P> operation;
    private final IndexDefinition planned;
    private final QueryBudget limits;
    private final boolean timed;
    private @Nullable PartRequest message;

    Attempt(Operation<P> operation, IndexDefinition planned, QueryBudget limits, boolean timed) {
      this.operation = operation;
      this.planned = planned;
      this.limits = limits;
      this.timed = timed;
    }

    /** The short path of a shard with all slots: no topology, timer or encoding. */
    void runAlone() {
      Operation<P> alone = operation.onOneShard();
      Futures.whenDone(
          Parts.runHere(node, alone, freshness, limits),
          (part, thrown) ->
              guarded(
                  () -> {
                    if (thrown != null && !(Failures.causeOf(thrown) instanceof RetryException)) {
                      throw Failures.causeOf(thrown);
                    }
                    ranAlone(alone, part);
                  }),
          Coordination.this::fail);
    }

    private void ranAlone(Operation<P> alone, @Nullable Part<P> part) {
      if (part != null && part.slots().equals(SlotSet.ALL)) {
        merge(alone, List.of(part));
      } else {
        freshness = Freshness.PRIMARY;
        gather();
      }
    }

    void gather() {
      Gather.Options options = new Gather.Options(freshness != Freshness.PRIMARY, timed);
      Gather<P> started =
          new Gather<>(node.host().peers()::routes, node.client(), this, limits, options);
      gather = started;
      then(
          started.start(),
          parts -> {
            if (parts.isEmpty()) {
              freshness = Freshness.PRIMARY;
              plan();
            } else {
              merge(operation, parts);
            }
          });
    }

    private void merge(Operation<P> merged, List<Part<P>> parts) {
      Supplier<Reply> merge = () -> Parts.merge(merged, parts, limits);
      then(
          merged.mergesInLinearTime() ? node.compute(limits, merge) : node.computeOnPool(merge),
          result::complete);
    }

    @Override
    public PartRequest request() {
      if (message == null) {
        message = request.toMessage().setDefinition(Definitions.fingerprint(planned)).build();
      }
      return message;
    }

    @Override
    public CompletableFuture<? extends Part<P>> runHere(boolean onReplica) {
      return Parts.runHere(node, operation, onReplica ? freshness : Freshness.PRIMARY, limits);
    }

    @Override
    public boolean isOutdated() {
      return node.hasChanged(request.indexName(), planned);
    }
  }
}
