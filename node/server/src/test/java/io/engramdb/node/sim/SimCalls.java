package io.engramdb.node.sim;

import static io.engramdb.node.sim.SimCluster.MS;

import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's network for the calls of transactions. While the cluster has faults, it loses, delays
 * and duplicates calls, and sends some to nodes that do not lead. A schedule holds calls back.
 */
@NullMarked
final class SimCalls {
  /** How often a caller checks whether the primary has changed, as in {@code PrimaryCall}. */
  private static final long WATCH_MS = 200;

  final SimCluster cluster;
  final SimMessages messages = new SimMessages();

  /** Runs whenever a transaction asks about its cluster, and may throw. */
  Runnable onUse = () -> {};

  /** Whether clients send their transactions without watches as scripts. */
  boolean sendsScripts;

  private final Random random;
  private final Map<SimNode, SimTransactionNode> processes = new HashMap<>();
  private final Map<Integer, SimNode> misrouted = new HashMap<>();
  private final List<Runnable> held = new ArrayList<>();
  private BiPredicate<Integer, Request.Kind> holds = (_, _) -> false;
  private Consumer<SimWorld> afterStep = _ -> {};
  private double faultRate;

  SimCalls(Random random) {
    this.random = random;
    cluster = new SimCluster(random, this::connect);
  }

  private AdmissionCheck connect(SimSlotNode slots) {
    SimTransactionNode process = new SimTransactionNode(slots, this, random.nextLong());
    processes.put(slots.node(), process);
    return process.check();
  }

  /**
   * Sets the share of the messages that are lost; several times as many are late or duplicated.
   *
   * @param listener gets each shard that has just sent or received a message
   */
  void addFaults(double rate, Consumer<SimWorld> listener) {
    faultRate = rate;
    afterStep = listener;
  }

  /** Keeps the calls of these kinds for these shards from arriving. */
  void hold(BiPredicate<Integer, Request.Kind> condition) {
    holds = condition;
  }

  boolean holdsAny() {
    return !held.isEmpty();
  }

  /** Lets further calls pass. Returns what delivers those held so far, each time that it runs. */
  Runnable stopHolding() {
    List<Runnable> deliveries = List.copyOf(held);
    held.clear();
    holds = (_, _) -> false;
    return () -> deliveries.forEach(Runnable::run);
  }

  /** Sends everything for a shard to this node, or with null to the primary again. */
  void misroute(int shard, @Nullable SimNode node) {
    misrouted.compute(shard, (_, _) -> node);
  }

  /** The node that another one takes for a shard's primary. */
  @Nullable SimNode primaryOf(int shard) {
    SimWorld world = cluster.shard(shard);
    if (!cluster.isFaulty() || random.nextInt(3) != 0) {
      return misrouted.getOrDefault(shard, world.leading());
    }
    boolean anyRole = happens(5);
    List<SimNode> nodes =
        world.nodes().stream()
            .filter(node -> node.isRunning() && (anyRole || node.shard().state().leads()))
            .toList();
    return nodes.isEmpty() ? null : nodes.get(random.nextInt(nodes.size()));
  }

  private boolean happens(double weight) {
    return cluster.isFaulty() && random.nextDouble() < weight * faultRate;
  }

  CompletableFuture<Reply> call(
      SimTransactionNode caller, int shard, Request request, long timeoutMs) {
    Call call = new Call(caller, shard, request);
    call.watch(cluster.shard(shard).leading(), timeoutMs);
    call.send();
    // This request relies on the real transport, which sends once: a copy would be refused, and
    // the coordinator would take that for an abort.
    if (request.getKind() != Request.Kind.COMMIT_ONE_PHASE && happens(10)) {
      cluster.schedule(random.nextLong(50 * MS), call::send);
    }
    return call.result;
  }

  private final class Call {
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    private final SimTransactionNode caller;
    private final int shard;
    private final Request request;

    Call(SimTransactionNode caller, int shard, Request request) {
      this.caller = caller;
      this.shard = shard;
      this.request = request;
    }

    private void watch(@Nullable SimNode primary, long leftMs) {
      Runnable check =
          () -> {
            if (leftMs <= WATCH_MS || !Objects.equals(primary, cluster.shard(shard).leading())) {
              fail();
            } else if (!result.isDone()) {
              watch(primary, leftMs - WATCH_MS);
            }
          };
      cluster.schedule(Math.min(leftMs, WATCH_MS) * MS, check);
    }

    private void fail() {
      if (!result.isDone()) {
        caller.execute(() -> result.completeExceptionally(new IOException("no answer")));
      }
    }

    private void send() {
      SimTransactionNode target = processes.get(primaryOf(shard));
      if (target == null) {
        fail();
      } else if (holds.test(shard, request.getKind())) {
        held.add(() -> deliver(target));
      } else {
        travel(caller, target, () -> deliver(target));
      }
    }

    private void deliver(SimTransactionNode target) {
      var _ =
          target
              .handle(request)
              .thenAccept(reply -> travel(target, caller, () -> result.complete(reply)));
    }

    private void travel(SimTransactionNode from, SimTransactionNode to, Runnable arrive) {
      SimWorld sender = cluster.shard(SimSlotNode.numberOf(from.ownId()));
      SimWorld receiver = cluster.shard(SimSlotNode.numberOf(to.ownId()));
      sender.trace(request.getKind().name());
      afterStep.accept(sender);
      if (happens(1)) {
        // Most losses break the connection, which the caller notices before its timeout.
        cluster.schedule(
            random.nextLong(random.nextInt(10) == 0 ? 5000 * MS : 50 * MS), this::fail);
        return;
      }
      long limitMs = happens(0.2) ? 3_500 : happens(10) ? 60 : 2;
      Runnable earlierMessages =
          messages.sentSoFar(SimSlotNode.numberOf(from.ownId()), SimSlotNode.numberOf(to.ownId()));
      Runnable arrival =
          () -> {
            earlierMessages.run();
            arrive.run();
            afterStep.accept(receiver);
          };
      cluster.schedule(random.nextLong(limitMs * MS), () -> to.execute(arrival));
    }
  }
}
