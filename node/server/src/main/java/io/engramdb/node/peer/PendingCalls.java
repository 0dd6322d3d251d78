package io.engramdb.node.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.engramdb.node.peer.v1.CallError;
import io.engramdb.node.peer.v1.Envelope;
import io.engramdb.node.shard.ShardScheduler;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The calls of one lane that await a reply. Thread-safe. */
@NullMarked
final class PendingCalls {
  /** Enough for 500 concurrent requests to each of 500 shards. */
  static final int MAX_CALLS = 1 << 18;

  /** The scheduler cannot cancel a timer, so one per call would outlive most calls by far. */
  private static final long SWEEP_MS = 10;

  record Call<R extends MessageLite>(
      long id, String peer, CallType<?, R> type, long deadlineNs, CompletableFuture<R> result) {

    /** Parses the reply, and returns the task that completes the call with it. */
    Runnable completion(Envelope reply) {
      if (reply.hasError()) {
        return () -> result.completeExceptionally(PeerCallException.of(reply.getError()));
      }
      try {
        R body = type.replyParser().parseFrom(reply.getPayload());
        return () -> result.complete(body);
      } catch (InvalidProtocolBufferException e) {
        return () -> fail(CallError.Code.MALFORMED, "sent a malformed reply to");
      }
    }

    private void fail(CallError.Code code, String what) {
      result.completeExceptionally(
          new PeerCallException(code, peer + " " + what + " " + type.name()));
    }
  }

  private final ShardScheduler scheduler;
  private final Map<Long, Call<?>> byId = new HashMap<>();
  private final TreeSet<Call<?>> byDeadline;

  /** Starts at random, so that a reply to an earlier process matches no call. */
  private long lastId = new SecureRandom().nextLong();

  private boolean sweepScheduled;

  PendingCalls(ShardScheduler scheduler) {
    this.scheduler = scheduler;
    long originNs = scheduler.nanoTime();
    byDeadline =
        new TreeSet<>(
            Comparator.<Call<?>>comparingLong(call -> call.deadlineNs() - originNs)
                .thenComparingLong(Call::id));
  }

  synchronized <R extends MessageLite> Call<R> add(
      String peer, CallType<?, R> type, int timeoutMs) {
    if (byId.size() >= MAX_CALLS) {
      throw new PeerCallException(CallError.Code.OVERLOADED, MAX_CALLS + " calls are pending");
    }
    long deadlineNs = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    Call<R> call = new Call<>(++lastId, peer, type, deadlineNs, new CompletableFuture<>());
    byId.put(call.id(), call);
    byDeadline.add(call);
    scheduleSweep();
    return call;
  }

  /** Returns null if no such call is pending, as after its timeout. */
  synchronized @Nullable Call<?> remove(long id, String typeName) {
    Call<?> call = byId.get(id);
    if (call == null || !call.type().name().equals(typeName)) {
      return null;
    }
    byId.remove(id);
    byDeadline.remove(call);
    return call;
  }

  private synchronized void scheduleSweep() {
    if (!sweepScheduled && !byId.isEmpty()) {
      sweepScheduled = true;
      scheduler.schedule(this::sweep, SWEEP_MS);
    }
  }

  /** Fails calls outside the lock, because that runs the callers' code. */
  private void sweep() {
    long nowNs = scheduler.nanoTime();
    for (Call<?> call = removeExpired(nowNs); call != null; call = removeExpired(nowNs)) {
      call.fail(CallError.Code.TIMED_OUT, "did not reply in time to");
    }
    synchronized (this) {
      sweepScheduled = false;
      scheduleSweep();
    }
  }

  private synchronized @Nullable Call<?> removeExpired(long nowNs) {
    if (byDeadline.isEmpty() || nowNs - byDeadline.first().deadlineNs() < 0) {
      return null;
    }
    return byId.remove(byDeadline.removeFirst().id());
  }
}
