package io.engramdb.node.search.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.query.QueryDefaults;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FT.HYBRID on three shards equals a fusion of their plain scores and of exact distances. */
@NullMarked
class HybridTest {
  private static final int DOCUMENTS = 90;
  private static final String ORIGIN = " PARAMS 2 q AA";
  private static final Comparator<String> SHORT_FIRST =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  private final TestShards shards =
      new TestShards(3, "SCHEMA t TEXT g TAG v VECTOR FLAT 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2");
  private final Map<String, Double> distances = new TreeMap<>();

  HybridTest() {
    Random random = new Random(1);
    for (int n = 0; n < DOCUMENTS; n++) {
      int x = random.nextInt(26);
      int y = random.nextInt(26);
      String text =
          random
              .ints(1 + random.nextInt(6), 0, 5)
              .mapToObj(word -> "w" + word)
              .collect(Collectors.joining(","));
      shards.hash(
          "k" + n + " g g" + n % 2 + " t " + text + " v " + (char) ('A' + x) + (char) ('A' + y));
      distances.put("k" + n, (double) (x * x + y * y));
    }
  }

  @Test
  void fusesByReciprocalRank() {
    Map<String, Double> expected = new TreeMap<>();
    addShares(expected, first(scores("w1 ADDSCORES"), 20, true), (rank, _) -> 1 / (60 + rank));
    addShares(expected, first(distances, 10, false), (rank, _) -> 1 / (60 + rank));
    assertRanking(expected, "SEARCH w1 VSIM @v $q" + ORIGIN, 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"BM25STD", "BM25STD.NORM", "BM25STD.TANH"})
  void fusesLinearlyWithinAFilterAndARadius(String scorer) {
    Map<String, Double> plain = scores("w1|w2 ADDSCORES");
    double highest = Collections.max(plain.values());
    Map<String, Double> near = new TreeMap<>(distances);
    near.entrySet()
        .removeIf(
            each -> each.getValue() > 400 || Integer.parseInt(each.getKey().substring(1)) % 2 == 1);
    Map<String, Double> expected = new TreeMap<>();
    addShares(
        expected,
        first(plain, 7, true),
        (_, score) ->
            0.25
                * switch (scorer) {
                  case "BM25STD.NORM" -> score / highest;
                  case "BM25STD.TANH" -> Math.tanh(score / 4);
                  default -> score;
                });
    addShares(expected, first(near, 7, false), (_, distance) -> 9 / (1 + distance));
    assertRanking(
        expected,
        "SEARCH w1|w2 SCORER "
            + scorer
            + " VSIM @v $q RANGE 2 RADIUS 400 FILTER @g:{g0} COMBINE LINEAR 6 ALPHA 0.25 BETA 9"
            + " WINDOW 7 LIMIT 0 50"
            + ORIGIN,
        50);
  }

  @Test
  void stepsSeeTheYieldedScores() {
    var few =
        new TestShards(2, "SCHEMA t TEXT v VECTOR FLAT 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2");
    few.hash("a t cat v AD");
    few.hash("b t dog v AB");
    String start =
        "SEARCH cat SCORER BM25STD.NORM YIELD_SCORE_AS s VSIM @v AA KNN 2 K 1 YIELD_SCORE_AS d"
            + " COMBINE LINEAR 6 ALPHA 1 BETA 4 YIELD_SCORE_AS c ";
    assertEquals("[2 [d 0.5 c 2 t dog] [s 1 c 1 t cat]]", few.ask(start + "LOAD 1 @t"));
    assertEquals("[1 [__key a s 1 c 1]]", few.ask(start + "FILTER @c<2"));
    assertEquals("[1 [sum 3]]", few.ask(start + "GROUPBY 0 REDUCE SUM 1 @__score AS sum"));
  }

  @ParameterizedTest
  @CsvSource({
    "SEARCH cat VSIM @v AA COMBINE LINEAR 6 ALPHA 1 BETA 0 WINDOW 4",
    "SEARCH * VSIM @v AA COMBINE LINEAR 6 ALPHA 1 BETA 0 WINDOW 4",
    "SEARCH none VSIM @v AA KNN 2 K 4",
    "SEARCH none VSIM @v AA RANGE 2 RADIUS 1 COMBINE RRF 2 WINDOW 4"
  })
  void tiesWithNumberedKeysComeInTheirOrder(String request) {
    var same =
        new TestShards(1, "SCHEMA t TEXT v VECTOR FLAT 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2");
    for (int n = 2; n < 200; n += 5) {
      same.hash("item:" + n + " t cat v AA");
    }
    assertEquals(
        "[4 [__key item:2] [__key item:7] [__key item:12] [__key item:17]]",
        same.ask(request + " LOAD 1 @__key"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2 SEARCH a VSIM @v AA",
        "SEARCH a VSIM @v AA WITHCURSOR",
        "SEARCH a VSIM @v AA COMBINE RRF",
        "SEARCH a BM25STD_TANH_FACTOR 5 VSIM @v AA"
      })
  void theFormsThatRelease04LacksWaitForTheUpgrade(String request) {
    var earlier =
        new QueryDefaults(
            1, Scorer.BM25STD, Flavor.REDISEARCH, FeatureVersion.CLOCK_STEPS, QueryLimits.STANDARD);
    Args args = Args.of(request.split(" ", -1));
    CommandError refusal =
        assertThrows(
            CommandError.class,
            () -> Aggregation.parseHybrid(args, 0, shards.definition, earlier, _ -> {}));
    assertTrue(refusal.toString().contains("once all nodes are upgraded"), refusal::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
SEARCH a VSIM @t $q | Expected a VECTOR field `t`
SEARCH a VSIM @v $other | No such parameter `other`
SEARCH a VSIM @v AA RANGE 0 | Missing required argument RADIUS
SEARCH a VSIM @v AA COMBINE MAX 0 | Bad arguments for COMBINE: Expected RRF or LINEAR
SEARCH a VSIM @v AA KNN 2 K 0 | Bad arguments for K: Value is outside acceptable bounds
SEARCH a YIELD_SCORE_AS t VSIM @v AA | Property `t` specified more than once
SEARCH a SCORER BM25 | VSIM argument is required
""")
  void refuses(String request, String error) {
    assertEquals(error, shards.ask(request));
  }

  /** The scores by key, in the order of the reply. */
  private Map<String, Double> scores(String request) {
    AggregateResult result = shards.run(request, QueryBudget.unlimited());
    int slot = Objects.requireNonNull(result.columns.find(Bytes.utf8("__score"))).slot();
    Map<String, Double> scores = new LinkedHashMap<>();
    for (Row row : result.rows) {
      scores.put(
          ((Value.Text) row.identity).value().toString(),
          ((Value.Numeric) row.getOrNull(slot)).value());
    }
    return scores;
  }

  private static List<Map.Entry<String, Double>> first(
      Map<String, Double> values, int count, boolean descending) {
    Comparator<Map.Entry<String, Double>> order = Map.Entry.comparingByValue();
    return values.entrySet().stream()
        .sorted(
            (descending ? order.reversed() : order).thenComparing(Map.Entry::getKey, SHORT_FIRST))
        .limit(count)
        .toList();
  }

  private static void addShares(
      Map<String, Double> sums,
      List<Map.Entry<String, Double>> ranking,
      DoubleBinaryOperator share) {
    for (int i = 0; i < ranking.size(); i++) {
      sums.merge(
          ranking.get(i).getKey(),
          share.applyAsDouble(i + 1, ranking.get(i).getValue()),
          Double::sum);
    }
  }

  private void assertRanking(Map<String, Double> expected, String request, int limit) {
    Map<String, Double> found = scores(request);
    assertEquals(
        first(expected, limit, true).stream().map(Map.Entry::getKey).toList(),
        List.copyOf(found.keySet()));
    found.forEach((key, score) -> assertEquals(expected.getOrDefault(key, -1.0), score, 1e-9));
  }
}
