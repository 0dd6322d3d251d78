package io.engramdb.it.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AsyncRunTest {
  private static final Duration WINDOW = Duration.ofNanos(15);

  /** Five writes, ten nanoseconds apart, of which the first is confirmed. */
  private static AsyncRun run() {
    AsyncRun run = new AsyncRun("k");
    for (int number = 1; number <= 5; number++) {
      run.acknowledge(number, 10L * number, 10L * number + 1);
      if (number == 1) {
        run.confirm();
      }
    }
    return run;
  }

  private static int check(String stored) {
    return run().check(stored.isEmpty() ? List.of() : List.of(stored.split(" ")), WINDOW);
  }

  @ParameterizedTest
  @CsvSource({"1 2 3 4 5 6, 0", "1 2 3 4 5, 0", "1 2 3, 2"})
  void acceptsTheLossOfASuffixWithinTheWindow(String stored, int lost) {
    assertEquals(lost, check(stored));
  }

  @ParameterizedTest
  @CsvSource({"1 2 4 5, no suffix", "1 2, span", "'', WAIT", "1 2 3 4 5 6 7, more than"})
  void refusesAnyOtherResult(String stored, String reason) {
    String message = assertThrows(AssertionError.class, () -> check(stored)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void aConnectionMustNotOutliveALoss() {
    assertThrows(AssertionError.class, () -> run().acknowledge(5, 60, 61));
  }
}
