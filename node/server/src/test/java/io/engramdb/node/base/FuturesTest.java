package io.engramdb.node.base;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FuturesTest {
  private final RuntimeException bug = new IllegalStateException("a bug");
  private final List<Throwable> seen = new ArrayList<>();

  @Test
  void aFailingStepIsLoggedAndEndsItsRequest() throws Exception {
    try (LoggedFailures log = new LoggedFailures(Futures.class)) {
      for (CompletableFuture<?> stage :
          List.of(completedFuture(1), failedFuture(new IOException()))) {
        assertFalse(isFatal(() -> Futures.whenDone(stage, (_, _) -> crash(), seen::add)));
      }
      assertEquals(List.of(bug, bug), seen);
      assertEquals(seen, log.all);
    }
  }

  @Test
  void theStepHandlesAFailedStage() {
    try (LoggedFailures log = new LoggedFailures(Futures.class)) {
      Futures.whenDone(failedFuture(bug), (_, failure) -> seen.add(failure), seen::add);
      assertEquals(List.of(bug), seen);
      assertEquals(List.of(), log.all);
    }
  }

  @Test
  void aViolatedInvariantIsFatalInEveryPlace() throws Exception {
    CompletableFuture<Integer> done = completedFuture(1);
    CompletableFuture<Void> violated = done.thenRun(FuturesTest::violate);
    CompletableFuture<Void> wrapped = failedFuture(Failures.causeOf(violated.exceptionNow()));
    assertTrue(isFatal(() -> Futures.whenDone(violated, (_, _) -> {})));
    assertTrue(isFatal(() -> Futures.whenDone(wrapped, (_, _) -> {})));
    assertTrue(isFatal(() -> Futures.whenDone(done, (_, _) -> violate())));
    assertTrue(isFatal(() -> Futures.whenDone(done, (_, _) -> crash(), _ -> violate())));
    assertTrue(isFatal(new FutureTask<>(Futures.guarded(FuturesTest::violate), 1)));
  }

  private void crash() {
    throw bug;
  }

  private static void violate() {
    Invariant.check(false, "violated");
  }

  /** A server ends in its handler of uncaught exceptions. */
  private static boolean isFatal(Runnable task) throws InterruptedException {
    AtomicBoolean fatal = new AtomicBoolean();
    Thread.ofPlatform().uncaughtExceptionHandler((_, _) -> fatal.set(true)).start(task).join();
    return fatal.get();
  }
}
