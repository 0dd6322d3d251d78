package io.engramdb.node.search.fanout;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.engramdb.node.base.Excerpt;
import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.Route;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the parts of one command until they cover every slot exactly once.
 *
 * <p>Each part shows its slots as they were at one moment of the command, so any parts that
 * partition the slots form a correct result, whatever the topology says. A slot that moves between
 * two answers appears in both or in neither. Two parts that overlap are both computed again. For a
 * missing slot, the shard that the topology now names is asked again. All other parts are kept.
 *
 * @param <P> a part that was computed on this node
 */
public final class Gather<P> implements Ticker.Task {
  private static final long FIRST_BACKOFF_NS = MILLISECONDS.toNanos(5);
  private static final long LONGEST_BACKOFF_NS = MILLISECONDS.toNanos(100);

  /** An attempt that has run for this long is no longer suspected because of an earlier one. */
  private static final long RECOVERED_NS = MILLISECONDS.toNanos(500);

  /** Shards notice the timeout themselves, and their error may name a cause. */
  private static final long GRACE_NS = MILLISECONDS.toNanos(200);

  /** How long a command without a timeout waits for an unavailable shard. */
  private static final long PATIENCE_NS = MILLISECONDS.toNanos(15_000);

  /** The command whose parts are collected. */
  public interface Source<P> {
    /** The request for other nodes. */
    PartRequest request();

    /**
     * Computes the part of this node's shard, and completes on the shard thread.
     *
     * @param onReplica whether a replica's data will do
     */
    CompletableFuture<? extends Part<P>> runHere(boolean onReplica);

    /** Whether the command must be planned again, because its index has changed. */
    boolean isOutdated();
  }

  /**
   * How to collect.
   *
   * @param readsReplica whether this node first tries to answer for its shard as a replica
   * @param timed whether the budget has a timeout
   */
  public record Options(boolean readsReplica, boolean timed) {}

  private final Supplier<List<Route>> routes;
  private final PartClient client;
  private final Source<P> source;
  private final QueryBudget budget;
  private final Options options;
  private final Map<String, Ask> asks = new LinkedHashMap<>();
  private final CompletableFuture<List<Part<P>>> result = new CompletableFuture<>();
  private SlotSet covered = SlotSet.NONE;

  /** The last tick at which no shard was unavailable, and the last at which time was left. */
  private long healthyNs;

  private long inTimeNs;

  public Gather(
      Supplier<List<Route>> routes,
      PartClient client,
      Source<P> source,
      QueryBudget budget,
      Options options) {
    this.routes = routes;
    this.client = client;
    this.source = source;
    this.budget = budget;
    this.options = options;
  }

  /**
   * Starts to ask.
   *
   * @return the parts in the order of their slots; none if the source has become outdated
   */
  public CompletableFuture<List<Part<P>>> start() {
    healthyNs = client.ticker().nowNs();
    inTimeNs = healthyNs;
    client.ticker().add(this);
    askAll(healthyNs);
    return result;
  }

  public void cancel() {
    fail(SearchErrors.TIMEOUT);
  }

  @Override
  public void tick(long nowNs) {
    askAll(nowNs);
    if (result.isDone()) {
      return;
    }
    if (asks.values().stream().noneMatch(ask -> ask.running)) {
      asks.values().forEach(Ask::discardIfIncomplete);
    }
    CommandError problem = problem(nowNs);
    healthyNs = problem == null ? nowNs : healthyNs;
    boolean inTime = budget.remainingMs() > 0;
    inTimeNs = inTime ? nowNs : inTimeNs;
    if (problem != null && (options.timed() ? !inTime : nowNs - healthyNs > PATIENCE_NS)) {
      fail(problem);
    } else if (nowNs - inTimeNs > GRACE_NS) {
      fail(SearchErrors.TIMEOUT);
    }
  }

  private void askAll(long nowNs) {
    asks.values().forEach(ask -> ask.route = removed(ask.route));
    for (Route route : routes.get()) {
      asks.computeIfAbsent(route.shard(), _ -> new Ask(route, nowNs)).route = route;
    }
    for (Ask ask : asks.values()) {
      if (!result.isDone()) {
        ask.advance(nowNs);
      }
    }
  }

  private static Route removed(Route former) {
    return new Route(former.shard(), SlotSet.NONE, false, false, null);
  }

  private @Nullable CommandError problem(long nowNs) {
    boolean running = false;
    for (Ask ask : asks.values()) {
      String reason = ask.problem(nowNs);
      if (reason != null) {
        return unavailable(ask.route.slots(), reason);
      }
      running |= ask.running;
    }
    return running ? null : unavailable(SlotSet.ALL.minus(covered), "no known shard has them");
  }

  private static CommandError unavailable(SlotSet slots, String reason) {
    String ranges = Excerpt.of(slots.toString());
    return SearchErrors.of("CLUSTERDOWN Cannot search the slots " + ranges + ": " + reason);
  }

  private void accept(Ask from, Part<P> part) {
    if (!covered.isEmpty() && !covered.common(part.slots()).isEmpty()) {
      for (Ask other : asks.values()) {
        if (other.part != null && !other.part.slots().common(part.slots()).isEmpty()) {
          other.discard();
        }
      }
      release(part);
      from.retryLater("they are moving between shards");
      return;
    }
    from.part = part;
    covered = covered.isEmpty() ? part.slots() : covered.plus(part.slots());
    if (covered.equals(SlotSet.ALL)) {
      succeed();
    }
  }

  private void succeed() {
    List<Part<P>> parts = new ArrayList<>(asks.size());
    for (Ask ask : asks.values()) {
      if (ask.part != null && !ask.part.slots().isEmpty()) {
        parts.add(ask.part);
      }
    }
    parts.sort(Comparator.comparingInt(part -> part.slots().ranges().getFirst().first()));
    stop();
    result.complete(parts);
  }

  private void fail(RuntimeException failure) {
    if (!result.isDone()) {
      stop();
      result.completeExceptionally(failure);
    }
  }

  private void stop() {
    client.ticker().remove(this);
    asks.values().forEach(Ask::abandon);
  }

  private void release(Part<P> part) {
    if (part instanceof Part.Remote<P> remote) {
      budget.release(remote.encoded().bytes().length);
    }
  }

  /** The attempts to get one shard's part. */
  private final class Ask {
    private Route route;
    private int attempts;
    private boolean running;
    private @Nullable PartCall call;
    private @Nullable Part<P> part;
    private @Nullable String lastProblem;

    /** When the running attempt began, or when the next one may. */
    private long attemptNs;

    Ask(Route route, long nowNs) {
      this.route = route;
      attemptNs = nowNs;
    }

    /** A shard without slots is not asked: it may be down, or may not have the index yet. */
    void advance(long nowNs) {
      if (call != null && !call.peer().equals(route.primary())) {
        abandon();
        lastProblem = "their primary has changed";
      }
      if (call != null) {
        call.tick(nowNs);
      } else if (!running && part == null && !route.slots().isEmpty() && nowNs - attemptNs >= 0) {
        attempt(nowNs);
      }
    }

    private void attempt(long nowNs) {
      if (lastProblem != null && source.isOutdated()) {
        stop();
        result.complete(List.of());
        return;
      }
      boolean onReplica = route.own() && options.readsReplica() && attempts == 0;
      Peer primary = route.primary();
      if (route.leadsHere() || onReplica) {
        await(source.runHere(onReplica), nowNs);
      } else if (primary != null) {
        call = client.call(primary, source.request(), budget);
        await(call.result().thenApply(Part.Remote<P>::new), nowNs);
      } else {
        lastProblem = "their shard has no primary";
      }
    }

    private void await(CompletableFuture<? extends Part<P>> answer, long nowNs) {
      if (attempts > 0) {
        client.countRetry();
      }
      running = true;
      attemptNs = nowNs;
      int attempt = ++attempts;
      Futures.whenDone(answer, (done, failure) -> ended(attempt, done, failure), Gather.this::fail);
    }

    private void ended(int attempt, @Nullable Part<P> answer, Throwable failure) {
      if (!running || attempt != attempts) {
        return;
      }
      running = false;
      call = null;
      if (answer != null) {
        accept(this, answer);
      } else if (Failures.causeOf(failure) instanceof RetryException retry) {
        retryLater(retry.reason());
      } else {
        fail(Failures.causeOf(failure));
      }
    }

    void retryLater(String reason) {
      lastProblem = reason;
      long backoffNs = Math.min(FIRST_BACKOFF_NS << Math.min(attempts - 1, 8), LONGEST_BACKOFF_NS);
      attemptNs = client.ticker().nowNs() + backoffNs;
    }

    /** Drops the part if the shard should have slots that no part covers. */
    void discardIfIncomplete() {
      if (part != null
          && !part.slots().equals(route.slots())
          && !route.slots().minus(covered).isEmpty()) {
        discard();
      }
    }

    void discard() {
      if (part != null) {
        covered = covered.minus(part.slots());
        release(part);
        part = null;
        retryLater("they are moving between shards");
      }
    }

    void abandon() {
      running = false;
      if (call != null) {
        call.cancel();
        call = null;
      }
    }

    @Nullable String problem(long nowNs) {
      if (part != null || route.slots().isEmpty()) {
        return null;
      }
      String ofCall = call == null ? null : call.problem(nowNs);
      if (ofCall != null) {
        return ofCall;
      }
      return running && nowNs - attemptNs > RECOVERED_NS ? null : lastProblem;
    }
  }
}
