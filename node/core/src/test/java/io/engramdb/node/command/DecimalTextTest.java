package io.engramdb.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class DecimalTextTest {

  @Test
  void equalsTheJdkAlsoNearTies() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      double value = random.nextGaussian() * Math.pow(10, random.nextInt(-8, 20));
      check(Double.toString(value));
      check(Float.toString((float) value));
      BigDecimal tie = new BigDecimal(value).add(new BigDecimal(Math.ulp(value) / 2));
      check(tie.round(new MathContext(random.nextInt(15, 22))).toPlainString());
    }
    List.of("-0", "+1", ".5", "5.", "1e999", "1E-999", "9007199254740993", "1e99999999999999999999")
        .forEach(DecimalTextTest::check);
    check("0." + "0".repeat(400) + "1e401");
  }

  @Test
  void refusesOtherText() {
    for (String text :
        List.of("", "-", ".", "-.", "e5", "1e", "1e+", "1.2.3", " 1", "1 ", "1d", "0x10", "NaN")) {
      assertEquals(Double.NaN, parse(text), text);
    }
  }

  private static void check(String text) {
    assertEquals(Double.parseDouble(text), parse(text), text);
  }

  private static double parse(String text) {
    byte[] padded = ("9" + text + "9").getBytes(StandardCharsets.US_ASCII);
    return DecimalText.parse(padded, 1, padded.length - 1);
  }
}
