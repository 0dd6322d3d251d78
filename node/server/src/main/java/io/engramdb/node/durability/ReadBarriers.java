package io.engramdb.node.durability;

import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.BarrierAnswer;
import io.engramdb.node.peer.v1.BarrierQuery;
import io.engramdb.node.shard.ReadBarrier;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Obtains {@link ReadBarrier}s on a replica: asks the primary for an index and waits until it is
 * applied. Reads that arrive while a query is unanswered share the next one. Shard thread only.
 */
@NullMarked
public final class ReadBarriers {

  /** Messages can be lost and primaries change, so an unanswered query is repeated. */
  private static final long RETRY_MS = 50;

  private static final class Round {
    final ReadBarrier barrier = new ReadBarrier();
    final long id;
    final long deadlineNs;
    @Nullable BarrierAnswer answer;

    Round(long id, long deadlineNs) {
      this.id = id;
      this.deadlineNs = deadlineNs;
    }
  }

  private final DurableShard durable;
  private final ShardScheduler scheduler;
  private final MessageRouter messages;
  private final LongSupplier timeoutMs;
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();

  /** Starts at random, so that an answer to an earlier process matches no round. */
  private long sentId = new SecureRandom().nextLong(Long.MAX_VALUE / 2);

  private boolean awaitsAnswer;
  private boolean stepScheduled;
  private boolean retryScheduled;

  /** Creates the barriers of one node, which also answers queries while it is the primary. */
  public ReadBarriers(
      DurableShard durable,
      ShardScheduler scheduler,
      MessageRouter messages,
      LongSupplier timeoutMs) {
    this.durable = durable;
    this.scheduler = scheduler;
    this.messages = messages;
    this.timeoutMs = timeoutMs;
    BarrierResponder responder = new BarrierResponder(durable, messages);
    durable.shard().reads().useBarriers(this::request);
    durable.onApplied(this::scheduleStep);
    // A query deletes expired keys, so a failure must end the member.
    messages.onShardThread(
        ShardMessages.BARRIER_QUERY,
        (replica, query) -> scheduler.execute(() -> responder.received(replica, query.getId())));
    messages.onShardThread(ShardMessages.BARRIER_ANSWER, (_, answer) -> answered(answer));
  }

  /** Returns a pending barrier whose query leaves after this call. */
  public ReadBarrier request() {
    if (!hasUnsentRound()) {
      long timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs.getAsLong());
      rounds.add(new Round(sentId + 1, scheduler.nanoTime() + timeoutNs));
      scheduleStep();
    }
    return rounds.getLast().barrier;
  }

  /** An answer also holds for all earlier rounds. */
  private void answered(BarrierAnswer answer) {
    if (answer.getId() <= sentId) {
      awaitsAnswer &= answer.getId() < sentId;
      for (Round round : rounds) {
        if (round.id <= answer.getId() && round.answer == null) {
          round.answer = answer;
        }
      }
    }
    scheduleStep();
  }

  private boolean hasUnsentRound() {
    return !rounds.isEmpty() && rounds.getLast().id > sentId;
  }

  private void scheduleStep() {
    if (!stepScheduled && !rounds.isEmpty()) {
      stepScheduled = true;
      scheduler.execute(this::step);
    }
  }

  private void step() {
    stepScheduled = false;
    if (hasUnsentRound() && !awaitsAnswer) {
      sendQuery();
    }
    finishRounds();
    if (!rounds.isEmpty() && !retryScheduled) {
      retryScheduled = true;
      scheduler.schedule(this::retry, RETRY_MS);
    }
  }

  private void retry() {
    retryScheduled = false;
    if (!rounds.isEmpty() && rounds.getLast().answer == null) {
      sendQuery();
    }
    scheduleStep();
  }

  private void sendQuery() {
    sentId = rounds.getLast().id;
    awaitsAnswer = true;
    String leader = durable.leader();
    if (leader != null && isReplica()) {
      messages.send(
          leader, ShardMessages.BARRIER_QUERY, BarrierQuery.newBuilder().setId(sentId).build());
    }
  }

  private void finishRounds() {
    while (!rounds.isEmpty()) {
      Round round = rounds.getFirst();
      if (round.answer != null && durable.appliedIndex() >= round.answer.getIndex()) {
        rounds.removeFirst().barrier.confirm(readTimeMs(round.answer.getTimeMs()));
      } else if (!isReplica() || scheduler.nanoTime() - round.deadlineNs >= 0) {
        rounds.removeFirst().barrier.finish();
      } else {
        durable.log().expediteDelivery();
        return;
      }
    }
  }

  /**
   * Writes that are newer than the answer would show more than their time to live. The time
   * therefore advances to the newest record's, but not so far that another key expires.
   */
  private long readTimeMs(long answeredMs) {
    Keyspaces keyspaces = durable.shard().keyspaces();
    long timeMs = durable.shard().replay().lastStampMs();
    for (int i = 0; i < keyspaces.count() && timeMs > answeredMs; i++) {
      timeMs = Math.min(timeMs, keyspaces.database(i).nextExpiryMs() - 1);
    }
    return Math.max(timeMs, answeredMs);
  }

  private boolean isReplica() {
    return durable.shard().state() == ShardState.FOLLOWING;
  }
}
