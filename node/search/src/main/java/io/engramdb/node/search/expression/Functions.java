package io.engramdb.node.search.expression;

import static java.util.Map.entry;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.DecimalText;
import io.engramdb.node.engine.value.GeoHash;
import io.engramdb.node.search.expression.Expression.Node;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Value;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** The table of functions. */
final class Functions {

  /** Turns the arguments of a call into a node. */
  private record Definition(int minArguments, int maxArguments, Compiler compiler) {}

  private interface Compiler {
    Node compile(String name, List<Node> arguments);
  }

  private static final Map<String, Definition> TABLE =
      Map.ofEntries(
          entry("exists", new Definition(1, 1, (_, arguments) -> exists(arguments.getFirst()))),
          entry("case", new Definition(3, 3, (_, arguments) -> choice(arguments))),
          entry("abs", math(Math::abs)),
          entry("ceil", math(Math::ceil)),
          entry("floor", math(Math::floor)),
          entry("sqrt", math(Math::sqrt)),
          entry("log", math(StrictMath::log)),
          entry("log2", math(Functions::log2)),
          entry("exp", math(StrictMath::exp)),
          entry("to_number", strict(1, 1, call -> new Value.Numeric(Operator.number(call.get(0))))),
          entry("to_str", strict(1, 1, StringFunctions::toText)),
          entry("upper", strict(1, 1, call -> StringFunctions.changeCase(call, 'a', 'z'))),
          entry("lower", strict(1, 1, call -> StringFunctions.changeCase(call, 'A', 'Z'))),
          entry("substr", strict(3, 3, StringFunctions::substring)),
          entry("strlen", strict(1, 1, call -> new Value.Numeric(call.string(0).length))),
          entry("startswith", strict(2, 2, StringFunctions::startsWith)),
          entry("contains", strict(2, 2, StringFunctions::occurrences)),
          entry("split", strict(1, 3, StringFunctions::split)),
          entry("format", eager(1, Integer.MAX_VALUE, true, StringFunctions::format)),
          entry("geodistance", strict(2, 4, Functions::geoDistance)),
          entry("timefmt", strict(1, 2, TimeFormatter::format)),
          entry("parsetime", strict(2, 2, TimeParser::parse)),
          entry("minute", startOf(time -> time.truncatedTo(ChronoUnit.MINUTES))),
          entry("hour", startOf(time -> time.truncatedTo(ChronoUnit.HOURS))),
          entry("day", startOf(time -> time.truncatedTo(ChronoUnit.DAYS))),
          entry("month", startOf(time -> time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1))),
          entry("dayofweek", date(time -> time.getDayOfWeek().getValue() % 7)),
          entry("dayofmonth", date(LocalDateTime::getDayOfMonth)),
          entry("dayofyear", date(time -> time.getDayOfYear() - 1)),
          entry("monthofyear", date(time -> time.getMonthValue() - 1)),
          entry("year", date(LocalDateTime::getYear)));

  private Functions() {}

  static Node call(String name, List<Node> arguments, int offset) {
    String lowerCase = name.toLowerCase(Locale.ROOT);
    if (lowerCase.equals("matched_terms")) {
      throw SearchErrors.unsupported(lowerCase);
    }
    Definition definition = TABLE.get(lowerCase);
    if (definition == null) {
      throw SearchErrors.of("Unknown function name '" + name + "' at offset " + offset);
    }
    if (arguments.size() < definition.minArguments || arguments.size() > definition.maxArguments) {
      throw SearchErrors.of(
          "Invalid number of arguments for function '" + name + "' at offset " + offset);
    }
    return definition.compiler.compile(lowerCase, arguments);
  }

  private static Node exists(Node argument) {
    return (row, budget) -> Values.of(!Values.isNull(argument.evaluate(row, budget)));
  }

  private static Node choice(List<Node> arguments) {
    return (row, budget) -> {
      boolean holds = Values.isTrue(arguments.getFirst().evaluate(row, budget));
      return arguments.get(holds ? 1 : 2).evaluate(row, budget);
    };
  }

  /** A function whose result is missing or null if an argument is. */
  private static Definition strict(int min, int max, Function<Call, Value> body) {
    return eager(min, max, false, body);
  }

  private static Definition eager(
      int min, int max, boolean takesNulls, Function<Call, Value> body) {
    return new Definition(
        min,
        max,
        (name, arguments) ->
            (row, budget) -> {
              List<Value> values = new ArrayList<>(arguments.size());
              for (Node argument : arguments) {
                Value value = argument.evaluate(row, budget);
                if (!takesNulls && Values.isNull(value)) {
                  return value;
                }
                budget.work(Values.heapBytes(value));
                values.add(value == null ? Value.NULL : value);
              }
              return body.apply(new Call(name, values, budget));
            });
  }

  private static Definition math(DoubleUnaryOperator body) {
    return strict(1, 1, call -> new Value.Numeric(body.applyAsDouble(call.numberOrNan(0))));
  }

  private static double log2(double number) {
    int exponent = Math.getExponent(number);
    return Double.isFinite(number) && number == Math.scalb(1.0, exponent)
        ? exponent
        : StrictMath.log(number) / StrictMath.log(2);
  }

  private static Definition startOf(UnaryOperator<LocalDateTime> period) {
    return date(time -> period.apply(time).toEpochSecond(ZoneOffset.UTC));
  }

  /** A function of a Unix time in seconds. As in RediSearch, times before 1970 give null. */
  private static Definition date(ToLongFunction<LocalDateTime> body) {
    return strict(
        1,
        1,
        call -> {
          double seconds = call.numberOrNan(0);
          LocalDateTime time = seconds < 0 ? null : TimeFormatter.time(seconds);
          return time == null ? Value.NULL : new Value.Numeric((double) body.applyAsLong(time));
        });
  }

  /** Metres between two places, each given as one string or as a longitude and a latitude. */
  private static Value geoDistance(Call call) {
    double[] degrees = new double[2 * call.count()];
    int count = 0;
    for (int i = 0; i < call.count(); i++) {
      if (Values.toNumber(call.get(i)) == null && call.get(i) instanceof Value.Text(Bytes place)) {
        int end = 0;
        while (end < place.length() && place.array()[end] != ',' && place.array()[end] != ' ') {
          end++;
        }
        degrees[count++] = DecimalText.parse(place.array(), 0, end);
        int start = Math.min(end + 1, place.length());
        while (start < place.length() && place.array()[start] == ' ') {
          start++;
        }
        degrees[count++] = DecimalText.parse(place.array(), start, place.length());
      } else {
        degrees[count++] = call.numberOrNan(i);
      }
    }
    if (count != 4 || !isPlace(degrees[0], degrees[1]) || !isPlace(degrees[2], degrees[3])) {
      return new Value.Numeric(Double.NaN);
    }
    double meters = GeoHash.distanceM(degrees[0], degrees[1], degrees[2], degrees[3]);
    return new Value.Numeric(Math.rint(meters * 100) / 100);
  }

  private static boolean isPlace(double longitude, double latitude) {
    return Math.abs(longitude) <= 180 && Math.abs(latitude) <= 90;
  }
}
