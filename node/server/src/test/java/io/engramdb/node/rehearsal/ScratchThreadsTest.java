package io.engramdb.node.rehearsal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.server.ProcessEnd;
import java.io.IOException;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScratchThreadsTest {
  private final Throwable bug = new IllegalStateException();

  @Test
  void aFatalErrorEndsOnlyTheScratchShard() throws Exception {
    try (ScratchThreads threads = ScratchThreads.enter()) {
      Thread.ofPlatform().start(() -> ProcessEnd.fatal("a bug", bug)).join();
      assertSame(bug, assertThrows(IOException.class, threads::check).getCause());
    }
    assertFalse(ScratchThreads.contain(bug));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Timer-0", "timer1", "ForkJoinPool.commonPool-delayScheduler"})
  void aSharedTimerAndItsThreadsStayReal(String name) throws IOException {
    CompletableFuture<Boolean> contained = new CompletableFuture<>();
    try (ScratchThreads threads = ScratchThreads.enter()) {
      Timer timer = new Timer(name, true);
      timer.schedule(
          new TimerTask() {
            @Override
            public void run() {
              boolean own = ScratchThreads.contain(bug);
              Thread.ofPlatform()
                  .start(() -> contained.complete(own || ScratchThreads.contain(bug)));
            }
          },
          0);
      assertFalse(contained.join());
      timer.cancel();
      threads.check();
    }
  }
}
