package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static io.engramdb.node.server.SearchReplies.cursor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reading commands of search on a lone server. */
@NullMarked
@SharedFixture
@Tag("cluster")
class SearchCommandsTest {
  private static final String CAT = "FT.SEARCH i cat NOCONTENT";
  private static final String FOUND_CAT = "*2|:1|$3|d:1|";
  private static final String DENIED = "-NOPERM No permissions to access a key|";

  private static LoneNode node;
  private RespSocket client;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new LoneNode(directory, "--metrics-port", "METRICS_PORT");
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void createIndex() throws IOException {
    client = new RespSocket(node.port);
    check(
        client,
        "FLUSHALL; FT.CREATE i PREFIX 1 d: SCHEMA t TEXT g TAG n NUMERIC SORTABLE;"
            + " HSET d:1 t cat g a,b n 1; HSET d:2 t dog g b,c n 2; CONFIG RESETSTAT",
        "+OK|+OK|:3|:3|+OK|");
  }

  @AfterEach
  void queriesReturnTheirMemory() throws IOException {
    client.close();
    node.await("search", info -> "0".equals(info.get("search_query_memory_bytes")));
  }

  @Test
  void aPipelineStaysInOrderAndSeesItsWritesAfterAHalfClose() throws IOException {
    StringBuilder expected = new StringBuilder();
    for (int i = 0; i < 30; i++) {
      client.send(
          String.format(
              Locale.ROOT, "HSET d:n%d t new\r\nFT.SEARCH i new LIMIT 0 0\r\nPING\r\n", i));
      expected.append(":1\r\n*1\r\n:").append(i + 1).append("\r\n+PONG\r\n");
    }
    client.send("CLIENT REPLY SKIP\r\n" + CAT + "\r\nFT.SEARCH i * LIMIT 0 0\r\n");
    client.halfClose();
    assertEquals(expected + "*1\r\n:32\r\n", client.rest());
  }

  @Test
  void infoHasTheLayoutOfRediSearch() throws IOException {
    check(
        client,
        "FT.CREATE j STOPWORDS 1 x SCHEMA t TEXT NOSTEM SORTABLE n NUMERIC SORTABLE"
            + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2; HSET bad n x",
        "+OK|:1|");
    node.awaitReply("FT.INFO j", info -> info.contains("+indexing|:0|+percent_indexed|$1|1|"));
    String vector =
        "+identifier|+v|+attribute|+v|+type|+VECTOR|+algorithm|+HNSW|+data_type|+FLOAT32|+dim|:2|"
            + "+distance_metric|+L2|+M|:16|+ef_construction|:200|";
    checkContains(
        client,
        "FT.INFO j",
        "+index_name|+j|+index_options|*0|"
            + "+index_definition|*6|+key_type|+HASH|+prefixes|*1|+|+default_score|$1|1|"
            + "+attributes|*3|"
            + "*10|+identifier|+t|+attribute|+t|+type|+TEXT|+WEIGHT|$1|1|+SORTABLE|+NOSTEM|"
            + "*8|+identifier|+n|+attribute|+n|+type|+NUMERIC|+SORTABLE|+UNF|"
            + ("*18|" + vector + "+num_docs|:2|"));
    checkContains(client, "FT.INFO j", "+last indexing error key|$3|bad|");
    checkContains(client, "FT.INFO j", "+stopwords_list|*1|$1|x|");
    checkContains(
        client,
        "HELLO 3; FT.INFO j",
        "+index_definition|%3|+key_type|+HASH|+prefixes|*1|+|+default_score|,1|+attributes|*3|"
            + "%5|+identifier|+t|+attribute|+t|+type|+TEXT|+WEIGHT|,1|+flags|*2|+SORTABLE|+NOSTEM|"
            + "%4|+identifier|+n|+attribute|+n|+type|+NUMERIC|+flags|*2|+SORTABLE|+UNF|"
            + ("%10|" + vector + "+flags|*0|+num_docs|:2|"));
  }

  @Test
  void aFieldWithNoIndexMatchesNothing() throws IOException {
    check(
        client,
        "FT.CREATE x PREFIX 1 d: SCHEMA n NUMERIC SORTABLE NOINDEX g TAG SORTABLE NOINDEX;"
            + " FT.SEARCH x \"@n:[-inf inf]\"; FT.SEARCH x @g:{a}; FT.SEARCH x @n>0 DIALECT 2;"
            + " FT.DROPINDEX x",
        "+OK|*1|:0|*1|:0|*1|:0|+OK|");
  }

  @Test
  void infoHasItsFieldsWhereNodeRedis4ReadsThem() throws IOException {
    String byPosition =
        "EVAL \"local info = redis.call('ft.info', 'i')"
            + " return {info[9].ok, info[39].ok, info[43].ok, info[47].ok, info[48][2]}\" 0";
    check(
        client,
        byPosition,
        "*5|$8|num_docs|$22|hash_indexing_failures|$15|percent_indexed|$12|cursor_stats|:0|");
  }

  @Test
  void glideGetsArraysUnderResp3UnlessTheParameterDecides() throws IOException {
    String commands = CAT + "; FT.AGGREGATE i cat LOAD 1 n; FT.TAGVALS i g";
    String arrays = pipeline(client, commands);
    checkContains(client, "HELLO 3", "search|$3|ver|:21005|");
    String maps = pipeline(client, commands);
    assertTrue(maps.startsWith("%5|+attributes|") && maps.endsWith("~3|$1|a|$1|b|$1|c|"), maps);
    assertTrue(pipeline(client, "FT.INFO i").startsWith("%"));
    check(client, "CLIENT SETINFO LIB-NAME GlideJS; " + commands, "+OK|" + arrays);
    assertTrue(pipeline(client, "FT._LIST").startsWith("*"));
    assertTrue(pipeline(client, "FT.INFO i").startsWith("*"));
    check(client, "CONFIG SET search-resp3-replies maps; " + commands, "+OK|" + maps);
    check(client, "CONFIG SET search-resp3-replies auto", "+OK|");
  }

  @ParameterizedTest
  @CsvSource({
    "GlidePy, 1",
    "valkey-py, 1",
    "valkey, 1",
    "iovalkey, 1",
    "Valkey.Net(app), 1",
    "redis-py, 2",
    "redis-py(valkey-port), 2"
  })
  void valkeysClientsGetDialect2(String library, int matches) throws IOException {
    String query = " i \"-@g:{a} @g:{c}\" ";
    check(client, "HSET d:3 g d; HSET d:1 g a,c; CLIENT SETINFO LIB-NAME " + library, ":1|:0|+OK|");
    String total = "*1|:" + matches + "|";
    check(client, "FT.SEARCH" + query + "LIMIT 0 0", total);
    check(client, "FT.AGGREGATE" + query + "LIMIT 0 0", total);
    check(
        client,
        "EVAL \"return redis.call('ft.search', 'i', '-@g:{a} @g:{c}', 'limit', 0, 0)\" 0",
        total);
    check(client, "FT.SEARCH" + query + "LIMIT 0 0 DIALECT 1", "*1|:2|");
  }

  @Test
  void valkeysClientsGetItsErrors() throws IOException {
    check(client, "CLIENT SETINFO LIB-NAME valkey-py", "+OK|");
    for (String command :
        List.of(
            "INFO x",
            "SEARCH x *",
            "AGGREGATE x *",
            "DROPINDEX x",
            "DROPINDEX x DD",
            "ALIASADD a x")) {
      check(client, "FT." + command, "-Index with name 'x' not found in database 0|");
    }
    check(client, "FT.CREATE i SCHEMA t TEXT", "-Index i in database 0 already exists.|");
    check(
        client,
        "FT.SEARCH i @x:{a}",
        "-Invalid filter expression: `@x:{a}`. Unknown field at offset 0 near x|");
    check(client, "SELECT 1; FT.INFO i", "+OK|-Index with name 'i' not found in database 1|");
  }

  @Test
  void valkeysClientsGetItsInfo() throws IOException {
    check(
        client,
        "FT.CREATE j SCHEMA g TAG SORTABLE v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2;"
            + " HSET d:1 v aaaabbbb; CLIENT SETINFO LIB-NAME GlideJava",
        "+OK|:1|+OK|");
    check(client, "FT.SEARCH j * LIMIT 0 0", "*1|:2|");
    checkContains(
        client,
        "FT.INFO j",
        "*16|+identifier|+g|+attribute|+g|+type|+TAG|+SEPARATOR|+,|+CASESENSITIVE|$1|0|+size|$1|2|"
            + "+SORTABLE|$1|1|+UNF|$1|0|*8|+identifier|+v|+attribute|+v|+type|+VECTOR|+index|*12|"
            + "+capacity|:2|+dimensions|:2|+distance_metric|+L2|+size|$1|1|+data_type|+FLOAT32|"
            + "+algorithm|*8|+name|+HNSW|+m|:16|+ef_construction|:200|+ef_runtime|:48|"
            + "+num_docs|:2|+num_records|:3|");
    checkContains(client, "FT.INFO j", "+backfill_in_progress|$1|0|+backfill_complete_percent|");
    checkContains(client, "FT.INFO j PRIMARY", "+mode|+primary|+index_name|+j|");
    checkContains(client, "FT.INFO j CLUSTER", "+backfill_complete_percent_min|$8|1.000000|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLAT", "HNSW"})
  void aVectorWithoutADistanceHidesOnlyItself(String algorithm) throws IOException {
    String zero = "\"" + "\\x00".repeat(8) + "\"";
    String nan = "\"" + "\\xff".repeat(8) + "\"";
    String nearest = "FT.SEARCH j \"*=>[KNN 5 @v $q]\" NOCONTENT PARAMS 2 q aaaabbbb";
    check(
        client,
        "FT.CREATE j SCHEMA g TAG v VECTOR "
            + algorithm
            + " 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE; HSET d:1 v "
            + zero
            + "; HSET d:2 v aaaabbbb",
        "+OK|:1|:1|");
    check(client, "FT.SEARCH j @g:{a} NOCONTENT; " + nearest, FOUND_CAT + "*2|:1|$3|d:2|");
    checkContains(client, "FT.INFO j", "+hash_indexing_failures|:0|");
    check(client, "HSET d:1 v aaaabbbb; HSET d:2 v " + nan + "; " + nearest, ":0|:0|" + FOUND_CAT);
    check(client, "FT.SEARCH j @g:{c} NOCONTENT", "*2|:1|$3|d:2|");
    checkContains(client, "FT.INFO j", "+hash_indexing_failures|:1|");
  }

  @Test
  void aLanguageThatCannotBeSegmentedIsReported() throws IOException {
    check(
        client,
        "FT.CREATE j PREFIX 1 z: LANGUAGE_FIELD l SKIPINITIALSCAN SCHEMA t TEXT g TAG;"
            + " HSET z:1 l Japanese t x g a; FT.SEARCH j @g:{a} NOCONTENT",
        "+OK|:3|*2|:1|$3|z:1|");
    checkContains(
        client,
        "FT.INFO j",
        "failures|:1|+last indexing error|+LANGUAGE Japanese is not supported");
  }

  @Test
  void hybridHasTheLayoutOfRediSearch() throws IOException {
    String hybrid = "FT.HYBRID i SEARCH cat VSIM @v aaaa COMBINE RRF 2 CONSTANT 1 LIMIT 0 1";
    check(
        client,
        "FT.ALTER i SCHEMA ADD v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2; HSET d:2 v"
            + " aaaa",
        "+OK|:1|");
    String row = "$5|__key|$3|d:1|$7|__score|$3|0.5|+warnings|*0|+execution_time|";
    checkContains(client, hybrid, "*8|+total_results|:2|+results|*1|*4|" + row + "$");
    checkContains(client, "HELLO 3; " + hybrid, "%4|+total_results|:2|+results|*1|%2|" + row + ",");
  }

  @Test
  void normalizedScorersEndAtOne() throws IOException {
    String search = "FT.SEARCH i cat WITHSCORES NOCONTENT SCORER BM25STD";
    check(client, "HSET d:3 t \"cat and mouse\" n 0", ":2|");
    List<String> plain = SearchReplies.strings(client.ask(search));
    double best = Double.parseDouble(plain.get(1));
    double second = Double.parseDouble(plain.get(3));
    assertEquals(second / best, firstScore(search + ".NORM LIMIT 1 1"), 1e-9);
    assertEquals(second / best, firstScore(search + ".NORM SORTBY n LIMIT 0 1"), 1e-9);
    assertEquals(Math.tanh(best / 4), firstScore(search + ".TANH"), 1e-9);
  }

  private double firstScore(String search) throws IOException {
    return Double.parseDouble(SearchReplies.strings(client.ask(search)).get(1));
  }

  @Test
  void explainsAndProfiles() throws IOException {
    checkContains(client, "FT.EXPLAIN i @g:{a}", "TAG:@g {");
    checkContains(client, "FT.EXPLAINCLI i @g:{a}", "+TAG:@g {|");
    checkContains(client, "FT.PROFILE i SEARCH LIMITED QUERY cat NOCONTENT", "*2|" + FOUND_CAT);
    checkContains(
        client, "FT.PROFILE i AGGREGATE QUERY cat LOAD 1 n", "*2|$1|n|$1|1|*4|*2|+Total ");
    check(
        client,
        "FT.PROFILE i x QUERY cat; FT.PROFILE i SEARCH LIMITED QUERY; FT.TAGVALS i n",
        "-No `SEARCH` or `AGGREGATE` provided|-The QUERY keyword is expected|-Not a tag field|");
  }

  @Test
  void onlyDatabaseZeroHasIndexes() throws IOException {
    check(
        client,
        "FT.SEARCH x *; FT.INFO x; SELECT 1; FT.AGGREGATE i *; FT.CURSOR READ i 1",
        "-No such index x|-Unknown index name|+OK|-No such index i|-Cursor not found|");
  }

  @Test
  void transactionsAndScriptsSeeTheirOwnWrites() throws IOException {
    check(
        client,
        "MULTI; HSET d:3 t zebra; FT.SEARCH i zebra NOCONTENT; FT.TAGVALS i g; EXEC",
        "+OK|+QUEUED|+QUEUED|+QUEUED|*3|:1|*2|:1|$3|d:3|*3|$1|a|$1|b|$1|c|");
    check(
        client,
        "EVAL \"redis.call('del','d:3') return redis.call('ft.search','i','zebra')\" 0",
        "*1|:0|");
    checkContains(client, "EVAL \"return redis.call('ft.info','i')\" 0", "+num_docs|:2|");
  }

  @Test
  @Tag("long")
  void anEndlessAggregationInATransactionEndsBeforeAFailover() throws IOException {
    check(
        client,
        "HSET d:1 g "
            + "a,".repeat(1000)
            + "; MULTI; FT.AGGREGATE i cat TIMEOUT 0 APPLY split(@g) AS a APPLY @a AS b"
            + " APPLY @a AS c APPLY @a AS d GROUPBY 4 @a @b @c @d; EXEC",
        ":0|+OK|+QUEUED|*1|-Timeout limit was reached|");
  }

  @Test
  void cursorsPageAndClose() throws IOException {
    String open = "FT.AGGREGATE i * SORTBY 1 @n WITHCURSOR COUNT 1";
    long id = cursor(client.ask(open));
    checkContains(client, "FT.CURSOR READ i " + id + " COUNT 5", "*2|$1|n|$1|2|:0|");
    check(client, "FT.CURSOR READ i " + id, "-Cursor not found|");
    id = cursor(client.ask(open));
    check(client, "FT.CURSOR DEL i " + id + "; FT.CURSOR DEL i x", "+OK|-Bad cursor ID|");
    assertTrue(cursor(client.ask(open)) > 0);
    checkContains(client, "FT.INFO i", "+index_total|:1|");
    check(client, "FT.DROPINDEX i", "+OK|");
  }

  @Test
  void aCursorWithoutAnOrderFollowsTheKeysThroughChanges() throws IOException {
    check(client, "HSET d:3 n 3; HSET d:4 n 4; FT.ALIASADD a i", ":1|:1|+OK|");
    String page = client.ask("FT.AGGREGATE a * LOAD 1 n WITHCURSOR COUNT 1");
    String read = "FT.CURSOR READ i " + cursor(page);
    assertTrue(page.startsWith("*2|*2|:4|*2|$1|n|$1|1|"), page);
    check(client, "DEL d:2; FT.ALIASDEL a; FT.ALTER i SCHEMA ADD x TAG", ":1|+OK|+OK|");
    checkContains(client, read, "*2|*2|:1|*2|$1|n|$1|3|");
    checkContains(client, "MULTI; " + read + " COUNT 2; EXEC", "*2|*2|:1|*2|$1|n|$1|4|:0|");
    checkContains(client, "MULTI; FT.AGGREGATE i * LOAD 1 n WITHCURSOR; EXEC", "$1|4|:0|");
  }

  @Test
  void dropWithDdDeletesOnlyDocuments() throws IOException {
    check(client, "SET d:text 1; FT.DROPINDEX i DD; KEYS *; FT._LIST", "+OK|+OK|*1|$6|d:text|*0|");
    check(client, "FT.CREATE i SCHEMA t TEXT; HSET h t x", "+OK|:1|");
    check(client, "MULTI; FT.DROPINDEX i DD; EXEC; DBSIZE", "+OK|+QUEUED|*1|+OK|:1|");
  }

  @Test
  void oneSelectorMustCoverTheCommandAndEveryPrefix() throws IOException {
    check(client, "FT.CREATE two PREFIX 2 d: e: SCHEMA g TAG; ACL LOG RESET", "+OK|+OK|");
    check(client, "ACL SETUSER u reset on nopass +@all ~d:* ~e:?*; AUTH u x", "+OK|+OK|");
    check(client, CAT, FOUND_CAT);
    for (String command :
        List.of(
            "FT.SEARCH two *",
            "FT.AGGREGATE two *",
            "FT.PROFILE two SEARCH QUERY *",
            "FT.INFO two",
            "FT.TAGVALS two g",
            "FT.EXPLAIN two *",
            "FT.CURSOR READ two 1",
            "FT.DROPINDEX two DD")) {
      check(client, command, DENIED);
    }
    checkContains(client, "ACL LOG 1", "count|:8|$6|reason|$3|key|");
    checkContains(client, "MULTI; FT.INFO two; EXEC; ACL LOG 1", "multi|$6|object|$3|e:*|");
    for (String rules : List.of("(+@search ~e:*)", "(+get ~*)", "(+@search %W~*)")) {
      check(client, "ACL SETUSER u " + rules + "; FT.INFO two", "+OK|" + DENIED);
    }
    check(
        client,
        "ACL SETUSER u clearselectors (+@search %R~[de]:*); FT.SEARCH two * LIMIT 0 0; FT.DROPINDEX"
            + " two DD",
        "+OK|*1|:2|" + DENIED);
    checkContains(client, "ACL SETUSER u -@search clearselectors; " + CAT, "'ft.search' command");
  }

  @Test
  void statisticsShowTheTrueOutcome() throws IOException {
    check(client, "CONFIG SET slowlog-log-slower-than 0; " + CAT, "+OK|" + FOUND_CAT);
    checkContains(client, "SLOWLOG GET 1", "*4|$9|FT.SEARCH|$1|i|$3|cat|");
    checkContains(client, "CONFIG SET slowlog-log-slower-than 10000; FT.SEARCH i (", "-Syntax");
    String calls = String.valueOf(node.info("commandstats").get("cmdstat_ft.search"));
    assertTrue(calls.startsWith("calls=2,") && calls.endsWith("failed_calls=1"), calls);
    assertEquals("count=1", node.info("errorstats").get("errorstat_Syntax"));
    Map<String, String> search = node.info("search");
    assertEquals("2", search.get("search_queries"));
    assertEquals("1", search.get("search_query_errors"));
    assertEquals("2", search.get("search_documents"));
    URI page = URI.create("http://127.0.0.1:" + node.metricsPort + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      String metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(metrics.contains("\nengram_search_indexes 1.0\n"));
      assertTrue(metrics.contains("\nengram_search_query_duration_seconds_count 2\n"));
    }
  }

  @Test
  void resultsAreNotTracked() throws IOException {
    checkContains(client, "HELLO 3; CLIENT TRACKING ON; FT.SEARCH i cat", "d:1");
    assertEquals(":0|", node.client.ask("HSET d:1 t dog"));
    check(client, "PING", "+PONG|");
  }

  @Test
  void theOutputLimitApplies() throws IOException {
    client.send(SearchReplies.encode(SearchReplies.words("HSET", "d:1", "x", "x".repeat(200_000))));
    assertEquals(":1|", client.reply());
    String limit = "CONFIG SET client-output-buffer-limit \"normal %d 0 0\"";
    check(client, limit.formatted(100_000) + "; " + CAT, "+OK|" + FOUND_CAT);
    assertThrows(IOException.class, () -> client.ask("FT.SEARCH i cat"));
    assertFalse(node.client.ask(limit.formatted(0)).startsWith("-"));
  }
}
