package io.engramdb.it.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.history.Operation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HistoryMetricsTest {
  private static Operation op(Kind kind, String value, long invokedNs, long returnedNs) {
    return new Operation(0, "k", kind, value, null, invokedNs, returnedNs);
  }

  private static long staleReads(Operation read) {
    return HistoryMetrics.staleReads(
        List.of(
            op(Kind.WRITE, "unknown", 0, Operation.NEVER),
            op(Kind.WRITE, "old", 1, 2),
            op(Kind.WRITE, "new", 4, 8),
            read));
  }

  @Test
  void aReadIsStaleOnlyAfterTheNextWriteWasAcknowledged() {
    assertEquals(1, staleReads(op(Kind.READ, "old", 9, 10)));
    assertEquals(1, staleReads(op(Kind.READ, null, 3, 4)));
    assertEquals(0, staleReads(op(Kind.READ, "old", 7, 10)));
    assertEquals(0, staleReads(op(Kind.READ, "new", 9, 10)));
    assertEquals(0, staleReads(op(Kind.READ, "unknown", 9, 10)));
  }

  @Test
  void aWriteOfUnknownOutcomeIsNotLostAndEndsNoOutage() {
    List<Operation> history =
        List.of(
            op(Kind.ADD, "a", 1, 2),
            op(Kind.ADD, "b", 3, Operation.NEVER),
            op(Kind.ADD, "c", 8, 9));
    assertEquals(1, HistoryMetrics.lostWrites(history, Set.of("c")));
    assertEquals(Duration.ofNanos(7), HistoryMetrics.longestOutage(history));
  }
}
