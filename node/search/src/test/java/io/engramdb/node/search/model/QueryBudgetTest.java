package io.engramdb.node.search.model;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class QueryBudgetTest {
  private final long startNanos = System.nanoTime();
  private final QueryBudget budget = QueryBudget.withGrace(new QueryMemory(1), 1);

  @Test
  void aShortTimeoutLetsASmallQueryWait() {
    long remainingMs = budget.remainingMs();
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    assertTrue(remainingMs + elapsedMs >= 498);
  }

  @Test
  void aShortTimeoutStopsALargeQuery() {
    assertThrows(
        CommandError.class,
        () -> {
          for (int checks = 1; ; checks++) {
            budget.checkTime();
            assertTrue(checks < 256 || budget.remainingMs() <= 1);
          }
        });
  }
}
