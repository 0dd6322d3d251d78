package io.engramdb.node.engine.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The sparse form against an array of registers. */
@NullMarked
class HyperLogLogTest {
  private final Random random = new Random(1);
  private final StringValue sparse = HyperLogLog.empty();
  private final int[] registers = new int[HyperLogLog.REGISTERS];

  private void raiseAny() {
    int register = random.nextInt(registers.length);
    int value = 1 + random.nextInt(random.nextBoolean() ? 2 : 32);
    assertEquals(registers[register], HyperLogLog.get(sparse, register));
    if (value > registers[register]) {
      HyperLogLog.raise(sparse, register, value, Long.MAX_VALUE);
      registers[register] = value;
    }
  }

  @Test
  void sparseRegistersKeepTheirValuesAtEveryDensity() {
    for (int step = 0; step < 8000; step++) {
      raiseAny();
      assertTrue(HyperLogLog.isWhole(sparse));
    }
    assertFalse(HyperLogLog.isDense(sparse));
    HyperLogLog.forEachRun(sparse, (first, _, value) -> assertEquals(registers[first], value));
  }

  @Test
  void skippingLeavesFewRunsToWalk() {
    for (int step = 0; step < 1000; step++) {
      raiseAny();
    }
    long position = SparseRuns.before(sparse.array(), sparse.length(), HyperLogLog.REGISTERS);
    int left = sparse.length() - SparseRuns.offset(position);
    assertTrue(left > 0 && left < 20, left + " bytes");
  }

  @Test
  void stringThatIsCutOrTooLongIsNotWhole() {
    for (int step = 0; step < 300; step++) {
      raiseAny();
    }
    for (int length = HyperLogLog.HEADER_BYTES; length < sparse.length(); length++) {
      assertFalse(HyperLogLog.isWhole(new StringValue(sparse.array(), 0, length)));
    }
    for (int extra = 0; extra < 30; extra++) {
      sparse.append(new byte[1], 0, 1);
      assertFalse(HyperLogLog.isWhole(sparse));
    }
  }
}
