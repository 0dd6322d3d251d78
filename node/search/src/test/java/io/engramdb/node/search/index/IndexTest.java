package io.engramdb.node.search.index;

import static io.engramdb.node.search.index.SampleDocument.blob;
import static io.engramdb.node.search.index.TestIndex.keysOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.model.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What the property test does not model: failures, rules, scores, sort keys and budgets. */
@NullMarked
class IndexTest {
  private static final String VECTOR = " VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  @Test
  void anInvalidValueRemovesTheKeyAndIsReported() throws IOException {
    TestIndex tested = new TestIndex("i SCHEMA n NUMERIC p GEO v" + VECTOR);
    List<List<String>> invalid =
        List.of(
            List.of("n", ""),
            List.of("n", "nan"),
            List.of("n", "1 "),
            List.of("p", "181,0"),
            List.of("p", "1,2,3"),
            List.of("p", "1"),
            List.of("v", "short"),
            List.of("n", "x\r\n"));
    for (List<String> field : invalid) {
      assertTrue(tested.putHash("k", "n", "-Infinity", "p", " 1.5 , 2 ").isIndexed());
      assertFalse(tested.putHash("k", field.toArray()).isIndexed(), field::toString);
      assertEquals(List.of(), tested.keys("*"));
    }
    IndexStatistics statistics = tested.index.statistics(null);
    assertEquals(invalid.size(), statistics.failures());
    assertEquals(
        new IndexStatistics.Failure("Invalid numeric value: 'x  '", Bytes.utf8("k")),
        statistics.lastFailure());

    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    statistics.writeTo(new DataOutputStream(sent));
    assertEquals(
        statistics.withFieldSizes(List.of(), 0),
        IndexStatistics.EMPTY.plus(IndexStatistics.readFrom(input(sent))));
  }

  @Test
  void jsonValuesMustHaveTheFieldsType() {
    TestIndex tested =
        new TestIndex(
            "i ON JSON SCHEMA $.t AS t TEXT $.g AS g TAG INDEXMISSING $.n AS n NUMERIC"
                + (" $.v[*] AS v" + VECTOR));
    for (String json :
        List.of("{'t':1}", "{'g':1}", "{'g':{}}", "{'n':true}", "{'n':[[1]]}", "{'v':[[1,'2']]}")) {
      assertFalse(tested.putJson("bad", json).isIndexed(), json);
    }
    tested.putJson("a", "{'g':[true,null,'x,y'],'t':['one','two'],'v':[[9,9],null,[1,0]]}");
    tested.putJson("b", "{'g':null,'v':[[2,0]]}");
    assertEquals(List.of("a"), tested.keys("@g:{true} @g:{x,y} two -@g:{x}"));
    assertEquals(List.of("b"), tested.keys("ismissing(@g)"));
    assertEquals(List.of("a", "b"), tested.keys("*=>[KNN 5 @v $q]", "PARAMS", 2, "q", blob("0,0")));
    assertNull(tested.putHash("a", "t", "one").failure());
    assertEquals(List.of("b"), tested.keys("*"));
  }

  @Test
  void aPathThatMultipliesItsMatchesIsAFailure() {
    TestIndex tested = new TestIndex("i ON JSON SCHEMA $" + "[0,0,0,0]".repeat(8) + " AS t TEXT");
    String json = "[".repeat(8) + "'" + "x".repeat(100_000) + "'" + "]".repeat(8);
    assertEquals(
        "Too many values in one field",
        Objects.requireNonNull(tested.putJson("k", json).failure()).message());
  }

  @Test
  void readerGivesWhatReturnShows() {
    Content content = SampleDocument.parseJson("{\"a\":[\"x\\n\",2.0,true,null,{\"b\":1.50}]}");
    Map.of("$.a[0]", "x\n", "$.a[*]", "x\n", "$.a[1]", "2", "a[2]", "1", "$.a[4]", "{\"b\":1.50}")
        .forEach(
            (path, text) ->
                assertEquals(Bytes.utf8(text), reader(path).firstText(content, _ -> {}), path));
    assertNull(reader("$.a[3]").firstText(content, _ -> {}));
    assertNull(reader("$.c").allText(content, _ -> {}));
    assertEquals(Bytes.utf8("[2.0,true]"), reader("$.a[1,2]").allText(content, _ -> {}));
    assertEquals(new Value.Numeric(1.5), reader("$..b").firstValue(content, _ -> {}));
  }

  @Test
  void rulesReadFieldsOutsideTheSchema() {
    TestIndex tested =
        new TestIndex(
            "i FILTER @age>9&&@__key!='no' SCORE 0.5 SCORE_FIELD s LANGUAGE_FIELD l"
                + " SCHEMA t TEXT n AS age NUMERIC");
    assertEquals(
        List.of("l", "n", "s", "t"),
        Index.needs(tested.index.definition()).hashFields().stream()
            .map(Bytes::toString)
            .sorted()
            .toList());
    tested.putHash("young", "n", 9);
    tested.putHash("no", "n", 10);
    tested.putHash("a", "n", 10, "s", "high", "t", "kindern");
    tested.putHash("b", "n", 10, "s", 0.75, "t", "kindern", "l", "German");
    assertEquals(List.of("b", "a"), tested.keys("*"));
    assertEquals(Map.of("b", 0.75, "a", 0.5), scores(tested, "*"));
    assertEquals(List.of("b"), tested.keys("kinder", "LANGUAGE", "german"));
    assertEquals(0, tested.index.statistics(null).failures());
  }

  @Test
  void scoresCombine() {
    TestIndex tested = new TestIndex("i SCHEMA t TEXT g TAG v" + VECTOR);
    tested.putHash("a", "t", "cat dog", "g", "x", "v", blob("1,0"));
    tested.putHash("b", "t", "cat", "g", "y", "v", blob("2,0"));
    tested.putHash("c", "t", "cow cow cow", "g", "y", "v", blob("3,0"));
    // BM25STD of a document of mean length is the word's idf.
    double cat = Math.log(1 + 1.5 / 2.5);
    double dog = Math.log(1 + 2.5 / 1.5);
    Map.of(
            "cat dog", cat + dog,
            "cat | dog | cow", cat + dog,
            "cat @g:{x} -cow the", cat,
            "cat ~dog ~cow", cat + dog,
            "cat ~@g:{x}", cat + 1,
            "cat (dog)=>{$weight: 3}", cat + 3 * dog,
            "(@g:{x})=>{$weight: 5} | @g:{y}", 5.0,
            "@g:{x} | @g:{y}", 1.0,
            "cow | @g:{x}", 0.0)
        .forEach((query, score) -> assertEquals(score, scoreOfA(tested, query), 1e-6, query));
    assertEquals(1, scoreOfA(tested, "cat | dog", "SCORER", "DISMAX"));
    assertEquals(2, scoreOfA(tested, "cat dog", "SCORER", "DISMAX"));

    Map<String, Double> hybrid =
        scores(tested, "(~dog)=>[KNN 2 @v $q]", "PARAMS", 2, "q", blob("0,0"));
    assertEquals(dog, hybrid.getOrDefault("a", -1.0), 1e-6);
    assertEquals(0, hybrid.getOrDefault("b", -1.0));
  }

  @Test
  void aRangeYieldsDistancesOnlyWhereItsBranchMatches() {
    TestIndex tested = new TestIndex("i SCHEMA g TAG v" + VECTOR);
    tested.putHash("a", "g", "y", "v", blob("1,0"));
    tested.putHash("b", "g", "x", "v", blob("2,0"));
    tested.putHash("c", "g", "x", "v", blob("0,0"));
    String query = "(@v:[VECTOR_RANGE 4 $q]=>{$yield_distance_as: d} @g:{x}) | @g:{y}";
    Hits hits = tested.sorted("d", false, query, "PARAMS", 2, "q", blob("0,0"));
    assertEquals(List.of("b", "c", "a"), keysOf(hits));
    assertEquals(
        List.of(Map.of("d", 4.0), Map.of("d", 0.0), Map.of()),
        hits.hits().stream().map(Hit::distances).toList());
  }

  @Test
  void longTextSortsWholeUnlessThatNeedsACopyOfAnUnsortableField() {
    TestIndex tested = new TestIndex("i SCHEMA t TEXT t AS s TEXT SORTABLE NOINDEX");
    String start = "W".repeat(TextSortKeys.MAX_UNSORTABLE_BYTES);
    for (boolean shared : new boolean[] {true, false}) {
      tested.put("a", TestIndex.hash("t", start + "B"), shared);
      tested.put("b", TestIndex.hash("t", start + "A"), shared);
      assertEquals(
          shared ? List.of("b", "a") : List.of("a", "b"), keysOf(tested.sorted("t", true, "*")));
      assertEquals(
          new Value.Text(Bytes.utf8("w".repeat(start.length()) + "a")),
          tested.sorted("s", true, "*").hits().getFirst().sortKey());
    }
  }

  @Test
  void unindexedFieldsSortButDoNotMatch() {
    TestIndex tested = new TestIndex("i SCHEMA n NUMERIC SORTABLE NOINDEX g TAG SORTABLE NOINDEX");
    tested.putHash("a", "n", 2, "g", "X");
    tested.putHash("b", "n", 1, "g", "y");
    assertEquals(List.of("b", "a"), keysOf(tested.sorted("n", true, "*")));
    assertEquals(List.of("b", "a"), keysOf(tested.sorted("g", false, "*")));
    assertEquals(0, tested.index.statistics(null).records());
    assertEquals(List.of("b"), tested.keys("*", "INKEYS", 2, "b", "c"));
  }

  @Test
  void circlesAreExactWhereLongitudesMeet() {
    TestIndex tested = new TestIndex("i SCHEMA p GEO");
    tested.putHash("east", "p", "180,10");
    tested.putHash("pole", "p", "77,90");
    tested.putHash("west", "p", "-179.9999999,10");
    assertEquals(List.of("east"), tested.keys("@p:[-180 10 0.001 m]"));
    assertEquals(List.of("east", "west"), tested.keys("@p:[179.9999999 10 0.03 m]"));
    assertEquals(List.of("pole"), tested.keys("@p:[-3 90 0.001 m]"));
    assertEquals(3, tested.keys("@p:[0 -10 20100 km]").size());
  }

  @Test
  void memoryFollowsTheHitsAndNotTheLimit() {
    TestIndex tested = new TestIndex("i SCHEMA n NUMERIC");
    for (int i = 0; i < 3000; i++) {
      tested.putHash("k" + i, "n", i);
    }
    Selection.SortBy byNumber = new Selection.SortBy("n", false);
    Selection few = tested.selection(List.of("@n:[1 3]"), byNumber, 1_000_000);
    QueryMemory memory = new QueryMemory(100_000);
    QueryBudget budget = new QueryBudget(memory, 0);
    assertEquals(List.of("k3", "k2", "k1"), keysOf(tested.index.select(few, null, budget)));
    assertEquals(0, memory.usedBytes());

    Selection all = tested.selection(List.of("*"), byNumber, 1_000_000);
    assertSame(
        CommandError.DOES_NOT_FIT,
        assertThrows(CommandError.class, () -> tested.index.select(all, null, budget)));
    budget.close();
    assertSame(
        SearchErrors.TIMEOUT,
        assertThrows(CommandError.class, () -> tested.index.select(few, null, budget)));
  }

  @Test
  void aWideUnionLeavesTheIndexUnchanged() {
    TestIndex tested = new TestIndex("i SCHEMA g TAG n NUMERIC");
    for (int i = 0; i < 2000; i++) {
      tested.putHash("k" + i, "g", "g" + i % 20, "n", i);
    }
    // Eight tags cover 800 documents, and 500 ranges add 300 others.
    String query =
        IntStream.range(0, 500)
            .mapToObj(i -> "@g:{g" + i % 8 + "} | @n:[" + i + " " + i + "]")
            .collect(Collectors.joining(" | "));
    assertEquals(1100, tested.sorted("n", true, query).total());
    assertEquals(100, tested.sorted("n", true, "@g:{g0}").total());
  }

  @Test
  void savedGraphsServeTheFieldsThatRemain() throws IOException {
    TestIndex before = new TestIndex("i SCHEMA gone" + VECTOR + " v" + VECTOR);
    putVectors(before);
    before.linkAll();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    before.index.saveGraphs(new DataOutputStream(file), () -> {});

    TestIndex after = new TestIndex("i SCHEMA v" + VECTOR + " added" + VECTOR);
    DataInputStream in = input(file);
    after.index.loadGraphs(in);
    putVectors(after);
    after.index.finishLoading();
    assertEquals(-1, in.read());
    assertEquals(after.index.size(), after.index.unlinkedCount());
    Object[] query = {"*=>[KNN 5 @v $q]", "PARAMS", 2, "q", blob("0,0")};
    assertEquals(before.keys(query), after.keys(query));
  }

  private static void putVectors(TestIndex tested) {
    Random random = new Random(1);
    for (int i = 0; i < 100; i++) {
      Bytes vector = blob(random.nextFloat() + "," + random.nextFloat());
      tested.putHash("k" + i, "gone", vector, "v", vector, "added", vector);
    }
  }

  private static FieldReader reader(String path) {
    return FieldReader.of(KeyType.JSON, path);
  }

  private static double scoreOfA(TestIndex tested, Object... words) {
    return scores(tested, words).getOrDefault("a", Double.NaN);
  }

  private static Map<String, Double> scores(TestIndex tested, Object... words) {
    return tested.hits(words).stream()
        .collect(Collectors.toMap(hit -> hit.key().toString(), Hit::score));
  }

  private static DataInputStream input(ByteArrayOutputStream written) {
    return new DataInputStream(new ByteArrayInputStream(written.toByteArray()));
  }
}
