package io.engramdb.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ShortestDecimalTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private static void assertAsJdk(double value) {
    ShortestDecimal decimal = ShortestDecimal.of(value);
    assertEquals(
        new BigDecimal(Double.toString(value)).stripTrailingZeros(),
        BigDecimal.valueOf(decimal.digits(), -decimal.scale()));
  }

  private static void assertAsJdkAround(double value) {
    assertAsJdk(Math.nextDown(value));
    assertAsJdk(value);
    assertAsJdk(Math.nextUp(value));
  }

  /** Few significant bits give exact ties. */
  @Test
  void agreesWithTheJdkForEveryMagnitudeAndPrecision() {
    for (int exponent = -40; exponent <= 60; exponent++) {
      for (int bits = 0; bits <= 52; bits++) {
        for (int i = 0; i < 5; i++) {
          long significand = random.nextLong(1L << bits, 2L << bits);
          assertAsJdkAround(Math.scalb((double) significand, exponent - bits));
        }
      }
    }
  }

  @Test
  void agreesWithTheJdkAroundShortDecimals() {
    for (int i = 0; i < 10_000; i++) {
      long digits = random.nextLong(1, 2L << random.nextInt(54));
      assertAsJdkAround(BigDecimal.valueOf(digits, random.nextInt(25)).doubleValue());
    }
  }

  @Test
  void agreesWithTheJdkAtTheExtremes() {
    assertAsJdk(Double.MIN_VALUE);
    assertAsJdkAround(Double.MIN_NORMAL);
    assertAsJdk(Double.MAX_VALUE);
  }
}
