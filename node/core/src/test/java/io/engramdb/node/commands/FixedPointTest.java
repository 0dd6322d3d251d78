package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FixedPointTest {
  @Test
  void printsWhatExactArithmeticPrints() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 50_000; i++) {
      check(Math.scalb(random.nextDouble(-1, 1), random.nextInt(-80, 60)), random.nextInt(1, 19));
    }
  }

  @Test
  void roundsTiesToEvenAndCarriesIntoTheWholePart() {
    for (int places = 1; places <= 18; places++) {
      for (int sixtyFourths = -640; sixtyFourths <= 640; sixtyFourths++) {
        check(sixtyFourths / 64.0, places);
        check(Math.scalb((double) sixtyFourths, -places - 1), places);
        check(Math.nextDown(sixtyFourths / 64.0), places);
      }
    }
  }

  @Test
  void smallValuesNeedNoBigNumbers() {
    Runnable print = () -> IntStream.range(0, 1000).forEach(i -> FixedPoint.of(i * 1e-7, 17));
    print.run();
    long bytes = Allocated.by(print);
    assertTrue(bytes < 100_000, bytes + " bytes");
  }

  private static void check(double value, int places) {
    BigDecimal exact = new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN);
    assertEquals(exact.toPlainString(), new String(FixedPoint.of(value, places), US_ASCII));
    assertEquals(
        exact.stripTrailingZeros().toPlainString(),
        new String(FixedPoint.trimmed(value, places), US_ASCII));
  }
}
