package io.engramdb.node.search.vectorset;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The results are those of Redis 8.8, except where that refuses valid JSON or a plain filter. */
class FilterTest {
  private static final String ATTRIBUTES =
      """
      { "o": {"n": 2, "s": "}"}, "n": 5, "s": "abc", "t": "10", "e": "", "z": null, "b": true,
        "l": [1, "2", "x", null, [3]], "a-b": 1e1, "q": "say \\"\\u00e9\\ud83d\\ude00\\"\\n", "n": 6,
        "bad": oops, "late": 1 }\
      """;

  private static boolean matches(String filter, String attributes) {
    return FilterParser.parse(filter.getBytes(UTF_8))
        .matches(attributes.getBytes(UTF_8), new Work());
  }

  private static void check(boolean expected, String filters) {
    for (String filter : filters.split(";", -1)) {
      assertEquals(expected, matches(filter, ATTRIBUTES), filter);
    }
  }

  @Test
  void operatorsBindAsInRedis() {
    check(true, "1 + 2 * 3 == 7;(1 + 2) * 3 == 9;8 - 2 - 1 == 5;.n -1 == 4;-2 ** 2 == 4");
    check(true, "2 ** 3 ** 2 == 512;-7 % 4 == -3;1 or 0 and 0;(2 && 3) == 1;not 1 + 1;!!.n");
    check(true, "1 < 2 == 1;2 in [2] == 1;1 / 0 > 1e+300;.n >= 5 || 0;.n != 4;.n <= 5");
    check(false, "3 > 2 > 1;not .n == 5;0 / 0 == 0 / 0");
  }

  @Test
  void valuesConvertAsInRedis() {
    check(true, ".t == 10.0;.t > '9';.s == 0;.b == true;.z == null;.z < 1;'0';.l;.a-b == 10");
    check(true, "2 in .l;null in .l;'bc' in .s;'' in .s;.n in [-1, '5',]");
    check(true, ".q == 'say \"é😀\"\\n';'\\\"' in .q");
    check(false, ".t == '10.0';.e;.z;.z == 0;false;3 in .l;1 in .t;'y' in [];'abcd' in .s");
  }

  @Test
  void anUnusableMemberRejectsTheElement() {
    check(false, "1 or .absent;not .absent;1 or .o;1 or .bad;1 or .late");
    for (String attributes : List.of("", "x", "[{\"a\":1}]", "{\"a\"", "{\"a\":\"\\", "{\"a\":[")) {
      assertFalse(matches("1 or .a", attributes), attributes);
    }
  }

  @Test
  void malformedFiltersAreRefused() {
    for (String filter :
        ";.n >;(1;1);();.n = 1;n;1 2;- 1;'a;[1 2];[.n];[1;1e;1 not 1".split(";", -1)) {
      CommandError error = assertThrows(CommandError.class, () -> matches(filter, ""), filter);
      assertTrue(error.toString().contains("syntax error in FILTER"), filter);
    }
  }

  @Test
  void depthNeedsNoStack() {
    int depth = 50_000;
    assertTrue(matches("(1 and ".repeat(depth) + "1" + ")".repeat(depth), "{}"));
    assertTrue(matches(".a", "{\"a\":" + "[".repeat(depth) + "]".repeat(depth) + "}"));
  }

  @Test
  void oneEvaluationIsBounded() {
    Filter filter = FilterParser.parse(("'" + "a".repeat(999) + "b' in .s").getBytes(UTF_8));
    byte[] attributes = ("{\"s\":\"" + "a".repeat(5000) + "\"}").getBytes(UTF_8);
    Work work = new Work();
    work.add(Work.LIMIT - 1_000_000);
    assertSame(
        Work.TOO_LONG, assertThrows(CommandError.class, () -> filter.matches(attributes, work)));
  }
}
