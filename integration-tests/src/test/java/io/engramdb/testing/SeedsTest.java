package io.engramdb.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedsTest {
  private final Properties properties = new Properties();

  @Test
  void readsTheSeedIfOneIsSet() {
    assertNull(Seeds.chosen(properties));
    properties.setProperty("seed", "-9000000000");
    assertEquals(-9_000_000_000L, Seeds.chosen(properties));
  }

  @ParameterizedTest
  @ValueSource(strings = {"engram.seed", "engram.test.seed", "sim.first.seed"})
  void refusesAnotherName(String name) {
    properties.setProperty(name, "7");
    assertEquals("no test reads -D" + name + "; use -Dseed=7", refusal());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "seven", "1.5"})
  void refusesAnythingButAnInteger(String value) {
    properties.setProperty("seed", value);
    assertEquals("-Dseed must be an integer, not '" + value + "'", refusal());
  }

  private String refusal() {
    return assertThrows(AssertionError.class, () -> Seeds.chosen(properties)).getMessage();
  }
}
