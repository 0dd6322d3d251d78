package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.pipeline;
import static io.engramdb.node.server.SearchReplies.brief;
import static io.engramdb.node.server.SearchReplies.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The forms and fields of Redis 8 on two shards. Node 0 has the key b, and node 1 has a and d. */
@NullMarked
@SharedFixture
@Tag("cluster")
class Redis8FormsTest {
  private static final String HYBRID =
      "SEARCH cat SCORER DOCSCORE VSIM @v $q KNN 2 K 2 PARAMS 2 q AA";
  private static final String FUSED = "+total_results :3 +results [ [ __key b __score 0.032";

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);

  Redis8FormsTest() throws IOException {
    pipeline(
        client,
        "FLUSHALL; FT.DROPINDEX i; FT.CREATE i SCHEMA t TEXT u TEXT s GEOSHAPE"
            + " v VECTOR FLAT 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2"
            + "; HSET a t cat v AD; HSET b t cat u cot v AB; HSET d t cot u cut v AA");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 128 << 20);
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private String ask(String command) throws IOException {
    return brief(client.ask(command));
  }

  private void checkStart(String command, String start) throws IOException {
    String reply = ask(command);
    assertTrue(reply.startsWith(start), command + ": " + reply);
  }

  @Test
  void hybridSearchTakesItsCountAndAProfile() throws IOException {
    checkStart("FT.HYBRID i 2 " + HYBRID + " FORMAT STRING", "[ " + FUSED);
    checkStart("FT.HYBRID i 3 " + HYBRID, "-FT.HYBRID currently supports only two subqueries");
    String profile = "FT.PROFILE i HYBRID LIMITED QUERY 2 " + HYBRID;
    checkStart(profile, "[ " + FUSED);
    checkContains(client, profile, "*9|+total_results|");
    checkContains(client, profile, "|*4|+Shards|*0|+Coordinator|*8|+Total profile time|");
    pipeline(client, "HELLO 3");
    checkStart(profile, "%5 +total_results :3");
    checkContains(client, profile, "+Profile|%2|+Shards|*0|+Coordinator|%4|");
  }

  @Test
  void hybridSearchOpensACursorOnEachRanking() throws IOException {
    String ids = client.ask("FT.HYBRID i " + HYBRID + " WITHCURSOR COUNT 1 MAXIDLE 60000");
    assertTrue(ids.matches("\\*6\\|\\+SEARCH\\|:\\d+\\|\\+VSIM\\|:\\d+\\|\\+warnings\\|\\*0\\|"));
    String text = "FT.CURSOR READ i " + number(ids, "SEARCH\\|:(\\d+)");
    String vector = "FT.CURSOR READ i " + number(ids, "VSIM\\|:(\\d+)");
    checkStart(text, "[ [ :1 [ __key a __score 1 :");
    assertEquals("[ [ :1 [ __key b __score 1 :0", ask(text + " COUNT 5"));
    assertEquals(
        "[ [ :2 [ __key d __score 1 [ __key b __score 0.5 :0",
        brief(cluster.direct(1).ask(vector + " COUNT 5")));
    checkStart(text, "-Cursor not found");

    ids = client.ask("FT.HYBRID i " + HYBRID + " LOAD 1 @t FILTER \"@t=='cot'\" WITHCURSOR");
    assertEquals("[ [ :0 :0", ask("FT.CURSOR READ i " + number(ids, "SEARCH\\|:(\\d+)")));
    assertEquals("[ [ :1 [ t cot :0", ask("FT.CURSOR READ i " + number(ids, "VSIM\\|:(\\d+)")));
  }

  @Test
  void aCorrectionIsInTheQueriedFieldAndCountsInAll() throws IOException {
    assertEquals(
        "[ [ TERM cxt [ [ 0.6666666666666666 cot [ 0.3333333333333333 cut",
        ask("FT.SPELLCHECK i @u:cxt"));
  }

  @Test
  void allShardsUseTheTanhFactor() throws IOException {
    String search = "FT.SEARCH i cat NOCONTENT WITHSCORES EXPLAINSCORE SCORER BM25STD.TANH";
    String standard = ask(search);
    String given = ask(search + " BM25STD_TANH_FACTOR 20");
    assertEquals(3, given.split("stretch factor 1/20 ", -1).length, given);
    check(client, "CONFIG SET search-bm25std-tanh-factor 20", "+OK|");
    assertEquals(given, ask(search));
    check(client, "FT.CONFIG SET BM25STD_TANH_FACTOR 4", "+OK|");
    assertEquals(standard, ask(search));
    checkStart(search + " BM25STD_TANH_FACTOR 0", "-Bad arguments for BM25STD_TANH_FACTOR");
  }

  @Test
  void infoHasTheDialectsAndTheShapes() throws IOException {
    RespSocket node = cluster.direct(0);
    double empty = shapesMb(node);
    pipeline(client, "HSET a s \"POLYGON((0 0, 0 1, 1 1, 0 0))\"");
    assertTrue(shapesMb(node) > empty);
    checkContains(
        node,
        "FT.SEARCH i cat; FT.AGGREGATE i cat DIALECT 3; FT.INFO i",
        "+number_of_uses|:2|+dialect_stats|*8|"
            + "+dialect_1|:1|+dialect_2|:0|+dialect_3|:1|+dialect_4|:0|");
  }

  private static double shapesMb(RespSocket node) throws IOException {
    return Double.parseDouble(
        brief(node.ask("FT.INFO i")).replaceAll(".*geoshapes_sz_mb (\\S+) .*", "$1"));
  }

  @Test
  void theIdentityDecidesOnVersionsAndFields() throws IOException {
    pipeline(client, "XADD s 1-1 f v; XGROUP CREATE s g 0");
    String producers =
        "idmp-duration :100 idmp-maxsize :100 pids-tracked :0 iids-tracked :0 iids-added :0"
            + " iids-duplicates :0";
    check(client, "CONFIG SET server-identity redis-8.8", "+OK|");
    assertTrue(ask("XINFO STREAM s").contains(producers + " groups :1"));
    assertTrue(ask("XINFO STREAM s FULL").contains(producers + " entries"));
    assertTrue(ask("XINFO STREAM s FULL").contains("pel-count :0 nacked-count :0"));
    assertTrue(ask("MODULE LIST").contains("search ver :80800"));
    assertTrue(ask("HELLO 2").contains("search ver :80800"));
    assertTrue(ask("INFO modules").contains("module:name=search,ver=80800,"));
    for (String section : List.of("search", "modules", "everything")) {
      assertTrue(ask("INFO " + section).contains("search_number_of_indexes:1"), section);
    }

    check(client, "CONFIG SET server-identity redis-7.2", "+OK|");
    assertFalse(ask("XINFO STREAM s FULL").matches(".*(idmp|nacked).*"));
    assertTrue(ask("MODULE LIST").contains("search ver :21005"));
    assertFalse(ask("INFO modules").contains("# Search"));
  }
}
