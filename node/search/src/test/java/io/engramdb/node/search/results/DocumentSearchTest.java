package io.engramdb.node.search.results;

import static io.engramdb.node.search.results.TestShards.vector;
import static io.engramdb.node.search.results.TestShards.written;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.query.QueryDefaults;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentSearchTest {
  private final TestShards one = hashes(1);
  private final TestShards three = hashes(3);

  private static TestShards hashes(int count) {
    TestShards shards =
        new TestShards(
            count,
            "i SCHEMA title AS t TEXT title AS tag TAG n NUMERIC p GEO"
                + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
    for (int i = 0; i < 9; i++) {
      shards.putHash("d" + i, "n", Integer.toString(i * 4 % 9), "v", vector(i, 0));
    }
    shards.putHash("a", "title", "Dogs running", "n", "10.50", "other", "x");
    shards.putHash("b", "title", "a dog", "p", "13,52");
    return shards;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          run; ; [:1 a [title Dogs running n 10.50 other x]]
          run; SORTBY t; [:1 a [t Dogs running title Dogs running n 10.50 other x]]
          run; SORTBY n WITHSORTKEYS; [:1 a $10.50 [n 10.50 title Dogs running other x]]
          run; RETURN 7 t n AS m other no t; [:1 a [t Dogs running m 10.50 other x]]
          dog; RETURN 1 @n SORTBY n DESC WITHSORTKEYS; [:2 a #10.5 [] b nil []]
          dog; RETURN 0 SORTBY t WITHSORTKEYS; [:2 a $Dogs running b $a dog]
          run; NOCONTENT WITHSCORES SCORER docscore; [:1 a 1]
          *; LIMIT 0 0; [:11]
          *; COUNT; [:11]
          *; SORTBY n LIMIT 2 3 RETURN 1 n; [:11 d5 [n 2] d3 [n 3] d1 [n 4]]
          *; LIMIT 20 5; [:11]
          *; NOCONTENT FILTER n (3 5 FILTER n -inf 4; [:1 d1]
          *; NOCONTENT GEOFILTER p 13 52.001 1 km; [:1 b]
          dog; NOCONTENT INKEYS 2 b d1; [:1 b]
          *=>[KNN 4 @v $q AS d]; RETURN 1 d LIMIT 1 2; [:4 d1 [d 0.5625] d2 [d 3.0625]]
          *=>[KNN 4 @v $q]; NOCONTENT SORTBY n DESC LIMIT 0 2; [:4 d2 d1]
          *=>[KNN 4 @v $q AS d]; NOCONTENT SORTBY d DESC LIMIT 1 2; [:4 d2 d1]
          *=>[KNN 99 @v $q]; LIMIT 0 0; [:9]
          *=>[KNN 0 @v $q]; ; [:0]
          @v:[VECTOR_RANGE 1 $q]=>{$yield_distance_as:d}; NOCONTENT SORTBY d DESC; [:2 d1 d0]
          run; HIGHLIGHT; [:1 a [title Dogs <b>running</b> n 10.50 other x]]
          run; RETURN 3 t AS x HIGHLIGHT FIELDS 1 t TAGS < >; [:1 a [x Dogs <running>]]
          run; RETURN 2 t tag HIGHLIGHT; [:1 a [t Dogs <b>running</b> tag Dogs running]]
          dogs run; RETURN 1 t SUMMARIZE LEN 1 SEPARATOR !; [:1 a [t Dogs running!]]
          """)
  void oneShardAndThreeGiveTheSameReply(String query, String options, String expected) {
    assertEquals(expected, search(one, query, options, 2, ReplyShape.ARRAYS));
    assertEquals(expected, search(three, query, options, 3, ReplyShape.ARRAYS));
  }

  @Test
  void resp3HasMaps() {
    assertEquals(
        "{+attributes=[] +format=+STRING +results=[{+id=a +score=,1 +sortkey=#10.5"
            + " +extra_attributes={other=x} +values=[]}] +total_results=:1 +warning=[]}",
        search(
            one,
            "run",
            "WITHSCORES SCORER DOCSCORE WITHSORTKEYS SORTBY n RETURN 1 other",
            3,
            ReplyShape.MAPS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          ; [$ {"s":"x","l":[1,2],"n":3}]
          SORTBY n; [n 3 $ {"s":"x","l":[1,2],"n":3}]
          RETURN 7 $.s $.l[*] AS first n s $.no; [$.s x first 1 n 3]
          RETURN 2 $.s $.l[*] DIALECT 3; [$.s ["x"] $.l[*] [1,2]]
          """)
  void jsonIsReturnedByAliasOrPath(String options, String expected) throws IOException {
    TestShards shards = new TestShards(1, "i ON JSON SCHEMA $.n AS n NUMERIC");
    shards.putJson("j", "{'s':'x','l':[1,2],'n':3}");
    assertEquals("[:1 j " + expected + "]", search(shards, "*", options, 2, ReplyShape.ARRAYS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          foo; Unknown argument `foo` at position 5 for <main>
          SORTBY zz; Property `zz` not loaded nor in schema
          LIMIT 0 2000000; LIMIT exceeds maximum of 1000000
          LIMIT 0; LIMIT requires two arguments
          LIMIT -1 1; Bad arguments for LIMIT: Value is outside acceptable bounds
          TIMEOUT soon; Bad arguments for TIMEOUT: Could not convert argument to expected type
          RETURN 3 a; Bad arguments for RETURN: Expected an argument, but none provided
          RETURN 2 a AS b; RETURN path AS name - must be accompanied with NAME
          PARAMS 2 q x; Duplicate parameter `q`
          FILTER t 1 2; Bad arguments for FILTER: `t` is not an indexed NUMERIC field
          DIALECT 5; DIALECT requires a non negative integer >=1 and <= 4
          EXPLAINSCORE; EXPLAINSCORE must be accompanied with WITHSCORES
          """)
  void badArgumentsAreNamed(String options, String expected) {
    CommandError error = assertThrows(CommandError.class, () -> parse(one, "*", options));
    assertEquals(expected, new String(error.line(), ISO_8859_1));
  }

  @Test
  void listsOfFieldsAreBounded() {
    for (String option : List.of("FILTER n 1 2 ", "HIGHLIGHT FIELDS 1 t ")) {
      CommandError error =
          assertThrows(CommandError.class, () -> parse(one, "*", option.repeat(5000).trim()));
      assertEquals("exceeds maximum of 4096 fields", error.getMessage());
    }
  }

  @Test
  void onlyWhatTheReplyShowsIsComputedAndLoaded() {
    assertNotNull(parse(one, "dog", "").selection().scorer());
    assertNull(parse(one, "dog", "SORTBY n").selection().scorer());
    assertNull(parse(one, "dog", "LIMIT 0 0").selection().scorer());
    assertNull(parse(one, "@n:[1 2] (-dog)", "").selection().scorer());
    assertNull(parse(one, "dog=>[KNN 1 @v $q]", "").selection().scorer());
    assertEquals(ContentNeeds.NOTHING, parse(one, "*=>[KNN 1 @v $q AS d]", "RETURN 1 d").needs());
    assertEquals(
        ContentNeeds.of(List.of(Bytes.utf8("title"))), parse(one, "*", "RETURN 2 t title").needs());
    assertEquals(10, parse(one, "*=>[KNN 99 @v $q AS d]", "SORTBY d").selection().limit());
    assertEquals(500, parse(one, "*", "LIMIT 500 1").onOneShard().hitsWithoutContent());
  }

  @Test
  void repeatedValuesCountAgainstTheBudget() {
    one.putHash("big", "n", "-1", "text", "x".repeat(40_000));
    DocumentSearch search = parse(one, "@n:[-1]", "RETURN 7 text text AS a text AS b");
    QueryBudget budget = new QueryBudget(new QueryMemory(100_000), 0);
    assertSame(
        CommandError.DOES_NOT_FIT, assertThrows(CommandError.class, () -> one.run(search, budget)));
  }

  @Test
  void valuesSurviveTheirEncodingAndTruncationIsNoticed() {
    List<Value> row =
        List.of(
            Value.NULL,
            new Value.Numeric(-0.0),
            new Value.Array(List.of(new Value.Text(Bytes.utf8("é".repeat(600))))));
    QueryBudget budget = QueryBudget.unlimited();
    PartWriter writer = new PartWriter(budget);
    writer.values(row);
    byte[] encoded = writer.finish();
    assertEquals(row, new PartReader(encoded, budget).values());
    for (int length = 0; length < encoded.length; length++) {
      PartReader reader = new PartReader(Arrays.copyOf(encoded, length), budget);
      assertThrows(CommandError.class, reader::values);
    }
  }

  @Test
  void thePlanShowsTheParsedQuery() {
    DocumentSearch search =
        parse(one, "(@t:Dogs -ab* (@n>1)=>{$weight:2})=>[KNN 2 @v $q]", "DIALECT 2");
    assertEquals(
        """
        VECTOR {
          INTERSECT {
            @t:UNION {
              @t:dogs
              @t:+dog(expanded)
            }
            NOT{
              PREFIX{ab*}
            }
            NUMERIC {1 < @n <= inf} => { $weight: 2; }
          }
        } => {K=2 nearest vectors in vector index associated with field @v, \
        yields distance as `__v_score`}
        """,
        QueryPlan.of(search.selection(), one.definition, _ -> {}).text());
    QueryPlan all = QueryPlan.of(parse(one, "*", "").selection(), one.definition, _ -> {});
    assertEquals("[+<WILDCARD> +]", written(2, all::replyLines));
  }

  @Test
  void theProfileFollowsTheResults() {
    Profile profile = new Profile(500_000, 2_000_000, 3);
    assertEquals(
        "[:7 [[+Total profile time 2] [+Parsing time 0.5] [+Execution time 1.5]"
            + " [+Shards queried :3]]]",
        written(2, reply -> profile.reply(reply, ReplyShape.ARRAYS, () -> reply.integer(7))));
    assertEquals(
        "{+Results=:7 +Profile={+Shards=[] +Coordinator="
            + "{+Total profile time=,2 +Parsing time=,0.5 +Execution time=,1.5"
            + " +Shards queried=:3}}}",
        written(3, reply -> profile.reply(reply, ReplyShape.MAPS, () -> reply.integer(7))));
  }

  private static String search(
      TestShards shards, String query, String options, int protocol, ReplyShape shape) {
    DocumentSearch search = parse(shards, query, options);
    SearchResult result = shards.run(search, QueryBudget.unlimited());
    return written(protocol, reply -> search.reply(result, reply, shape));
  }

  private static DocumentSearch parse(TestShards shards, String query, String options) {
    byte[][] words =
        Stream.concat(
                Stream.of(query, "PARAMS", "2", "q", vector(0.25f, 0)),
                options == null || options.isEmpty()
                    ? Stream.of()
                    : Stream.of(options.split(" ", -1)))
            .map(word -> word.getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    return DocumentSearch.parse(
        Args.of(words), 0, shards.definition, QueryDefaults.STANDARD, _ -> {});
  }
}
