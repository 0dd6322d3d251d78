package io.engramdb.node.shard;

import io.engramdb.snapshot.time.RunningClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Asks the shard on its own thread, and waits. Any thread but that one. */
public final class ShardQuestion {

  /** How long the shard's thread may take to answer. */
  private static final long ANSWER_MS = 10_000;

  private final ShardScheduler scheduler;

  public ShardQuestion(ShardScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs a task on the shard thread without waiting for it. */
  public void execute(Runnable task) {
    scheduler.execute(task);
  }

  public <T> T ask(Supplier<T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    scheduler.execute(
        () -> {
          try {
            answer.complete(question.get());
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    try {
      return await(answer);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the node ends", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("the shard does not answer", e);
    }
  }

  /** After a pause of the process, this thread may resume before the shard's does. */
  private static <T> T await(CompletableFuture<T> answer)
      throws InterruptedException, ExecutionException, TimeoutException {
    long startNanos = RunningClock.nanoTime();
    while (true) {
      try {
        return answer.get(
            ANSWER_MS - RunningClock.since(startNanos).toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (RunningClock.since(startNanos).toMillis() >= ANSWER_MS) {
          throw e;
        }
      }
    }
  }
}
