package io.engramdb.node.backup.cut;

import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutReply.Status;
import io.engramdb.node.backup.v1.CutRequest;
import io.engramdb.node.backup.v1.RoundId;
import io.engramdb.node.backup.v1.Step;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.transaction.records.TransactionRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A primary's part in a round: it pauses transactions, and passes the other steps to the member
 * that takes the snapshot. The requests name that member, so a new primary can take over.
 */
public final class CutPrimary {
  /** A shard leaves a round whose leader is silent for so long. */
  static final long LEASE_MS = 10_000;

  private static final long MAX_PAUSE_MS = 3_000;
  private static final long CHOICE_TIMEOUT_MS = 700;
  private static final long MEMBER_TIMEOUT_MS = 3_000;
  private static final Comparator<RoundId> OLDEST_FIRST =
      Comparator.comparingLong(RoundId::getStartedMs).thenComparing(RoundId::getLeader);

  private final DurableShard durable;
  private final Shard shard;
  private final ShardScheduler scheduler;
  private final CutPeers peers;
  private final LongSupplier requestTimeoutMs;
  private RoundId round = RoundId.getDefaultInstance();
  private long leasedUntilMs = Long.MIN_VALUE;

  /** Until then another primary is expected to lead the next round. */
  private long quietUntilMs = Long.MIN_VALUE;

  private long completeWindowMs = Long.MIN_VALUE;
  private boolean paused;
  private volatile String failure = "";

  /** A pause takes at most a third of the time that clients' requests may take. */
  CutPrimary(
      DurableShard durable,
      ShardScheduler scheduler,
      CutPeers peers,
      LongSupplier requestTimeoutMs) {
    this.durable = durable;
    this.scheduler = scheduler;
    this.peers = peers;
    this.requestTimeoutMs = requestTimeoutMs;
    shard = durable.shard();
  }

  /** Why the last window has no complete set; otherwise empty. Any thread. */
  public String failure() {
    return failure;
  }

  /** A former primary would never learn of a success. */
  void tick() {
    if (!shard.state().leads()) {
      failure = "";
    }
  }

  boolean mayLead(long windowMs) {
    return shard.state() == ShardState.LEADING
        && windowMs != completeWindowMs
        && CutReplies.clockMs(scheduler) >= Math.max(leasedUntilMs, quietUntilMs);
  }

  public CompletableFuture<CutReply> handle(CutRequest request) {
    CompletableFuture<CutReply> reply = new CompletableFuture<>();
    scheduler.execute(() -> answer(request, reply::complete));
    return reply;
  }

  private void answer(CutRequest request, Consumer<CutReply> reply) {
    if (shard.state() != ShardState.LEADING) {
      reply.accept(CutReplies.of(Status.UNAVAILABLE, "its primary is changing"));
    } else if (!join(request.getRound())) {
      reply.accept(CutReplies.of(Status.BUSY, ""));
    } else if (request.getStep() == Step.PAUSE) {
      pause(reply);
    } else if (request.getStep() == Step.END) {
      end(request);
      reply.accept(CutReplies.DONE);
    } else if (request.getMember().isEmpty()) {
      List<String> members = new ArrayList<>(peers.members());
      members.sort(Comparator.comparingInt(request.getFailedMembersList()::indexOf));
      choose(members.iterator(), request, reply);
    } else {
      if (request.getStep() != Step.BEGIN) {
        resume();
      }
      CutRequest indexed = request.toBuilder().setIndex(durable.appliedIndex()).build();
      CutReplies.after(
          scheduler, peers.callMember(request.getMember(), indexed, MEMBER_TIMEOUT_MS), reply);
    }
  }

  /** Of two rounds the older one goes on, on every shard. */
  private boolean join(RoundId wanted) {
    long clockMs = CutReplies.clockMs(scheduler);
    if (clockMs < leasedUntilMs && OLDEST_FIRST.compare(wanted, round) > 0) {
      return false;
    }
    round = wanted;
    leasedUntilMs = clockMs + LEASE_MS;
    return true;
  }

  private void choose(Iterator<String> members, CutRequest request, Consumer<CutReply> reply) {
    String member = members.next();
    CutReplies.after(
        scheduler,
        peers.callMember(member, request, CHOICE_TIMEOUT_MS),
        answer -> {
          if (answer.getStatus() == Status.UNAVAILABLE && members.hasNext()) {
            choose(members, request, reply);
          } else {
            reply.accept(answer.toBuilder().setMember(member).build());
          }
        });
  }

  /** A prepare that outlasts the wait needs an absent shard, and a restore can complete it. */
  private void pause(Consumer<CutReply> reply) {
    long pauseMs = Math.min(MAX_PAUSE_MS, requestTimeoutMs.getAsLong() / 3);
    setPause(pauseMs);
    CutReplies.await(
        scheduler,
        () -> !TransactionRecords.of(shard.keyspaces()).hasPrepares(),
        CutReplies.clockMs(scheduler) + pauseMs / 2,
        () ->
            CutReplies.after(
                scheduler, shard.reads().confirm().thenApply(_ -> CutReplies.DONE), reply));
  }

  private void resume() {
    if (paused) {
      setPause(0);
    }
  }

  private void setPause(long durationMs) {
    paused = durationMs > 0;
    SpanningPort transactions = shard.services().spanning();
    if (transactions != null) {
      transactions.pause(durationMs);
    }
  }

  private void end(CutRequest request) {
    resume();
    leasedUntilMs = Long.MIN_VALUE;
    if (request.getRetryMs() == 0) {
      completeWindowMs = request.getWindowMs();
    } else if (!round.getLeader().equals(peers.ownShard())) {
      quietUntilMs = CutReplies.clockMs(scheduler) + request.getRetryMs() + LEASE_MS;
    }
    if (request.getRetryMs() == 0 || !request.getFailure().isEmpty()) {
      failure = request.getFailure();
    }
  }
}
