package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class NumbersTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 7, 10})
  void writesTheNumbersAroundEveryPower(int base) {
    long power = 1;
    for (int i = 0; i < Long.SIZE; i++, power *= base) {
      for (long value : new long[] {power - 1, power, power + 1, 1 - power, -power}) {
        assertEquals(Long.toString(value), new String(Numbers.bytes(value), US_ASCII));
      }
    }
  }
}
