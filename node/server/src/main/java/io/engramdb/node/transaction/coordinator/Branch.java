package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.shard.KeyLocks;
import io.engramdb.node.transaction.common.Faults;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Timeouts;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.v1.Execute;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Step;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One participant's part of an attempt. Its steps run in order, and share calls if they can. */
final class Branch {
  private static final long CALL_TIMEOUT_MS = 3 * Timeouts.CALL_WAIT_MS;
  private static final long KEEP_ALIVE_MS = 500;

  private record Pending(Step step, boolean trial, CompletableFuture<Result> result) {
    boolean travelsWith(Pending other) {
      return trial == other.trial && step.hasListing() == other.step.hasListing();
    }
  }

  final String shard;

  private final TransactionHost host;
  private final Attempt attempt;
  private final ArrayDeque<Pending> queue = new ArrayDeque<>();
  private long draftId;
  private boolean wrote;
  private long sequence;
  private boolean busy;
  private boolean restarts;
  private long sentMs;

  Branch(TransactionHost host, Attempt attempt, String shard) {
    this.host = host;
    this.attempt = attempt;
    this.shard = shard;
  }

  CompletableFuture<Result> add(Step step, boolean trial) {
    Pending pending = new Pending(step, trial, new CompletableFuture<>());
    queue.add(pending);
    sendSoon();
    return pending.result();
  }

  /** Empties the draft before any further step, also if none follows. */
  CompletableFuture<Result> restart() {
    restarts = true;
    return add(Step.newBuilder().setInternal(true).build(), false);
  }

  long draftId() {
    return draftId;
  }

  /** Whether the draft has effects. */
  boolean wrote() {
    return wrote;
  }

  /** Whether a call has had no answer for so long. */
  boolean isSilentFor(long ms) {
    return busy && sequence > 0 && host.clockMs() - sentMs >= ms;
  }

  /** Whether every step has its result. */
  boolean isIdle() {
    return queue.isEmpty();
  }

  private void sendSoon() {
    if (!busy && !queue.isEmpty()) {
      busy = true;
      host.scheduler()
          .execute(() -> Faults.guard(() -> send(nextSteps(), host.clockMs()), attempt::fail));
    }
  }

  private List<Pending> nextSteps() {
    return queue.stream().takeWhile(queue.getFirst()::travelsWith).toList();
  }

  private void send(List<Pending> steps, long sinceMs) {
    if (attempt.isOver()) {
      return;
    }
    Execute.Builder execute =
        Execute.newBuilder()
            .setSequence(++sequence)
            .setAge(attempt.age)
            .setLocks(attempt.lockMode != LockMode.NONE)
            .setShares(attempt.lockMode == LockMode.SHARED)
            .setRestarts(restarts)
            .setStandstillMs((int) attempt.lag.standstillMs())
            .setTrial(steps.getFirst().trial());
    steps.forEach(each -> execute.addSteps(each.step()));
    Request request = request(Kind.EXECUTE).setExecute(execute).build();
    if (request.getSerializedSize() > 2L * host.limitBytes()) {
      attempt.fail(host.tooLarge());
      return;
    }
    sentMs = host.clockMs();
    host.after(
        attempt.calls.call(shard, request, CALL_TIMEOUT_MS),
        reply -> received(steps, sinceMs, reply),
        attempt::fail);
  }

  Request.Builder request(Kind kind) {
    return Protos.request(kind, attempt.id).setDraftId(draftId);
  }

  private void received(List<Pending> steps, long sinceMs, Reply reply) {
    if (attempt.isOver()) {
      return;
    }
    draftId = reply.getDraftId();
    switch (reply.getStatus()) {
      case OK -> {
        attempt.lag.answered(shard, sinceMs, sentMs, reply);
        complete(steps, reply);
      }
      case WAITING -> {
        if (host.clockMs() - sinceMs < Timeouts.LOCK_WAIT_MS) {
          send(steps, sinceMs);
        } else {
          attempt.fail(KeyLocks.LOCKED);
        }
      }
      case REFUSED -> attempt.fail(Protos.errorOf(reply));
      case UNKNOWN -> attempt.failForSilenceOf(this);
      default -> attempt.fail(Interruption.RETRY);
    }
  }

  private void complete(List<Pending> steps, Reply reply) {
    wrote = reply.getWrote();
    restarts = false;
    busy = false;
    steps.forEach(_ -> queue.removeFirst());
    for (int i = 0; i < steps.size(); i++) {
      attempt.hold(reply.getResults(i).getReply().size());
      if (reply.getResults(i).getWrote() && steps.get(i).step().getCaller().getInScript()) {
        attempt.scripts.wroteOn(shard);
      }
    }
    for (int i = 0; i < steps.size() && !attempt.isOver(); i++) {
      steps.get(i).result().complete(reply.getResults(i));
    }
    sendSoon();
  }

  /** Keeps the draft from timing out while the attempt is busy elsewhere. */
  void keepAlive() {
    if (!busy && draftId != 0 && host.clockMs() - sentMs >= KEEP_ALIVE_MS) {
      sentMs = host.clockMs();
      RunningScript script = attempt.scripts.running();
      host.after(
          attempt.calls.call(shard, request(Kind.KEEP_ALIVE).build(), CALL_TIMEOUT_MS),
          reply -> {
            // Otherwise the next call notices the loss, or a prepare has taken the draft.
            if (reply.getStatus() == Reply.Status.ABORTED
                && script != null
                && script.equals(attempt.scripts.running())) {
              attempt.fail(Interruption.RETRY);
            }
          },
          attempt::fail);
    }
  }

  /** Whether the shard answers, whatever has become of the draft. */
  CompletableFuture<Boolean> probe() {
    return attempt
        .calls
        .call(shard, request(Kind.KEEP_ALIVE).build(), Timeouts.CALL_WAIT_MS)
        .thenApply(reply -> reply.getStatus() != Reply.Status.UNKNOWN);
  }

  void fail(Throwable reason) {
    List.copyOf(queue).forEach(pending -> pending.result().completeExceptionally(reason));
  }
}
