package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.ParsedQuery;
import io.engramdb.node.search.query.QueryErrors;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.query.QueryParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses FT.HYBRID: its clauses SEARCH, VSIM and COMBINE, and then the steps of an aggregation. */
final class HybridParser {
  private static final Bytes KEY = Bytes.utf8("__key");
  private static final Bytes SCORE = Bytes.utf8("__score");
  private static final Bytes COMBINED_SCORE = Bytes.utf8("__combined_score");
  private static final String DISTANCE = "";
  private static final int SUBQUERIES = 2;
  private static final int DEFAULT_ROWS = 10;
  private static final int MAX_FILTERS = 512;
  private static final int MAX_COUNT = 1_000_000;
  private static final double DEFAULT_CONSTANT = 60;
  private static final double DEFAULT_ALPHA = 0.3;
  private static final double DEFAULT_BETA = 0.7;

  private final IndexDefinition definition;
  private final ArgumentReader arguments;
  private final QueryOptions options;
  private final boolean shortKeysFirst;
  private final List<Bytes> filters = new ArrayList<>();
  private @Nullable Bytes textAlias;
  private @Nullable Bytes vectorAlias;
  private @Nullable Bytes combinedAlias;
  private int k = 10;
  private int efRuntime;

  /** NaN under KNN. */
  private double radius = Double.NaN;

  private double epsilon = 0.01;
  private int window = 20;
  private Fusion.Method method = new Fusion.Method.ReciprocalRank(DEFAULT_CONSTANT);

  HybridParser(IndexDefinition definition, ArgumentReader arguments, QueryOptions options) {
    this.definition = definition;
    this.arguments = arguments;
    this.options = options;
    shortKeysFirst = options.defaults().version().supportsRedis8Forms();
  }

  Aggregation parse() {
    readSubqueryCount();
    expect("SEARCH");
    Bytes text = arguments.bytes("SEARCH");
    while (arguments.nextIs("SCORER")
        || arguments.nextIs(QueryOptions.TANH_FACTOR)
        || arguments.nextIs("YIELD_SCORE_AS")) {
      if (!options.read(arguments)) {
        textAlias = readAlias();
      }
    }
    expect("VSIM");
    Field field = vectorField(AggregationParser.property(arguments.bytes("VSIM")));
    Bytes vector = arguments.bytes("VSIM");
    readVectorOptions();
    if (arguments.accept("COMBINE")) {
      readCombine();
    }
    var steps = new AggregationParser(definition, arguments, options);
    steps.readHybridSteps();

    // The highest score of all shards is known only to the fusion, which therefore normalizes.
    Selection selection =
        new Selection(
                parseFilter(text, "SEARCH"),
                null,
                options.language(),
                options.scorer(),
                null,
                window)
            .with(Selection.Option.SHORT_KEYS_FIRST, shortKeysFirst)
            .unitedWith(
                vectorSelection(field, vector)
                    .with(Selection.Option.SHORT_KEYS_FIRST, shortKeysFirst));
    var loader = new RowLoader(definition, options.returnsAllMatches(), true);
    var pipeline = new Pipeline(loader);
    pipeline.fuse(fusion(loader, ((FieldType.Vector) field.type()).metric(), steps.loads()));
    steps.addTo(pipeline);
    if (steps.cursor() == null) {
      pipeline.limitByDefault(DEFAULT_ROWS);
    }
    return new Aggregation(selection, options, loader, pipeline, steps.cursor());
  }

  private void readSubqueryCount() {
    if (arguments.nextIsInteger()) {
      options.defaults().requireRedis8Forms("The number of subqueries");
      if (arguments.number("FT.HYBRID") != SUBQUERIES) {
        throw SearchErrors.of("FT.HYBRID currently supports only two subqueries");
      }
    }
  }

  private void expect(String keyword) {
    if (!arguments.accept(keyword)) {
      throw arguments.hasNext()
          ? arguments.unknownArgument()
          : SearchErrors.of(keyword + " argument is required");
    }
  }

  private Bytes readAlias() {
    expect("YIELD_SCORE_AS");
    return arguments.bytes("YIELD_SCORE_AS");
  }

  private Field vectorField(Bytes name) {
    Field field = definition.field(name.toString());
    if (field == null || !(field.type() instanceof FieldType.Vector)) {
      throw SearchErrors.of("Expected a VECTOR field `" + QueryErrors.excerpt(name) + "`");
    }
    return field;
  }

  private void readVectorOptions() {
    if (arguments.accept("KNN")) {
      readBlock("KNN", this::readKnnOption);
    } else if (arguments.accept("RANGE")) {
      readBlock("RANGE", this::readRangeOption);
      if (Double.isNaN(radius)) {
        throw SearchErrors.of("Missing required argument RADIUS");
      }
    }
    while (true) {
      if ((filters.isEmpty() || isAtFurtherFilter()) && arguments.accept("FILTER")) {
        readFilter();
      } else if (arguments.nextIs("YIELD_SCORE_AS")) {
        vectorAlias = readAlias();
      } else if (!readHint()) {
        return;
      }
    }
  }

  /**
   * Reads a count, and so many arguments as pairs of a name and a value. Some clients omit a count
   * of 0.
   */
  private void readBlock(String name, Runnable readOption) {
    if (!arguments.nextIsInteger()) {
      options.defaults().requireRedis8Forms(name + " without a count");
      return;
    }
    int count = arguments.count(name);
    if (count % 2 != 0) {
      throw ArgumentReader.badArguments(name, "Expected pairs of a name and a value");
    }
    for (int pair = 0; pair < count / 2; pair++) {
      readOption.run();
    }
  }

  private void readKnnOption() {
    if (arguments.accept("K")) {
      k = (int) arguments.integer("K", 1, MAX_COUNT);
    } else if (arguments.accept("EF_RUNTIME")) {
      efRuntime = (int) arguments.integer("EF_RUNTIME", 1, MAX_COUNT);
    } else if (!readHint()) {
      vectorAlias = readAlias();
    }
  }

  private void readRangeOption() {
    if (arguments.accept("RADIUS")) {
      radius = number("RADIUS", 0);
    } else if (arguments.accept("EPSILON")) {
      epsilon = number("EPSILON", 0);
    } else {
      vectorAlias = readAlias();
    }
  }

  /** The filter may follow a count, which includes its hints. */
  private void readFilter() {
    Bytes first = arguments.bytes("FILTER");
    boolean isCount = first.length() == 1 && Character.isDigit(first.array()[0]);
    filters.add(isCount ? arguments.bytes("FILTER") : first);
  }

  /** Jedis can send several. A further one is a step, unless VSIM or COMBINE goes on after it. */
  private boolean isAtFurtherFilter() {
    int after = 0;
    while (after < 2 * MAX_FILTERS && arguments.isAhead(after, "FILTER")) {
      after += 2;
    }
    return (arguments.isAhead(after, "COMBINE") || arguments.isAhead(after, "YIELD_SCORE_AS"))
        && options.defaults().version().supportsRedis8Forms();
  }

  /** Accepts an option that tunes RediSearch's algorithms and has no effect here. */
  private boolean readHint() {
    for (String hint : List.of("POLICY", "BATCH_SIZE", "SHARD_K_RATIO")) {
      if (arguments.accept(hint)) {
        arguments.bytes(hint);
        return true;
      }
    }
    return false;
  }

  private void readCombine() {
    if (arguments.accept("RRF")) {
      readBlock(
          "RRF",
          () -> {
            if (arguments.accept("CONSTANT")) {
              method = new Fusion.Method.ReciprocalRank(number("CONSTANT", 0));
            } else {
              readCombineOption();
            }
          });
    } else if (arguments.accept("LINEAR")) {
      readLinear();
    } else {
      throw ArgumentReader.badArguments("COMBINE", "Expected RRF or LINEAR");
    }
    if (arguments.nextIs("YIELD_SCORE_AS")) {
      combinedAlias = readAlias();
    }
  }

  private void readLinear() {
    Map<String, Double> weights = new HashMap<>();
    readBlock(
        "LINEAR",
        () -> {
          String name =
              arguments.accept("ALPHA") ? "ALPHA" : arguments.accept("BETA") ? "BETA" : null;
          if (name == null) {
            readCombineOption();
          } else {
            weights.put(name, number(name, -Double.MAX_VALUE));
          }
        });
    if (weights.size() == 1) {
      throw ArgumentReader.badArguments("LINEAR", "Expected both ALPHA and BETA, or neither");
    }
    method =
        new Fusion.Method.Linear(
            weights.getOrDefault("ALPHA", DEFAULT_ALPHA),
            weights.getOrDefault("BETA", DEFAULT_BETA));
  }

  private void readCombineOption() {
    if (arguments.accept("WINDOW")) {
      window = (int) arguments.integer("WINDOW", 1, MAX_COUNT);
    } else {
      combinedAlias = readAlias();
    }
  }

  private double number(String name, double min) {
    double value = arguments.number(name);
    if (value < min || Double.isInfinite(value)) {
      throw ArgumentReader.badArguments(name, "Value is outside acceptable bounds");
    }
    return value;
  }

  private Query parseFilter(Bytes text, String clause) {
    ParsedQuery query = QueryParser.parse(text, definition, options, arguments::reserve);
    if (query.knn() != null || !query.distanceNames().isEmpty()) {
      throw ArgumentReader.badArguments(clause, "Vector queries belong to VSIM");
    }
    return query.filter();
  }

  private Selection vectorSelection(Field field, Bytes argument) {
    var type = (FieldType.Vector) field.type();
    Bytes vector = vectorOf(argument, type);
    Query allowed = allowedByFilters();
    if (Double.isNaN(radius)) {
      var knn =
          new Selection.Knn(
              field, vector, vectorCount(), efRuntime > 0 ? efRuntime : type.efRuntime(), DISTANCE);
      return new Selection(allowed, knn, options.language(), null, null, knn.k());
    }
    Query within = new Query.VectorRange(field, vector, radius, epsilon, DISTANCE);
    return new Selection(
        new Query.And(List.of(allowed, within), -1, false),
        null,
        options.language(),
        null,
        new Selection.SortBy(DISTANCE, true),
        window);
  }

  private Query allowedByFilters() {
    List<Query> parsed = filters.stream().map(text -> parseFilter(text, "FILTER")).toList();
    return switch (parsed.size()) {
      case 0 -> new Query.All();
      case 1 -> parsed.getFirst();
      default -> new Query.And(parsed, -1, false);
    };
  }

  private int vectorCount() {
    return Double.isNaN(radius) ? Math.min(k, window) : window;
  }

  /** The argument names a parameter, or is the vector itself, whose first byte may be any. */
  private Bytes vectorOf(Bytes argument, FieldType.Vector type) {
    boolean named = argument.length() > 0 && argument.array()[0] == '$';
    Bytes name = named ? Bytes.copy(argument.array(), 1, argument.length() - 1) : argument;
    Bytes parameter = named ? options.parameter(name) : null;
    Bytes vector = parameter != null ? parameter : argument;
    if (vector.length() == type.blobBytes()) {
      return vector;
    }
    throw named && parameter == null
        ? QueryErrors.noSuchParameter(name)
        : QueryErrors.vectorSize(vector, type);
  }

  /** Without LOAD, a row shows its key and its combined score. */
  private Fusion fusion(RowLoader loader, FieldType.Metric metric, boolean loads) {
    var text =
        new Fusion.Arm(
            new Arrangement.SortKey(loader.addHidden(HybridParser::scoreOf), false),
            window,
            options.normalization()::apply,
            new ArrayList<>());
    var vector =
        new Fusion.Arm(
            new Arrangement.SortKey(loader.addHidden(HybridParser::distanceOf), true),
            vectorCount(),
            (distance, _) -> metric == FieldType.Metric.L2 ? 1 / (1 + distance) : 1 - distance / 2,
            new ArrayList<>());
    List<Integer> combined = new ArrayList<>();
    loader.addComputed(SCORE, combined);
    loader.addComputed(COMBINED_SCORE, combined);
    if (!loads) {
      loader.load(KEY, KEY);
      if (combinedAlias == null) {
        loader.load(SCORE, SCORE);
      }
    }
    yieldAs(textAlias, text.slots(), loader);
    yieldAs(vectorAlias, vector.slots(), loader);
    yieldAs(combinedAlias, combined, loader);
    return new Fusion(method, text, vector, combined, shortKeysFirst);
  }

  private void yieldAs(@Nullable Bytes alias, List<Integer> slots, RowLoader loader) {
    if (alias == null) {
      return;
    }
    if (alias.equals(KEY)
        || loader.columns().find(alias) != null
        || definition.field(alias.toString()) != null) {
      throw SearchErrors.of(
          "Property `" + QueryErrors.excerpt(alias) + "` specified more than once");
    }
    loader.addComputed(alias, slots);
    loader.load(alias, alias);
  }

  private static @Nullable Value scoreOf(Hit hit) {
    return Double.isNaN(hit.score()) ? null : new Value.Numeric(hit.score());
  }

  private static @Nullable Value distanceOf(Hit hit) {
    Double distance = hit.distances().get(DISTANCE);
    return distance == null ? null : new Value.Numeric(distance);
  }
}
