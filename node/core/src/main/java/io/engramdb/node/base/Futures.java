package io.engramdb.node.base;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends chains of futures, whose last stage would otherwise swallow what it throws. */
@NullMarked
public final class Futures {
  private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

  private Futures() {}

  /**
   * Like {@link CompletableFuture#whenComplete}. The step handles a failure of the stage. If the
   * step itself throws, that is logged and passed to {@code endRequest}. A violated invariant in
   * any of them ends the process.
   */
  public static <T extends @Nullable Object> void whenDone(
      CompletableFuture<T> stage,
      BiConsumer<? super T, Throwable> step,
      Consumer<RuntimeException> endRequest) {
    var _ =
        stage.whenComplete(
            (value, failure) -> {
              haltIfViolation(failure);
              try {
                step.accept(value, failure);
              } catch (RuntimeException | Error thrown) {
                report(thrown);
                guarded(() -> endRequest.accept(Failures.causeOf(thrown))).run();
              }
            });
  }

  /** For a step on which no request depends, such as a cleanup. */
  public static <T extends @Nullable Object> void whenDone(
      CompletableFuture<T> stage, BiConsumer<? super T, Throwable> step) {
    whenDone(stage, step, _ -> {});
  }

  /** Applies the same rules to a task whose executor would keep its failure in a future. */
  public static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error thrown) {
        report(thrown);
      }
    };
  }

  /** Treats a violated invariant as uncaught. Throwing it would only fail another future. */
  public static void haltIfViolation(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof Invariant.InvariantViolation) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
      }
    }
  }

  private static void report(Throwable thrown) {
    haltIfViolation(thrown);
    LOG.error("An asynchronous step failed unexpectedly", thrown);
  }
}
