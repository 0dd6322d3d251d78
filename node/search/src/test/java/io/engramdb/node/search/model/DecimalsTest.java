package io.engramdb.node.search.model;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecimalsTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "-2.375, -2.375",
    "0.29289323091506958, 0.292893230915",
    "0.666666626930236816, 0.66666662693",
    "-2.384185791015625e-7, -2.38418579102e-07",
    "0.0001, 0.0001",
    "0.00001, 1e-05",
    "0.99999999999996, 1",
    "1200.0000000000002, 1200",
    "999999999999, 999999999999",
    "999999999999.5, 1e+12",
    "1234567890123456, 1.23456789012e+15",
    "4.9e-324, 4.94065645841e-324",
    "-Infinity, -inf",
    "NaN, nan"
  })
  void formatsAsPrintfDoes(double value, String expected) {
    assertEquals(expected, new String(Decimals.format(value), US_ASCII));
  }

  @Test
  void roundsTheExactValue() {
    Random random = new Random(1);
    MathContext digits = new MathContext(12, RoundingMode.HALF_EVEN);
    for (int i = 0; i < 20_000; i++) {
      // Every other value is as near to a tie as a double can be.
      long mantissa = random.nextLong(100_000_000_000L, 1_000_000_000_000L);
      int last = i % 2 == 0 ? 5 : random.nextInt(10);
      double value = Double.parseDouble(mantissa + "." + last + "e" + random.nextInt(-26, 4));
      BigDecimal written = new BigDecimal(new String(Decimals.format(value), US_ASCII));
      assertEquals(0, new BigDecimal(value).round(digits).compareTo(written), "of " + value);
    }
  }

  @ParameterizedTest
  @CsvSource({"+inf, Infinity", "-Infinity, -Infinity", "1.0E3, 1000", "nan, NaN", "1d, NaN"})
  void parsesNumbersAndInfinities(String text, double expected) {
    assertEquals(expected, Decimals.parse(Bytes.utf8(text)));
  }
}
