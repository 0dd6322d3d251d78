package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.Futures;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Runs the steps of an admin call on the shard thread. Waits end with the call or the shard. */
public final class ShardInvoker implements AutoCloseable {

  private static final Duration POLL = Duration.ofMillis(20);
  private static final int STEP_TIMEOUT_SECONDS = 10;
  private static final int MAX_QUEUED_STEPS = 1024;

  private final Executor shardThread;
  private final Semaphore capacity = new Semaphore(MAX_QUEUED_STEPS);
  private volatile boolean closed;

  public ShardInvoker(Executor shardThread) {
    this.shardThread = shardThread;
  }

  <T> T call(Supplier<T> step) {
    if (!capacity.tryAcquire()) {
      throw stalled();
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    shardThread.execute(
        () -> {
          capacity.release();
          try {
            // A stalled shard must not start an operation long after its caller gave up.
            if (!result.isDone()) {
              result.complete(step.get());
            }
          } catch (AdminException e) {
            result.completeExceptionally(e);
          }
        });
    try {
      await(result.orTimeout(STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } finally {
      result.cancel(false);
    }
    if (result.isCompletedExceptionally()) {
      throw result.exceptionNow() instanceof AdminException refusal ? refusal : stalled();
    }
    return result.join();
  }

  private static AdminException stalled() {
    return new AdminException(Reason.UNAVAILABLE, "the shard thread does not respond");
  }

  /** Polls a condition on the shard thread until it holds or throws. */
  void until(Supplier<Boolean> condition) {
    while (!call(condition)) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** Waits until the future has succeeded or failed. */
  void await(CompletableFuture<?> future) {
    Thread caller = Thread.currentThread();
    Futures.whenDone(future, (_, _) -> LockSupport.unpark(caller));
    do {
      checkCancelled();
      if (closed) {
        throw new AdminException(Reason.UNAVAILABLE, "the shard has stopped");
      }
      LockSupport.parkNanos(POLL.toNanos());
    } while (!future.isDone());
  }

  static void checkCancelled() {
    if (Context.current().isCancelled()) {
      throw new AdminException(Reason.DEADLINE_EXCEEDED, "the call was cancelled or timed out");
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
