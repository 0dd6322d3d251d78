package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.aggregate.Arrangement.SortKey;
import io.engramdb.node.search.expression.Expression;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.ParsedQuery;
import io.engramdb.node.search.query.QueryErrors;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.query.QueryParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses the arguments of FT.AGGREGATE. The steps are resolved last, because they may use the
 * distances that the query names, and the query needs the options that follow them.
 */
final class AggregationParser {
  private static final int MAX_STEPS = 512;
  private static final int MAX_ARGUMENTS = 16_384;
  private static final int MAX_STEP_BYTES = 1 << 20;

  /** The heap of a syntax tree for each byte of its text, at most. */
  private static final int TREE_BYTES_PER_BYTE = 48;

  private record Reduction(Bytes function, List<Bytes> arguments, Bytes name) {}

  private final IndexDefinition definition;
  private final ArgumentReader arguments;
  private final QueryOptions options;
  private final List<Consumer<Pipeline>> steps = new ArrayList<>();
  private int words;
  private long wordBytes;
  private boolean addsScores;
  private boolean loads;
  private Cursors.@Nullable Request cursor;

  AggregationParser(IndexDefinition definition, ArgumentReader arguments, QueryOptions options) {
    this.definition = definition;
    this.arguments = arguments;
    this.options = options;
  }

  /** Reads what follows the clauses of FT.HYBRID. */
  void readHybridSteps() {
    readAll(this::readHybridOption);
  }

  /** Whether the request has a LOAD. */
  boolean loads() {
    return loads;
  }

  Cursors.@Nullable Request cursor() {
    return cursor;
  }

  void addTo(Pipeline pipeline) {
    steps.forEach(step -> step.accept(pipeline));
  }

  private boolean readHybridOption() {
    for (String option : List.of("WITHCURSOR", "FORMAT")) {
      if (arguments.nextIs(option)) {
        options.defaults().requireRedis8Forms(option + " in FT.HYBRID");
        return readOption();
      }
    }
    // Any order will do for NOSORT.
    return arguments.accept("NOSORT");
  }

  private void readAll(BooleanSupplier readOption) {
    while (arguments.hasNext()) {
      if (!readStep() && !readOption.getAsBoolean() && !options.read(arguments)) {
        throw arguments.unknownArgument();
      }
      if (steps.size() > MAX_STEPS) {
        throw SearchErrors.of("Aggregation has more than " + MAX_STEPS + " steps");
      }
    }
  }

  Aggregation parse(Bytes queryText) {
    readAll(this::readOption);
    ParsedQuery query = QueryParser.parse(queryText, definition, options, arguments::reserve);
    var loader =
        new RowLoader(definition, options.returnsAllMatches(), options.defaults().extended());
    query.distanceNames().forEach(loader::addDistance);
    if (addsScores) {
      loader.addScore();
    }
    var pipeline = new Pipeline(loader);
    if (query.knn() != null) {
      pipeline.nearest(query.knn());
    }
    addTo(pipeline);
    return new Aggregation(query, options, addsScores, loader, pipeline, cursor);
  }

  private boolean readOption() {
    if (arguments.accept("ADDSCORES")) {
      addsScores = true;
    } else if (arguments.accept("WITHCURSOR")) {
      readCursor();
    } else if (arguments.accept("FORMAT")) {
      if (!arguments.accept("STRING")) {
        throw SearchErrors.unsupported("FORMAT " + QueryErrors.excerpt(word("FORMAT")));
      }
    } else {
      return false;
    }
    return true;
  }

  private void readCursor() {
    long count = 0;
    long maxIdleMs = 0;
    while (arguments.nextIs("COUNT") || arguments.nextIs("MAXIDLE")) {
      if (arguments.accept("COUNT")) {
        count = arguments.integer("COUNT", 1, Long.MAX_VALUE);
      } else if (arguments.accept("MAXIDLE")) {
        maxIdleMs = arguments.integer("MAXIDLE", 1, Long.MAX_VALUE);
      }
    }
    cursor = new Cursors.Request(count, maxIdleMs);
  }

  private boolean readStep() {
    if (arguments.accept("LOAD")) {
      readLoad();
    } else if (arguments.accept("APPLY")) {
      Bytes text = word("APPLY");
      Expression expression = expression(text);
      Bytes name = arguments.accept("AS") ? word("AS") : text;
      steps.add(pipeline -> pipeline.apply(expression, name));
    } else if (arguments.accept("FILTER")) {
      Expression expression = expression(word("FILTER"));
      steps.add(pipeline -> pipeline.filter(expression));
    } else if (arguments.accept("GROUPBY")) {
      readGroupBy();
    } else if (arguments.accept("SORTBY")) {
      readSortBy();
    } else if (arguments.accept("LIMIT")) {
      long offset = rowCount("LIMIT");
      long count = rowCount("LIMIT");
      steps.add(pipeline -> pipeline.limit(offset, count));
    } else {
      return false;
    }
    return true;
  }

  private Expression expression(Bytes text) {
    arguments.reserve((long) TREE_BYTES_PER_BYTE * text.length());
    return Expression.parse(text.array());
  }

  private void readLoad() {
    loads = true;
    if (arguments.accept("*")) {
      steps.add(pipeline -> pipeline.loader().loadAll());
      return;
    }
    List<Bytes> list = list("LOAD");
    // redis-py and NRedisStack count the asterisk like a field.
    if (list.size() == 1
        && is(list.getFirst(), "*")
        && options.defaults().version().supportsRedis8Forms()) {
      steps.add(pipeline -> pipeline.loader().loadAll());
      return;
    }
    if (definition.keyType() == IndexDefinition.KeyType.JSON) {
      list.forEach(path -> arguments.reserve((long) TREE_BYTES_PER_BYTE * path.length()));
    }
    steps.add(
        pipeline -> {
          RowLoader loader = pipeline.loader();
          int next = 0;
          while (next < list.size()) {
            Bytes property = property(list.get(next++));
            Bytes name = property;
            if (next < list.size() && is(list.get(next), "AS")) {
              if (++next == list.size()) {
                throw SearchErrors.of("LOAD path AS name - must be accompanied with NAME");
              }
              name = list.get(next++);
            }
            loader.load(property, name);
          }
        });
  }

  private void readGroupBy() {
    List<Bytes> keys = list("GROUPBY").stream().map(AggregationParser::property).toList();
    List<Reduction> reductions = new ArrayList<>();
    while (arguments.accept("REDUCE")) {
      Bytes function = word("REDUCE");
      List<Bytes> list = list(QueryErrors.excerpt(function));
      Bytes name = arguments.accept("AS") ? word("AS") : generatedName(function, list);
      reductions.add(new Reduction(function, list, name));
    }
    steps.add(
        pipeline -> {
          List<Integer> keySlots = keys.stream().map(pipeline::groupSlot).toList();
          List<Supplier<Reducer>> reducers = new ArrayList<>();
          List<Bytes> names = new ArrayList<>(keys);
          for (Reduction reduction : reductions) {
            reducers.add(Reducers.parse(reduction.function, reduction.arguments, pipeline));
            names.add(reduction.name);
          }
          pipeline.group(keySlots, reducers, names);
        });
  }

  private static Bytes generatedName(Bytes function, List<Bytes> list) {
    String joined =
        list.stream().map(word -> property(word).toString()).collect(Collectors.joining(","));
    return Bytes.utf8(("__generated_alias" + function + joined).toLowerCase(Locale.ROOT));
  }

  private void readSortBy() {
    List<Bytes> list = list("SORTBY");
    long max = arguments.accept("MAX") ? rowCount("MAX") : 0;
    steps.add(
        pipeline -> {
          List<SortKey> keys = new ArrayList<>();
          for (Bytes word : list) {
            if (!keys.isEmpty() && (is(word, "ASC") || is(word, "DESC"))) {
              keys.add(new SortKey(keys.removeLast().slot(), is(word, "ASC")));
            } else {
              keys.add(new SortKey(pipeline.slot(property(word)), true));
            }
          }
          pipeline.sort(keys);
          if (max > 0) {
            pipeline.limit(0, max);
          }
        });
  }

  private long rowCount(String option) {
    return Math.min(arguments.integer(option, 0, Long.MAX_VALUE), Arrangement.UNLIMITED);
  }

  private List<Bytes> list(String option) {
    List<Bytes> list = new ArrayList<>();
    for (int left = arguments.count(option); left > 0; left--) {
      list.add(word(option));
    }
    return list;
  }

  private Bytes word(String option) {
    Bytes word = arguments.bytes(option);
    wordBytes += word.length();
    if (++words > MAX_ARGUMENTS || wordBytes > MAX_STEP_BYTES) {
      throw SearchErrors.of(
          String.format(
              Locale.ROOT,
              "Aggregation steps have more than %d arguments or %d bytes",
              MAX_ARGUMENTS,
              MAX_STEP_BYTES));
    }
    return word;
  }

  static Bytes property(Bytes word) {
    return word.length() > 0 && word.array()[0] == '@'
        ? Bytes.copy(word.array(), 1, word.length() - 1)
        : word;
  }

  private static boolean is(Bytes word, String keyword) {
    return word.length() == keyword.length() && word.toString().equalsIgnoreCase(keyword);
  }
}
