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

/** Parses the arguments of one REDUCE. */
final class Reducers {
  private static final int MAX_SAMPLE = 1000;

  private final String name;
  private final ArgumentReader arguments;
  private final Pipeline pipeline;

  private Reducers(String name, ArgumentReader arguments, Pipeline pipeline) {
    this.name = name;
    this.arguments = arguments;
    this.pipeline = pipeline;
  }

  /** The pipeline resolves the properties that the arguments name. */
  static Supplier<Reducer> parse(Bytes function, List<Bytes> words, Pipeline pipeline) {
    String name = QueryErrors.excerpt(function).toUpperCase(Locale.ROOT);
    Args args = Args.of(words.stream().map(Bytes::array).toArray(byte[][]::new));
    var arguments = new ArgumentReader(args, 0, _ -> {});
    Supplier<Reducer> reducer = new Reducers(name, arguments, pipeline).reducer();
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
      case "COUNT_DISTINCTISH" ->
          pipeline.reducerOfAll(property(), ValueReducers.DistinctEstimate::new);
      case "FIRST_VALUE" -> firstValue();
      case "RANDOM_SAMPLE" -> {
        Bytes property = property();
        int size = (int) arguments.integer(name, 0, MAX_SAMPLE);
        yield pipeline.reducerOfAll(property, slot -> new ValueReducers.Sample(slot, size));
      }
      default -> throw SearchErrors.of("No such reducer: " + name);
    };
  }

  private Bytes property() {
    return AggregationParser.property(arguments.bytes(name));
  }

  private int slot() {
    return pipeline.slot(property());
  }

  private Supplier<Reducer> statistic(ToDoubleFunction<NumericReducers.Statistics> result) {
    return pipeline.reducerOfAll(property(), slot -> new NumericReducers.Statistics(slot, result));
  }

  private Supplier<Reducer> quantile() {
    Bytes property = property();
    double fraction = arguments.number(name);
    if (fraction < 0 || fraction > 1) {
      throw SearchErrors.of("Percentage must be between 0.0 and 1.0");
    }
    if (arguments.hasNext()) {
      // The resolution of RediSearch's estimate. This quantile is exact.
      arguments.integer(name, 1, Integer.MAX_VALUE);
    }
    return pipeline.reducerOfAll(property, slot -> new NumericReducers.Quantile(slot, fraction));
  }

  private Supplier<Reducer> distinct(boolean counts) {
    return pipeline.reducerOfAll(property(), slot -> new ValueReducers.Distinct(slot, counts));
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
