package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LongNumberTextTest {
  private static double score(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    return ScoreText.score(bytes, 0, bytes.length);
  }

  @Test
  void scoresOfAnyLengthKeepTheirValue() {
    String zeros = "0".repeat(2_000_000);
    assertEquals(-1.5, score("-" + zeros + "1.5" + zeros));
    assertEquals(7, score("7" + zeros + "e-2000000"));
    assertEquals(0.5, score("0x." + zeros + "8p8000000"));
    assertEquals(0x1p53, score("9007199254740993." + zeros));
    assertEquals(0x1p53 + 2, score("9007199254740993." + zeros + "1"));
    assertEquals(Double.NaN, score("1" + zeros));
    assertEquals(Double.NaN, score("." + zeros + "1"));
  }

  @Test
  void shorteningChangesNeitherValueNorValidity() {
    String alphabet = "00000119.+-xXeEpPa\377";
    Random random = new Random(1);
    for (int round = 0; round < 100_000; round++) {
      byte[] bytes = new byte[random.nextInt(9)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
      }
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      assertEquals(score(text), score(new LongNumberText(bytes, 0, bytes.length).shorten()), text);
    }
  }
}
