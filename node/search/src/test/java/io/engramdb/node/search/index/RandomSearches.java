package io.engramdb.node.search.index;

import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Selection;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Generates seeded documents and searches for one schema with every type of field. Each search
 * carries its meaning as a predicate, which {@link BruteForce} applies.
 */
@NullMarked
public final class RandomSearches {
  /** The index covers the keys that start with this. */
  public static final String PREFIX = "doc:";

  static final Set<String> NUMBERS = Set.of("price", "rank");
  static final List<String> VECTORS = List.of("flat", "graph");

  private static final List<String> FIELDS =
      List.of(
          "title TEXT WEIGHT 2 SORTABLE",
          "body TEXT NOSTEM INDEXMISSING",
          "color TAG INDEXEMPTY INDEXMISSING",
          "serial TAG CASESENSITIVE",
          "price NUMERIC INDEXMISSING",
          "rank NUMERIC SORTABLE",
          "place GEO",
          "flat VECTOR FLAT 6 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2",
          "graph VECTOR HNSW 8 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2 EF_RUNTIME 1000");
  private static final List<String> SORTED =
      List.of("title", "body", "color", "serial", "price", "rank", "place");
  private static final List<String> COLORS =
      List.of("red", "Red", "dark red", "green", "GREY", "blue", "é", "ÉCRU", "a-b", "");
  private static final List<String> TAG_PATTERNS =
      List.of("gr*", "*ed", "*re*", "w'?'", "w'gre?'", "w'*r*e?'", "w'?cr*'");

  private static final double EARTH_RADIUS_M = 6372797.560856;
  private static final double[][] CENTERS = {{13, 52}, {180, 0}, {-180, -60}, {0, 90}, {90, -90}};

  private final KeyType keyType;
  private final Random random;
  private final RandomText text;

  /** A part of a query with its meaning. */
  record Clause(String text, Predicate<SampleDocument> test) {}

  public RandomSearches(KeyType keyType, long seed) {
    this.keyType = keyType;
    random = new Random(seed);
    text = new RandomText(random);
  }

  /** The arguments of FT.CREATE. */
  public List<String> createArguments(String index) {
    String schema =
        FIELDS.stream()
            .map(
                field ->
                    keyType == KeyType.HASH ? field : field.replaceFirst("\\w+", "\\$.$0 AS $0"))
            .collect(Collectors.joining(" "));
    String filter = " FILTER @state!='draft' SCORE_FIELD " + (keyType == KeyType.HASH ? "" : "$.");
    String words = index + " ON " + keyType + " PREFIX 1 " + PREFIX + filter + "boost SCHEMA ";
    return List.of((words + schema).split(" "));
  }

  /** One of that many keys. */
  public String key(int keyCount) {
    return PREFIX + random.nextInt(keyCount);
  }

  /** A few documents fail the index's filter, or have a value that does not parse. */
  public SampleDocument document(String key) {
    Map<String, List<String>> fields = new LinkedHashMap<>();
    int several = keyType == KeyType.JSON ? 3 : 1;
    fill(fields, "title", 1, () -> text.sentence(3));
    fill(fields, "body", 1, () -> text.sentence(12));
    fill(fields, "color", 3, () -> pick(COLORS));
    fill(fields, "serial", 1, this::serial);
    fill(fields, "price", several, () -> number(keyType == KeyType.HASH));
    fill(fields, "rank", 1, () -> Integer.toString(random.nextInt(4)));
    fill(fields, "place", several, () -> place(","));
    VECTORS.forEach(field -> fill(fields, field, 1, this::vector));
    fields.put("state", List.of("final"));
    int flaw = random.nextInt(60);
    switch (flaw) {
      case 0 -> fields.put("state", List.of("draft"));
      case 1 -> fields.put("price", List.of("cheap"));
      case 2 -> fields.put("place", List.of("13,91"));
      case 3 -> fields.put(pick(VECTORS), List.of("1,2,3"));
      case 4 -> fields.put("boost", List.of("0.5"));
      default -> {}
    }
    return new SampleDocument(keyType, key, fields, flaw > 3);
  }

  public SampleSearch search() {
    Map<String, String> vectors = new HashMap<>();
    Clause filter =
        random.nextInt(8) == 0 ? new Clause("*", _ -> true) : clause(random.nextInt(4), vectors);
    String query = filter.text();
    SampleSearch.Nearest nearest = null;
    if (random.nextInt(4) == 0) {
      nearest = new SampleSearch.Nearest(pick(VECTORS), vector(), pick(List.of(1, 3, 10, 5000)));
      vectors.put("near", nearest.vector());
      query =
          String.format(
              Locale.ROOT,
              "(%s)=>[KNN %d @%s $near AS %s]",
              query,
              nearest.k(),
              nearest.field(),
              SampleSearch.DISTANCE);
    }
    String name = nearest != null && random.nextBoolean() ? SampleSearch.DISTANCE : pick(SORTED);
    Selection.SortBy sortBy =
        random.nextBoolean() ? new Selection.SortBy(name, random.nextBoolean()) : null;
    int limit = pick(List.of(0, 1, 4, 10, 10_000, 10_000));
    return new SampleSearch(query, vectors, filter.test(), nearest, sortBy, limit);
  }

  private Clause clause(int depth, Map<String, String> vectors) {
    if (depth == 0) {
      return leaf(vectors);
    }
    Clause a = clause(depth - 1, vectors);
    Clause b = clause(random.nextInt(depth), vectors);
    String left = "(" + a.text() + ")";
    String right = "(" + b.text() + ")";
    return switch (random.nextInt(9)) {
      case 0, 1 -> new Clause(left + " " + right, a.test().and(b.test()));
      case 2, 3 -> new Clause(left + " | " + right, a.test().or(b.test()));
      case 4 -> new Clause("-" + left, a.test().negate());
      case 5 -> new Clause("-" + left + " " + right, a.test().negate().and(b.test()));
      case 6 -> new Clause("~" + left + " " + right, b.test());
      case 7 -> new Clause("(" + left + " the)=>{$weight: 3}", a.test());
      default -> new Clause("of | " + left, a.test());
    };
  }

  private Clause leaf(Map<String, String> vectors) {
    return switch (random.nextInt(12)) {
      case 0, 1 -> colors();
      case 2 -> serials();
      case 3, 4 -> range(pick(List.of("price", "price", "rank")));
      case 5 -> circle();
      case 6 -> missing(pick(List.of("body", "color", "price")));
      case 7 -> vectorRange(pick(VECTORS), vectors);
      default -> text.clause();
    };
  }

  private Clause colors() {
    if (random.nextInt(3) == 0) {
      String pattern = pick(TAG_PATTERNS);
      Predicate<String> test = RandomText.glob(pattern);
      return any("color", "{" + pattern + "}", tag -> test.test(tag.toLowerCase(Locale.ROOT)));
    }
    List<String> tags = several(3, () -> pick(COLORS));
    return any(
        "color",
        tags.stream().collect(Collectors.joining("\" | \"", "{\"", "\"}")),
        tag -> tags.stream().anyMatch(tag::equalsIgnoreCase));
  }

  private Clause serials() {
    String serial = serial();
    String pattern =
        pick(List.of(serial, serial.substring(0, 12) + "*", "*" + serial.substring(11)));
    return any("serial", "{" + pattern + "}", RandomText.glob(pattern));
  }

  private Clause range(String field) {
    String from = number(true);
    String to = random.nextInt(4) == 0 ? from : number(true);
    boolean fromOpen = random.nextInt(3) == 0;
    boolean toOpen = random.nextInt(3) == 0;
    double min = BruteForce.number(from);
    double max = BruteForce.number(to);
    return any(
        field,
        "[" + (fromOpen ? "(" : "") + from + " " + (toOpen ? "(" : "") + to + "]",
        given -> {
          double value = BruteForce.number(given);
          return (fromOpen ? value > min : value >= min) && (toOpen ? value < max : value <= max);
        });
  }

  private Clause circle() {
    String center = place(" ");
    int kilometers = pick(List.of(1, 30, 100, 300, 7000, 15_000, 30_000));
    double[] from = unitVector(center);
    return any(
        "place",
        "[" + center + " " + kilometers + " km]",
        place -> {
          double[] to = unitVector(place);
          double cosine = Math.clamp(from[0] * to[0] + from[1] * to[1] + from[2] * to[2], -1, 1);
          return Math.acos(cosine) * EARTH_RADIUS_M <= kilometers * 1000.0;
        });
  }

  private static Clause missing(String field) {
    return new Clause("ismissing(@" + field + ")", document -> document.values(field).isEmpty());
  }

  private Clause vectorRange(String field, Map<String, String> vectors) {
    String name = "v" + vectors.size();
    String center = vector();
    vectors.put(name, center);
    double radius = random.nextInt(600_000) + 0.5;
    return any(
        field,
        "[VECTOR_RANGE " + radius + " $" + name + "]",
        vector -> BruteForce.distance(vector, center) <= radius);
  }

  private static Clause any(String field, String condition, Predicate<String> test) {
    return new Clause(
        "@" + field + ":" + condition, document -> document.values(field).stream().anyMatch(test));
  }

  private void fill(
      Map<String, List<String>> fields, String field, int maxCount, Supplier<String> values) {
    if (random.nextInt(6) > 0) {
      fields.put(field, several(maxCount, values));
    }
  }

  private List<String> several(int maxCount, Supplier<String> values) {
    return Stream.generate(values).limit(1L + random.nextInt(maxCount)).toList();
  }

  private String serial() {
    return "serialnumb" + pick(List.of("e", "E")) + (100 + random.nextInt(300));
  }

  private String number(boolean maybeInfinite) {
    return switch (random.nextInt(12)) {
      case 0 -> maybeInfinite ? pick(List.of("inf", "-inf")) : "0";
      case 1 -> pick(List.of("0", "-0.0"));
      case 2, 3, 4 -> Double.toString(random.nextInt(-400, 400) / 8.0);
      default -> Integer.toString(random.nextInt(-2, 8));
    };
  }

  /** Most places are near a pole or the date line, and some are exactly there. */
  private String place(String separator) {
    double[] center = CENTERS[random.nextInt(CENTERS.length)];
    double longitude =
        Math.IEEEremainder(center[0] + offset(Math.abs(center[1]) == 90 ? 180 : 2), 360);
    double latitude = Math.clamp(center[1] + offset(2), -90, 90);
    return String.format(Locale.ROOT, "%.5f%s%.5f", longitude, separator, latitude);
  }

  private double offset(double degrees) {
    return random.nextInt(8) == 0 ? 0 : random.nextDouble(-degrees, degrees);
  }

  private static double[] unitVector(String place) {
    double[] angles =
        Arrays.stream(place.split("[ ,]"))
            .mapToDouble(degrees -> Math.toRadians(Double.parseDouble(degrees)))
            .toArray();
    double width = Math.cos(angles[1]);
    return new double[] {
      width * Math.cos(angles[0]), width * Math.sin(angles[0]), Math.sin(angles[1])
    };
  }

  /** Small integers, so that distances are exact in single precision. */
  private String vector() {
    return random.ints(4, -500, 501).mapToObj(Integer::toString).collect(Collectors.joining(","));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
