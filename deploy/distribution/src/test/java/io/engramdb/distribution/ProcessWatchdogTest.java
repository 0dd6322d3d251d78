package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
@Timeout(120)
class ProcessWatchdogTest {
  private static final Duration INTERVAL = Duration.ofMillis(10);

  @Test
  void waitsBeyondTheIdleLimitWhileADescendantWorks(@TempDir Path directory) throws Exception {
    Process process =
        new ProcessBuilder("bash", "-c", "(until [ -e done ]; do :; done); exit 7")
            .directory(directory.toFile())
            .start();
    AtomicInteger reports = new AtomicInteger();
    try {
      new ProcessWatchdog(INTERVAL, INTERVAL.multipliedBy(10), Duration.ofMinutes(1))
          .await(
              process,
              "worker",
              () -> {
                if (reports.incrementAndGet() == 2) {
                  assertTrue(directory.resolve("done").toFile().mkdir());
                }
              });
      assertEquals(7, process.exitValue());
    } finally {
      Files.createDirectories(directory.resolve("done"));
      process.waitFor();
    }
  }

  @ParameterizedTest
  @CsvSource({"sleep 100, PT0.1S, PT1H", "until ((SECONDS > 100)); do :; done, PT1H, PT0.1S"})
  void killsAStuckProcessWithItsDescendants(String stuck, Duration idleLimit, Duration cpuLimit)
      throws Exception {
    Process process = new ProcessBuilder("bash", "-c", "(" + stuck + "); exit").start();
    ProcessHandle child =
        Await.value("the child", Duration.ofMinutes(1), () -> process.children().findAny());
    ProcessWatchdog watchdog = new ProcessWatchdog(INTERVAL, idleLimit, cpuLimit);

    IOException failure =
        assertThrows(IOException.class, () -> watchdog.await(process, "worker", () -> {}));

    assertTrue(String.valueOf(failure.getMessage()).startsWith("worker is stuck"));
    assertEquals(137, process.waitFor());
    // An orphan that nobody has reaped has no command.
    Await.until("the child's end", Duration.ofMinutes(1), () -> child.info().command().isEmpty());
  }
}
