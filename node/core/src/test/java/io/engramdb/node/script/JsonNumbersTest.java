package io.engramdb.node.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The shortcuts for common numbers give the results of the exact conversions. */
class JsonNumbersTest {

  private final SplittableRandom random = new SplittableRandom(1);
  private final Lua lua = new Lua(1 << 20, 32 << 20, () -> null);
  private final long stack = lua.main();

  @AfterEach
  void close() {
    lua.close();
  }

  @Test
  void writesBoundariesExactly() {
    for (int digits = 1; digits <= 14; digits++) {
      for (double special : new double[] {0, Double.NaN, Double.POSITIVE_INFINITY}) {
        expectExactText(special, digits);
      }
      for (int exponent = -6; exponent <= 20; exponent++) {
        for (String mantissa :
            new String[] {
              "1", "9." + "9".repeat(digits - 1) + "5", "1." + "0".repeat(digits - 1) + "5"
            }) {
          double value = Double.parseDouble(mantissa + "e" + exponent);
          expectExactText(Math.nextDown(value), digits);
          expectExactText(value, digits);
          expectExactText(Math.nextUp(value), digits);
        }
      }
    }
  }

  @Test
  void writesRandomNumbersExactly() {
    for (int i = 0; i < 20_000; i++) {
      double value = Double.parseDouble(randomDecimal());
      expectExactText(value, random.nextBoolean() ? 14 : random.nextInt(1, 14));
    }
  }

  @Test
  void readsRandomNumbersExactly() {
    CjsonLibrary settings = new CjsonLibrary(lua);
    for (int i = 0; i < 20_000; i++) {
      String text = (random.nextBoolean() ? "-" : "") + randomDecimal();
      lua.push(stack, text);
      new JsonDecoder(lua, settings, stack).decode();
      assertEquals(Double.parseDouble(text), lua.toNumber(stack, -1), text);
      lua.top(stack, 0);
    }
  }

  private String randomDecimal() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(1, 21); i > 0; i--) {
      text.append(random.nextInt(4) == 0 ? 0 : random.nextInt(10));
    }
    if (random.nextInt(4) > 0) {
      text.insert(random.nextInt(1, text.length() + 1), '.');
    }
    return text + (random.nextInt(8) == 0 ? "e-4" : "");
  }

  private void expectExactText(double size, int digits) {
    for (double value : new double[] {size, -size}) {
      ByteSink out = new ByteSink(lua);
      LuaNumbers.writeGeneral(value, digits, out);
      out.push(stack);
      assertEquals(LuaNumbers.general(value, digits), lua.text(stack, -1));
      lua.pop(stack, 1);
    }
  }
}
