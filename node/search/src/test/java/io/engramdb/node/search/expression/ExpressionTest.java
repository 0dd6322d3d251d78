package io.engramdb.node.search.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpressionTest {
  private static final Map<String, Value> ROW =
      Map.of(
          "n", new Value.Numeric(7),
          "digits", new Value.Text(Bytes.utf8("12")),
          "s", new Value.Text(Bytes.utf8("Hello")),
          "a b", new Value.Numeric(1),
          "__key", new Value.Text(Bytes.utf8("user:1")));

  @Test
  void operatorsHaveTheUsualPrecedence() {
    check(
        """
        1 + 2 * 3 => 7
        (1 + 2) * 3 => 9
        8 - 2 - 1 => 5
        @n-1 => 6
        -@n * -2 => 14
        2 * 3 ^ 2 => 18
        2 ^ 3 ^ 2 => 64
        -2 ^ 2 => 4
        1 || 0 && 0 => 1
        1 + 1 == 2 && 3 > 2 => 1
        3 > 2 > 1 => 0
        !1 == 2 => 1
        !0 && 0 => 0
        @a\\ b <= 1 => 1
        """);
  }

  @Test
  void numbersFollowC() {
    check(
        """
        1 / 3 => 0.333333333333
        1 / 0 => nan
        -1 * 0 => 0
        inf - +inf => nan
        1 ^ -inf => 1
        -1 ^ inf => 1
        0 ^ -1 => inf
        7.9 % -4.2 => 3
        7 % 0 => nan
        0 / 0 == 5 => 1
        0 / 0 < 5 => 0
        0 / 0 && 1 => 1
        2 ^ 62 => 4611686018427387904
        2 ^ 63 => 9.22337203685e+18
        1.5e-5 => 1.5e-05
        .00015 => 0.00015
        999999999999.9 => 1e+12
        log(0) => -inf
        ceil(log2(2 ^ 29)) => 29
        log2(0) => -inf
        sqrt(@s) => nan
        abs(floor(-1.5)) + exp(0) => 3
        geodistance('13.361389,38.115556', 15.087269, 37.502669) => 166274.26
        geodistance('1,2', '1 2') => 0
        geodistance('1,2', 'x') => nan
        """);
  }

  @Test
  void stringsAreBytes() {
    check(
        """
        @digits + 1 => 13
        @digits > 9 => 1
        @digits > '9' => 0
        @s == 1 => 0
        upper(@s) => HELLO
        LOWER('ÄB') => Äb
        strlen("é\\"") => 3
        substr(@s, 1, -1) => ell
        substr(@s, -2, 1e30) => lo
        substr(@s, -99, -99) == '' => 1
        substr(@s, -6, 2) == '' => 1
        substr(@s, -5, 2) == substr(@s, 0, 2) => 1
        startswith(@s, 'Hello!') => 0
        contains('aabaabaa', 'aabaa') => 2
        contains(@s, '') => 6
        split(' a, b ,,c') => [a, b, c]
        split('a;-b-|c', ';|', '-') => [a, b, c]
        format('%s%%%s %s', @n, @s, @absent) => 7%Hello (null)
        to_number('1e3') => 1000
        strlen(to_str(1.25)) => 4
        """);
  }

  @Test
  void datesAreInUtc() {
    check(
        """
        timefmt(1709210096) => 2024-02-29T12:34:56Z
        timefmt(1709210096, '%a %^b %-m %I%p %j %U %V %q') => Thu FEB 2 12PM 060 08 09 %q
        timefmt(1e300) => null
        parsetime('2024-02-29T12:34:56Z', '%FT%TZ') => 1709210096
        parsetime('29 feb 24 1:34:56 pm +01:00', '%d %B %y %r %z') => 1709210096
        parsetime('2024-13-01', '%F') => null
        timefmt(minute(1709210096)) => 2024-02-29T12:34:00Z
        timefmt(hour(1709210096)) => 2024-02-29T12:00:00Z
        timefmt(day(1709210096)) => 2024-02-29T00:00:00Z
        timefmt(month(1709210096)) => 2024-02-01T00:00:00Z
        dayofweek(1709210096) => 4
        dayofmonth(1709210096) => 29
        dayofyear(1709210096) => 59
        monthofyear(1709210096) => 1
        year(1709210096) => 2024
        year(-1) => null
        """);
  }

  @Test
  void missingValuesPropagate() {
    check(
        """
        @absent + 1 => missing
        !(@absent == 1) => missing
        upper(@absent) => missing
        @absent > 1 || @n == 7 => 1
        !exists(@absent) && exists(@n) => 1
        @absent == NULL => 1
        NULL + 1 => null
        case(@absent, @s + 1, 'other') => other
        0 && @s + 1 => 0
        """);
  }

  @Test
  void errorsNameTheirCause() {
    check(
        """
        1 + => Syntax error at offset 3 near ''
        (1 @n) => Syntax error at offset 3 near '@n'
        1 = 2 => Syntax error at offset 2 near '='
        'open => Syntax error at offset 0 near ''open'
        1x => Syntax error at offset 0 near '1x'
        1 + n => Unknown symbol 'n' at offset 4
        nope(1) => Unknown function name 'nope' at offset 0
        abs() => Invalid number of arguments for function 'abs' at offset 0
        matched_terms() => ERR matched_terms is not supported
        @s * 2 => Error converting string 'Hello' to number
        strlen(1) => Invalid type for argument 0 in function 'strlen'. Expected string
        format('%s') => Not enough arguments for format
        format('%d', 1) => Unknown format specifier passed
        """);
  }

  @Test
  void anIndexFilterRejectsWhatItCannotEvaluate() {
    Expression filter = Expression.parse("startswith(@__key, 'user:') && @digits > @n && @n");
    assertEquals(List.of("__key", "digits", "n"), filter.properties());
    assertTrue(filter.test(ROW::get));
    assertFalse(Expression.parse("@s > 1").test(ROW::get));
    assertFalse(Expression.parse("@x != 1").test(_ -> Value.NULL));
  }

  @Test
  void sizeAndDepthAreBounded() {
    assertEquals("100001", evaluate("1" + "+1".repeat(100_000)));
    assertEquals("1", evaluate("(".repeat(100) + "1" + ")".repeat(100)));
    for (String opening : List.of("(", "!", "-", "abs(")) {
      assertTrue(evaluate(opening.repeat(10_000)).startsWith("Expression is nested"));
    }
    assertTrue(evaluate(" ".repeat(300_000)).startsWith("Expression is longer"));
  }

  @Test
  void builtStringsAreCharged() {
    var memory = new QueryMemory(1 << 20);
    var budget = new RowBudget(new QueryBudget(memory, 0));
    Expression twice = Expression.parse("format('%s%s', @s, @s)");
    Value[] row = {ROW.get("s")};
    CommandError error =
        assertThrows(
            CommandError.class,
            () -> {
              for (int i = 0; i < 20; i++) {
                row[0] = twice.evaluate(position -> row[position], budget);
              }
            });
    assertSame(CommandError.DOES_NOT_FIT, error);
    budget.endRow();
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void randomTextGivesAValueOrAnError() {
    String[] tokens =
        ("@n @s @x 1 -1e308 inf NULL '%s' '%F%' '1,2' ' \\ ( ) ) ) , , + - * / % ^ ! < == && é"
                + " substr( split( format( timefmt( parsetime( month( geodistance( contains(")
            .split(" ", -1);
    var random = new Random(36);
    for (int i = 0; i < 20_000; i++) {
      var text = new StringBuilder();
      random.ints(1 + random.nextInt(6), 0, tokens.length).forEach(t -> text.append(tokens[t]));
      assertNotNull(evaluate(text.toString()));
    }
  }

  private static void check(String table) {
    for (String line : table.lines().toList()) {
      String[] sides = line.split(" => ", 2);
      assertEquals(sides[1], evaluate(sides[0]), sides[0]);
    }
  }

  private static String evaluate(String text) {
    try {
      Expression expression = Expression.parse(text);
      return show(
          expression.evaluate(
              position -> ROW.get(expression.properties().get(position)),
              new RowBudget(QueryBudget.unlimited())));
    } catch (CommandError e) {
      return new String(e.line(), StandardCharsets.UTF_8);
    }
  }

  private static String show(Value value) {
    return switch (value) {
      case null -> "missing";
      case Value.Null _ -> "null";
      case Value.Numeric(double number) -> Bytes.wrap(Values.text(number)).toString();
      case Value.Text(Bytes text) -> text.toString();
      case Value.Array(List<Value> values) ->
          values.stream().map(ExpressionTest::show).toList().toString();
    };
  }
}
