package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class GuardProbeTest {
  private static final Future<?> TOO_SLOW =
      CompletableFuture.failedFuture(new ConnectException("it did not answer within 20000 ms"));

  private int attempts;

  @Test
  void slowConnectionsAreRepeated() throws IOException {
    GuardProbe.run(
        7100, counting(TOO_SLOW), () -> attempts == GuardProbe.MAX_ATTEMPTS, Duration.ZERO);
    assertEquals(GuardProbe.MAX_ATTEMPTS, attempts);
  }

  @Test
  void anUnreachablePortEndsTheStartWithItsCause() {
    assertFails(TOO_SLOW, "own log port 7100 in 20 attempts: it did not answer within 20000 ms");
  }

  @Test
  void anAnswerOfAnythingButTheGuardEndsTheStartAtOnce() {
    assertFails(CompletableFuture.completedFuture("done"), "acknowledged an append");
    assertFails(CompletableFuture.failedFuture(new IOException("no group")), "not in the path");
    assertEquals(2, attempts);
  }

  private void assertFails(Future<?> reply, String text) {
    IOException failure =
        assertThrows(
            IOException.class,
            () -> GuardProbe.run(7100, counting(reply), () -> false, Duration.ZERO));
    assertTrue(failure.getMessage().contains(text), failure.getMessage());
  }

  private Supplier<Future<?>> counting(Future<?> reply) {
    return () -> {
      attempts++;
      return reply;
    };
  }
}
