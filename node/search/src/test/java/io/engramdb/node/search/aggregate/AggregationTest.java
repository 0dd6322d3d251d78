package io.engramdb.node.search.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.results.ReplyShape;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AggregationTest {
  private static final List<TestShards> SHOPS = List.of(shop(1), shop(3));

  private static TestShards shop(int count) {
    var shards =
        new TestShards(
            count,
            "SCHEMA kind TAG brand TEXT SORTABLE cost AS price NUMERIC"
                + " v VECTOR FLAT 6 TYPE UINT8 DIM 1 DISTANCE_METRIC L2");
    shards.hash("a kind tool brand Acme cost 10.50 v A colors red,blue");
    shards.hash("b kind tool brand ACME cost 4 v B colors red");
    shards.hash("c kind toy brand Bolt cost 4 v D");
    shards.hash("d kind toy cost 30 v H");
    shards.hash("e brand Bolt v C");
    return shards;
  }

  private static TestShards numbers(int count, int documents) {
    var shards = new TestShards(count, "SCHEMA n NUMERIC g NUMERIC t TAG");
    var random = new Random(36);
    for (int i = 0; i < documents; i++) {
      shards.hash(
          String.format(
              Locale.ROOT,
              "k%d n %s g %d t t%d",
              i,
              random.nextInt(400) / 10.0,
              i % 3,
              random.nextInt(9)));
    }
    return shards;
  }

  @Test
  void loadsAndComputesProperties() {
    check(
        """
        @price:[10~11]
          [1 []]
        @price:[10~11] LOAD 6 @__key price cost AS raw absent
          [1 [__key a price 10.5 raw 10.50]]
        @price:[30~30] LOAD * APPLY @cost*2 AS cost APPLY upper(@kind)
          [1 [cost 60 kind toy upper(@kind) TOY v H]]
        * FILTER @price>10 APPLY @price/3 AS third SORTBY 1 @third
          [2 [price 10.5 third 3.5] [price 30 third 10]]
        * FILTER !exists(@price) APPLY @price+1 AS more APPLY @__key AS id
          [1 [__key e id e]]
        @price:[10~11] ADDSCORES SCORER DOCSCORE APPLY @__score*2 AS s
          [1 [__score 1 s 2]]
        """);
  }

  @Test
  void sortsAndLimits() {
    check(
        """
        * LOAD 1 __key SORTBY 2 @price DESC
          [5 [__key d price 30] [__key a price 10.5] [__key b price 4] [__key c price 4] [__key e]]
        * SORTBY 4 @kind DESC @price ASC MAX 3
          [5 [kind toy price 4] [kind toy price 30] [kind tool price 4]]
        * LIMIT 1 2 SORTBY 1 @price
          [5 [price 4] [price 10.5]]
        * SORTBY 1 @price FILTER @price>4 LIMIT 0 1
          [2 [price 10.5]]
        * SORTBY 1 @price MAX 3 SORTBY 2 @__key DESC
          [5 [price 4 __key c] [price 4 __key b] [price 10.5 __key a]]
        * LOAD 1 __key LIMIT 2 2
          [5 [__key c] [__key d]]
        * LOAD 1 __key FILTER @__key!='a' LIMIT 1 9223372036854775807
          [4 [__key c] [__key d] [__key e]]
        * LIMIT 0 0
          [5]
        """);
  }

  @Test
  void groups() {
    check(
        """
        * GROUPBY 1 @kind REDUCE COUNT 0 REDUCE SUM 1 @price AS s SORTBY 1 @kind LIMIT 1 5
          [3 [kind toy __generated_aliascount 2 s 34] [kind nil __generated_aliascount 1 s 0]]
        * GROUPBY 0 REDUCE MIN 1 @price AS a REDUCE MAX 1 price AS b REDUCE AVG 1 @price AS c
          [1 [a 4 b 30 c 12.125]]
        * GROUPBY 0 REDUCE STDDEV 1 @price AS s REDUCE QUANTILE 2 @price 0.75
          [1 [s 12.3043014159 __generated_aliasquantileprice,0.75 10.5]]
        * GROUPBY 0 REDUCE COUNT_DISTINCT 1 @price AS a REDUCE COUNT_DISTINCTISH 1 @kind AS b
          [1 [a 3 b 2]]
        @kind:{tool} GROUPBY 0 REDUCE TOLIST 1 @brand AS l REDUCE RANDOM_SAMPLE 2 @kind 5 AS r
          [1 [l [acme] r [tool tool]]]
        @kind:{tool} LOAD 1 brand GROUPBY 0 REDUCE TOLIST 1 @brand AS l
          [1 [l [Acme ACME]]]
        * GROUPBY 0 REDUCE FIRST_VALUE 4 @__key BY @price DESC AS a REDUCE FIRST_VALUE 1 __key AS b
          [1 [a d b a]]
        * LOAD 1 colors APPLY split(@colors) AS c GROUPBY 1 @c REDUCE COUNT 0 AS n SORTBY 1 @n
          [3 [c blue n 1] [c red n 2] [c nil n 3]]
        * GROUPBY 1 @price REDUCE COUNT 0 AS n GROUPBY 1 @n REDUCE COUNT 0 AS m FILTER @m>1
          [1 [n 1 m 3]]
        @kind:{none} GROUPBY 0 REDUCE COUNT 0
          [0]
        """);
  }

  @Test
  void choosesTheNearestOfAllShardsBeforeAnyStep() {
    check(
        """
        *=>[KNN~2~@v~$q~AS~d] LOAD 1 __key PARAMS 2 q A DIALECT 2
          [2 [d 0 __key a] [d 1 __key b]]
        *=>[KNN~3~@v~$q] GROUPBY 0 REDUCE SUM 1 @__v_score AS s PARAMS 2 q A DIALECT 2
          [1 [s 5]]
        *=>[KNN~3~@v~$q~AS~d] FILTER @d>0 LIMIT 0 1 LOAD 1 __key PARAMS 2 q H DIALECT 2
          [2 [d 16 __key c]]
        @v:[VECTOR_RANGE~1~$q]=>{$yield_distance_as:d} SORTBY 2 @d DESC PARAMS 2 q A DIALECT 2
          [2 [d 1] [d 0]]
        """);
  }

  @Test
  void refusesInvalidRequests() {
    check(
        """
        * APPLY @colors AS c
          Property `colors` not loaded nor in schema
        * GROUPBY 1 @kind SORTBY 1 @price
          Property `price` not loaded nor in schema
        * GROUPBY 1 @kind LOAD 1 price
          LOAD cannot be applied after projectors or reducers
        * GROUPBY 1 @kind REDUCE COUNT 0 AS kind
          Property `kind` specified more than once
        * GROUPBY 0 REDUCE MEDIAN 1 @price
          No such reducer: MEDIAN
        * GROUPBY 0 REDUCE COUNT 1 @price
          Bad arguments for COUNT: Too many arguments
        * GROUPBY 0 REDUCE QUANTILE 2 @price 2
          Percentage must be between 0.0 and 1.0
        * GROUPBY 2147483647 @kind
          Bad arguments for GROUPBY: Expected an argument, but none provided
        * LIMIT -1 1
          Bad arguments for LIMIT: Value is outside acceptable bounds
        * LOAD 2 price AS
          LOAD path AS name - must be accompanied with NAME
        * APPLY @kind*2 AS x LIMIT 0 1 LOAD 0 FOO
          Unknown argument `FOO` at position 10 for <main>
        @kind:{toy} APPLY @kind*2 AS x
          Error converting string 'toy' to number
        """);
    assertEquals(
        "Aggregation has more than 512 steps", SHOPS.getFirst().ask("*" + " FILTER 1".repeat(513)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"$.t[*]", "$.t"})
  void groupsAndReducesAllValuesOfAPath(String path) throws IOException {
    var shards = new TestShards(2, "ON JSON SCHEMA $.n[*] AS n NUMERIC " + path + " AS t TAG");
    shards.json("a", "{'n':[1,1,5],'t':['x','y','x']}");
    shards.json("b", "{'n':[10],'t':['y',null]}");
    String groups = " GROUPBY 1 @t REDUCE COUNT 0 AS c REDUCE SUM 1 @n AS s SORTBY 1 @t";
    for (String start : List.of("*", "* LOAD 1 @t", "* DIALECT 3", "* LOAD 3 $.t[*] AS t")) {
      assertEquals("[2 [t x c 1 s 7] [t y c 2 s 17]]", shards.ask(start + groups), start);
    }
    assertEquals(
        "[1 [c 2 m 10]]",
        shards.ask("* GROUPBY 0 REDUCE COUNT_DISTINCT 1 @t AS c REDUCE MAX 1 @n AS m"));
  }

  @Test
  void readsJson() throws IOException {
    var shards = new TestShards(2, "ON JSON SCHEMA $.n AS n NUMERIC $.t[*] AS t TAG");
    shards.json("a", "{'n':2,'t':['x','y'],'o':{'p':null}}");
    shards.json("b", "{'n':10}");
    assertEquals(
        "[2 [t x $.o {\"p\":null} m 2] [m 10]]",
        shards.ask("* LOAD 7 t $.o $.o.p $.n AS m o SORTBY 1 @m"));
    assertEquals("[1 [$ {\"n\":10} n 10]]", shards.ask("* LOAD * FILTER @n>2"));
    assertEquals(
        "[1 [t [\"x\",\"y\"] n [2] m 3]]", shards.ask("@t:{y} LOAD 1 t APPLY @n+1 AS m DIALECT 3"));
  }

  @Test
  void writesMaps() {
    AggregateResult result =
        SHOPS.getFirst().run("* SORTBY 1 @price MAX 1", QueryBudget.unlimited());
    assertEquals(
        "{attributes [] format STRING results [{extra_attributes {price 4} values []}]"
            + " total_results 5 warning []}",
        TestShards.show(reply -> result.write(reply, ReplyShape.MAPS)));
  }

  @Test
  void randomPipelinesGiveTheSameOnOneShardAndOnFour() {
    TestShards one = numbers(1, 300);
    TestShards four = numbers(4, 300);
    List<String> steps =
        List.of(
            "FILTER @n>15",
            "APPLY floor(@n/3) AS n",
            "APPLY @n%4 AS g",
            "SORTBY 2 @n DESC MAX 70",
            "SORTBY 2 @g @n LIMIT 3 40",
            "LIMIT 5 90",
            "GROUPBY 1 @g REDUCE SUM 1 @n AS n",
            "GROUPBY 1 @n REDUCE COUNT_DISTINCT 1 @g AS g",
            "GROUPBY 1 @n REDUCE FIRST_VALUE 3 @g BY @n AS g",
            "GROUPBY 1 @g REDUCE QUANTILE 2 @n 0.3 AS n REDUCE MAX 1 @n");
    var random = new Random(36);
    for (int i = 0; i < 80; i++) {
      var request = new StringBuilder("*");
      random.ints(3, 0, steps.size()).forEach(step -> request.append(' ').append(steps.get(step)));
      request.append(" SORTBY 1 @g LIMIT 0 25");
      String expected = one.ask(request.toString());
      assertTrue(expected.startsWith("["), expected);
      assertEquals(expected, four.ask(request.toString()), request.toString());
    }
  }

  @Test
  void keepsOnlyGroupsAndFirstRowsInMemory() {
    TestShards shards = numbers(2, 6000);
    for (String request :
        List.of("* LOAD * GROUPBY 1 @g REDUCE AVG 1 @n", "* LOAD * SORTBY 2 @t @n")) {
      assertTrue(shards.run(request, budget(64 << 10)).rows.size() >= 3);
    }
    for (String request :
        List.of(
            "* LOAD *",
            "* GROUPBY 1 @__key",
            "* GROUPBY 0 REDUCE TOLIST 1 @__key",
            "* GROUPBY 0 REDUCE QUANTILE 2 @n 0.5",
            "*" + " APPLY format('%s%s',@t,@t) AS t".repeat(40),
            "* APPLY split('a,b,c,d') AS x APPLY @x AS y APPLY @x AS z APPLY @x AS u APPLY @x AS v"
                + " GROUPBY 5 @x @y @z @u @v")) {
      assertSame(
          CommandError.DOES_NOT_FIT,
          assertThrows(CommandError.class, () -> shards.run(request, budget(64 << 10)), request));
    }
    String estimate = shards.ask("* GROUPBY 0 REDUCE COUNT_DISTINCTISH 1 @__key AS n");
    assertEquals(6000, Double.parseDouble(estimate.replaceAll(".* |]", "")), 600);
    String sample = shards.ask("* GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @__key 7 AS s");
    assertEquals(7, Set.of(sample.replaceAll(".*\\[|]", "").split(" ")).size());
    assertEquals(10, shards.run("* SORTBY 1 @n", QueryBudget.unlimited()).rows.size());
  }

  @Test
  void allFieldsTakeLittleMoreThanTheirText() {
    var shards = new TestShards(1, "SCHEMA f0 TAG");
    var fields = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      fields.append(" f").append(i).append(" value").append(i);
    }
    shards.hash("key" + fields);
    assertEquals("[1 [" + fields.substring(1) + "]]", shards.ask("* LOAD *"));
    AggregateResult result = shards.run("* LOAD *", QueryBudget.unlimited());
    assertTrue(result.heapBytes < 2L * fields.length(), () -> result.heapBytes + " bytes");
  }

  @Test
  void stopsWhenTheTimeIsUp() {
    String request =
        "* APPLY split('a,a,a,a') AS x"
            + String.join("", IntStream.range(0, 30).mapToObj(i -> " APPLY @x AS x" + i).toList())
            + " GROUPBY 30"
            + String.join("", IntStream.range(0, 30).mapToObj(i -> " @x" + i).toList());
    assertFalse(SHOPS.getFirst().parse(request).buildsInLinearTime());
    var budget = new QueryBudget(new QueryMemory(1 << 20), 20);
    assertSame(
        SearchErrors.TIMEOUT,
        assertThrows(CommandError.class, () -> SHOPS.getFirst().run(request, budget)));
  }

  @Test
  void asksTheIndexForNoMoreThanItNeeds() {
    TestShards shop = SHOPS.getFirst();
    Selection sorted = shop.parse("* LOAD * SORTBY 2 @price DESC LIMIT 5 5").selection();
    assertEquals(new Selection.SortBy("price", false), sorted.sortBy());
    assertEquals(10, sorted.limit());
    assertEquals(ContentNeeds.NOTHING, shop.parse("* LOAD * GROUPBY 0 REDUCE COUNT 0").needs());
  }

  private static QueryBudget budget(long bytes) {
    return new QueryBudget(new QueryMemory(bytes), 0);
  }

  /** Each request is followed by its reply. */
  private static void check(String table) {
    List<String> lines = table.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i += 2) {
      for (TestShards shards : SHOPS) {
        assertEquals(lines.get(i + 1), shards.ask(lines.get(i)), lines.get(i));
      }
    }
  }
}
