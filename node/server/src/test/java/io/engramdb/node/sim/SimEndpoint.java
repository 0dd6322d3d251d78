package io.engramdb.node.sim;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.sim.History.Outcome;
import io.engramdb.node.sim.SimRequest.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One client and the part of the endpoint that serves it: a session with the same id on each node
 * that it uses. It repeats nothing, so that each refusal can be checked.
 */
@NullMarked
final class SimEndpoint {
  /** A request has got an error, or no reply. */
  private static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final boolean isLost;

    Failure(String text, boolean isLost) {
      super(text, null, false, false);
      this.isLost = isLost;
    }
  }

  private final SimCalls calls;
  private final SimCluster cluster;
  private final LongSupplier ids;
  private final Map<SimNode, Link> links = new LinkedHashMap<>();
  private long id;

  /** Whether the command that may write has been sent. */
  private boolean mayHaveRun;

  SimEndpoint(SimCalls calls, LongSupplier ids) {
    this.calls = calls;
    this.ids = ids;
    cluster = calls.cluster;
    id = ids.getAsLong();
  }

  /** The node that is taken for the key's primary, or null. */
  @Nullable SimNode primaryOf(String key) {
    int slot = SimCluster.slotOf(key);
    for (int shard = 0; shard < cluster.shards().size(); shard++) {
      SimNode node = calls.primaryOf(shard);
      if (SimCluster.owned(node).contains(slot)) {
        return node;
      }
    }
    return null;
  }

  /** Sends a request to a node, records its end, and then runs the task. */
  void send(SimRequest request, @Nullable SimNode node, Runnable next) {
    mayHaveRun = false;
    List<Result> results = new ArrayList<>();
    CompletableFuture<?> done = completedFuture(request);
    for (String key : request.watched) {
      done = done.thenCompose(_ -> watch(key)).thenAccept(results::add);
    }
    var _ =
        done.thenCompose(_ -> run(request, node))
            .thenAccept(results::addAll)
            .whenComplete(
                (_, failure) -> {
                  end(request, results, failure == null ? null : failure.getCause());
                  cluster.schedule(0, next);
                });
  }

  private CompletableFuture<Result> watch(String key) {
    SimNode node = primaryOf(key);
    List<String> read = List.of("GET", key);
    return call(node, List.of("WATCH", key))
        .thenCompose(_ -> call(node, read))
        .thenApply(reply -> new Result(read, reply));
  }

  private CompletableFuture<List<Result>> run(SimRequest request, @Nullable SimNode node) {
    if (calls.sendsScripts && request.isTransaction() && request.watched.isEmpty()) {
      mayHaveRun = true;
      return call(node, asScript(request)).thenApply(reply -> resultsOf(request, (List<?>) reply));
    }
    if (!request.isTransaction()) {
      List<String> command = request.commands.getFirst();
      mayHaveRun = true;
      return call(node, command).thenApply(reply -> resultsOf(request, List.of(reply)));
    }
    return call(node, List.of("MULTI"))
        .thenCompose(
            _ -> {
              Objects.requireNonNull(links.get(node)).announceSpan(request.watched);
              mayHaveRun = true;
              for (List<String> command : request.commands) {
                var _ = call(node, command);
              }
              return call(node, List.of("EXEC"));
            })
        .thenApply(reply -> resultsOf(request, reply instanceof List<?> all ? all : List.of()));
  }

  /** A script that declares only the first key. */
  private static List<String> asScript(SimRequest request) {
    String script =
        request.commands.stream()
            .map(words -> "redis.call('" + String.join("','", words) + "')")
            .collect(Collectors.joining(",", "return {", "}"));
    return List.of("EVAL", script, "1", request.firstKey());
  }

  private static List<Result> resultsOf(SimRequest request, List<?> replies) {
    boolean exists = request.commands.getFirst().contains("MSETNX") && replies.contains("0");
    if (replies.isEmpty() || exists) {
      throw new Failure("", false);
    }
    List<Result> results = new ArrayList<>();
    for (int i = 0; i < request.commands.size(); i++) {
      results.add(new Result(request.commands.get(i), replies.get(i)));
    }
    return results;
  }

  private void end(SimRequest request, List<Result> results, @Nullable Throwable cause) {
    if (cause == null) {
      request.outcome = Outcome.DONE;
      request.endNs = cluster.nowNs();
      request.results.addAll(results);
    } else if (cause instanceof Failure failure) {
      request.outcome = failure.isLost && mayHaveRun ? Outcome.UNKNOWN : Outcome.REFUSED;
      request.error = String.valueOf(failure.getMessage());
    } else {
      cluster.violation("a client failed with " + cause + " in " + request);
    }
    cluster.shard(0).trace(request.toString());
    if (cause != null || !request.watched.isEmpty()) {
      disconnect();
    }
  }

  /** Closes all sessions, with their watches. The next request has another client id. */
  void disconnect() {
    List<Link> open = List.copyOf(links.values());
    links.clear();
    id = ids.getAsLong();
    for (Link link : open) {
      link.connection.abandon();
      link.disconnected();
    }
  }

  private CompletableFuture<Object> call(@Nullable SimNode node, List<String> words) {
    if (node == null || !node.isRunning()) {
      return failedFuture(new Failure("-CLUSTERDOWN no primary", false));
    }
    return links.computeIfAbsent(node, Link::new).call(words);
  }

  private final class Link implements SimConnection.Peer {
    private final SimConnection connection;
    private final ClientState state;
    private final ArrayDeque<CompletableFuture<Object>> replies = new ArrayDeque<>();
    private boolean closed;

    Link(SimNode node) {
      connection = node.connect(this, id);
      state = Objects.requireNonNull(node.sessions().find(id)).state();
      state.viaEndpoint = true;
      state.user = SimTransactionNode.USER;
    }

    /** Has the effect of the endpoint's control SPANS. */
    private void announceSpan(List<String> watched) {
      state.transaction.spansSlots = true;
      state.transaction.watchedElsewhere =
          watched.stream()
              .map(key -> new WatchedKey(0, Bytes.utf8(key)))
              .filter(key -> !state.transaction.watched().contains(key))
              .toList();
    }

    private CompletableFuture<Object> call(List<String> words) {
      if (closed) {
        return failedFuture(new Failure("-closed", false));
      }
      replies.add(new CompletableFuture<>());
      connection.send(Args.of(words.toArray(String[]::new)), () -> {});
      return replies.getLast();
    }

    @Override
    public void replied(Object reply) {
      CompletableFuture<Object> next = replies.removeFirst();
      if (reply instanceof String error && error.startsWith("-")) {
        next.completeExceptionally(new Failure(error, false));
      } else {
        next.complete(reply);
      }
    }

    @Override
    public void disconnected() {
      closed = true;
      while (!replies.isEmpty()) {
        replies.removeFirst().completeExceptionally(new Failure("-closed", true));
      }
    }
  }
}
