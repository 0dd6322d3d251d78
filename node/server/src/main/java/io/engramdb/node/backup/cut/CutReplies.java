package io.engramdb.node.backup.cut;

import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutReply.Status;
import io.engramdb.node.base.Failures;
import io.engramdb.node.shard.ShardScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Creates and awaits the replies of a round. */
final class CutReplies {
  static final CutReply DONE = of(Status.DONE, "");
  static final CutReply PENDING = of(Status.PENDING, "");

  private static final long POLL_MS = 5;

  private CutReplies() {}

  static CutReply of(Status status, String reason) {
    return CutReply.newBuilder().setStatus(status).setReason(reason).build();
  }

  /** Passes on the result of a call in a task of its own, whose failure is fatal. */
  static void after(
      ShardScheduler scheduler, CompletableFuture<CutReply> call, Consumer<CutReply> next) {
    var _ =
        call.exceptionally(e -> of(Status.UNAVAILABLE, Failures.reason(Failures.unwrap(e))))
            .thenAccept(reply -> scheduler.execute(() -> next.accept(reply)));
  }

  /** Runs a task as soon as a condition holds, or at a time of {@link #clockMs}. */
  static void await(
      ShardScheduler scheduler, BooleanSupplier condition, long untilMs, Runnable next) {
    if (condition.getAsBoolean() || clockMs(scheduler) >= untilMs) {
      next.run();
    } else {
      scheduler.schedule(() -> await(scheduler, condition, untilMs, next), POLL_MS);
    }
  }

  /** Monotonic milliseconds. */
  static long clockMs(ShardScheduler scheduler) {
    return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime());
  }
}
