package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.search.aggregate.Arrangement.SortKey;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.QueryErrors;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;

/** Parses the arguments of one REDUCE. */
final class Reducers {
  private static final int MAX_SAMPLE = 1000;

  private final String name;
  private final ArgumentReader arguments;
  private final ToIntFunction<Bytes> slots;

  private Reducers(String name, ArgumentReader arguments, ToIntFunction<Bytes> slots) {
    this.name = name;
    this.arguments = arguments;
    this.slots = slots;
  }

  /** The function {@code slots} resolves the properties that the arguments name. */
  static Supplier<Reducer> parse(Bytes function, List<Bytes> words, ToIntFunction<Bytes> slots) {
    String name = QueryErrors.excerpt(function).toUpperCase(Locale.ROOT);
    Args args = Args.of(words.stream().map(Bytes::array).toArray(byte[][]::new));
    var arguments = new ArgumentReader(args, 0, _ -> {});
    Supplier<Reducer> reducer = new Reducers(name, arguments, slots).reducer();
    if (arguments.hasNext()) {
      throw ArgumentReader.badArguments(name, "Too many arguments");
    }
    return reducer;
  }

  private Supplier<Reducer> reducer() {
    return switch (name) {
      case "COUNT" -> NumericReducers.Count::new;
      case "SUM" -> statistic(NumericReducers.Statistics::sum);
      case "AVG" -> statistic(NumericReducers.Statistics::average);
      case "MIN" -> statistic(NumericReducers.Statistics::min);
      case "MAX" -> statistic(NumericReducers.Statistics::max);
      case "STDDEV" -> statistic(NumericReducers.Statistics::deviation);
      case "QUANTILE" -> quantile();
      case "COUNT_DISTINCT" -> distinct(true);
      case "TOLIST" -> distinct(false);
      case "COUNT_DISTINCTISH" -> {
        int slot = slot();
        yield () -> new ValueReducers.DistinctEstimate(slot);
      }
      case "FIRST_VALUE" -> firstValue();
      case "RANDOM_SAMPLE" -> {
        int slot = slot();
        int size = (int) arguments.integer(name, 0, MAX_SAMPLE);
        yield () -> new ValueReducers.Sample(slot, size);
      }
      default -> throw SearchErrors.of("No such reducer: " + name);
    };
  }

  private int slot() {
    return slots.applyAsInt(arguments.bytes(name));
  }

  private Supplier<Reducer> statistic(ToDoubleFunction<NumericReducers.Statistics> result) {
    int slot = slot();
    return () -> new NumericReducers.Statistics(slot, result);
  }

  private Supplier<Reducer> quantile() {
    int slot = slot();
    double fraction = arguments.number(name);
    if (fraction < 0 || fraction > 1) {
      throw SearchErrors.of("Percentage must be between 0.0 and 1.0");
    }
    if (arguments.hasNext()) {
      // The resolution of RediSearch's estimate. This quantile is exact.
      arguments.integer(name, 1, Integer.MAX_VALUE);
    }
    return () -> new NumericReducers.Quantile(slot, fraction);
  }

  private Supplier<Reducer> distinct(boolean counts) {
    int slot = slot();
    return () -> new ValueReducers.Distinct(slot, counts);
  }

  private Supplier<Reducer> firstValue() {
    int slot = slot();
    if (!arguments.accept("BY")) {
      return () -> new ValueReducers.First(slot, null);
    }
    var by = new SortKey(slot(), arguments.accept("ASC") || !arguments.accept("DESC"));
    return () -> new ValueReducers.First(slot, by);
  }
}
