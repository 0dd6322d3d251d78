package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.dict.Dictionary;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScanCursorTest {
  private static final int BUCKETS = 1024;

  private final List<Long> returned = new ArrayList<>();

  @Test
  void oneProcessReturnsEachElementOnce() {
    scanAll(0, _ -> 1);
    assertEquals(BUCKETS, returned.size());
  }

  @Test
  void theFirstFailoverRestartsAtOnce() {
    assertEquals(300 + BUCKETS, scanAll(0, call -> call < 300 ? 1 : 2));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 6})
  void balancedCallsFinish(int nodes) {
    scanAll(0, call -> call % nodes);
    assertTrue(returned.size() < BUCKETS + 8);
    Random random = new Random(nodes);
    for (int round = 0; round < 50; round++) {
      scanAll(0, _ -> random.nextInt(nodes));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {7, 1 << 29, -1, Long.MAX_VALUE})
  void aCursorWithoutAnOwnerStartsANewScan(long cursor) {
    assertEquals(BUCKETS, scanAll(cursor, _ -> 0));
  }

  @Test
  void endlessFailoversEndWithAnError() {
    assertThrows(CommandError.class, () -> scanAll(0, call -> call / 200));
  }

  @Test
  void theLargestTableIsScannedWithoutGaps() {
    long mask = (1L << 30) - 1;
    page(0, page(0, 0, mask), mask);
    assertEquals(128, returned.size());
    long expected = 0;
    for (long position : returned) {
      assertEquals(expected, position);
      expected = Dictionary.nextCursor(expected, mask);
    }
  }

  /** Checks that the scan ends and is complete; returns the number of calls. */
  private int scanAll(long firstCursor, IntUnaryOperator nodeOfCall) {
    returned.clear();
    long cursor = firstCursor;
    int calls = 0;
    do {
      cursor = page(nodeOfCall.applyAsInt(calls++), cursor, BUCKETS - 1);
      assertEquals(0, cursor >>> 53);
      assertTrue(calls < 50 * BUCKETS, "the scan does not end");
    } while (cursor != 0);
    assertEquals(BUCKETS, Set.copyOf(returned).size());
    return calls;
  }

  /** Each node keeps the same elements in different buckets. */
  private long page(int node, long cursor, long mask) {
    return new ScanCursor(node)
        .advance(
            cursor,
            1,
            position -> {
              returned.add((position + node) & mask);
              return Dictionary.nextCursor(position, mask);
            },
            () -> true);
  }
}
