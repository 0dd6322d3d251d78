package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.SearchReplies.cursor;
import static io.engramdb.node.server.SearchReplies.documents;
import static io.engramdb.node.server.SearchReplies.strings;
import static io.engramdb.node.server.SearchReplies.total;
import static io.engramdb.node.server.SearchReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search on two shards of one node each. The user {@code local} differs between the nodes. */
@NullMarked
@Tag("long")
@SharedFixture
class SearchShardsTest {
  private static final int DOCUMENTS = 12;
  private static final String COUNT = "FT.SEARCH i * LIMIT 0 0";

  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2);
    for (int node = 0; node < 2; node++) {
      cluster.start(
          node,
          List.of(node),
          "cluster-enabled yes",
          "cluster-slots " + (node == 0 ? "0-8191" : "8192-16383"),
          "watchdog-timeout-ms 60000",
          "user local on nopass +@all " + (node == 0 ? "~*" : "~other:*"));
    }
    for (int node = 0; node < 2; node++) {
      cluster.await(node, "MODULE LIST", "search");
    }
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void createIndex() throws IOException {
    RespSocket client = cluster.endpoint(0);
    check(client, "FT.CREATE i PREFIX 1 d: SCHEMA g TAG n NUMERIC", "+OK|");
    List<String> writes =
        IntStream.range(0, DOCUMENTS)
            .mapToObj(n -> String.format(Locale.ROOT, "HSET d:%d n %d g t%d", n, n, n % 3))
            .toList();
    check(client, String.join("; ", writes), ":2|".repeat(DOCUMENTS));
  }

  @AfterEach
  void dropIndexWithItsDocuments() throws Exception {
    check(cluster.direct(1), "FT.DROPINDEX i DD", "+OK|");
    check(cluster.endpoint(0), "DBSIZE; FT._LIST", ":0|*0|");
    for (int node = 0; node < 2; node++) {
      cluster.await(node, "INFO search", "search_query_memory_bytes:0\r");
    }
    cluster.disconnectClients();
  }

  @Test
  void everyNodeAndEndpointAnswersForAllShards() throws Exception {
    assertTrue(SearchReplies.number(cluster.direct(0).ask("DBSIZE"), "(\\d+)") < DOCUMENTS);
    for (RespSocket client : List.of(cluster.direct(0), cluster.direct(1), cluster.endpoint(1))) {
      check(
          client,
          "FT.SEARCH i * NOCONTENT SORTBY n DESC LIMIT 1 3; FT.TAGVALS i g",
          "*4|:12|$4|d:10|$3|d:9|$3|d:8|*3|$2|t0|$2|t1|$2|t2|");
      checkContains(client, "FT.AGGREGATE i * GROUPBY 0 REDUCE SUM 1 @n AS sum", "sum|$2|66|");
      assertEquals(DOCUMENTS, documents(client.ask("FT.INFO i")));
      checkContains(client, "MULTI; " + COUNT + "; EXEC", "-CROSSSLOT");
    }
    checkContains(
        cluster.endpoint(1), "HELLO 3; CLIENT SETINFO LIB-NAME GlidePy; " + COUNT, "+OK|*1|:12|");
  }

  @Test
  void aCursorIsReadThroughAnyNode() throws IOException {
    List<RespSocket> clients = List.of(cluster.direct(0), cluster.direct(1));
    String open = "FT.AGGREGATE i * SORTBY 1 @n MAX 100 WITHCURSOR COUNT 5";
    String page = clients.getFirst().ask(open);
    List<String> values = new ArrayList<>(strings(page));
    for (int i = 1; cursor(page) != 0; i++) {
      page = clients.get(i % 2).ask("FT.CURSOR READ i " + cursor(page));
      values.addAll(strings(page));
    }
    values.removeIf("n"::equals);
    assertEquals(IntStream.range(0, DOCUMENTS).mapToObj(Integer::toString).toList(), values);

    long id = cursor(clients.getFirst().ask(open));
    checkContains(clients.getLast(), "HELLO 3; FT.CURSOR READ i " + id, "*2|%5|+attributes|");
    check(
        clients.getLast(),
        "FT.CURSOR DEL i " + id + "; FT.CURSOR READ i " + id,
        "+OK|-Cursor not found|");
  }

  @Test
  void aSmallCursorHasAnExactTotalAndServesTransactions() throws IOException {
    RespSocket client = cluster.direct(0);
    String page = client.ask("FT.AGGREGATE i * FILTER @n>1 WITHCURSOR COUNT 1");
    assertTrue(page.startsWith("*2|*2|:10|"), page);
    page = client.ask("FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1");
    String read = "FT.CURSOR READ i " + cursor(page) + " COUNT 6";
    checkContains(client, "MULTI; " + read + "; " + read + "; EXEC", "*2|*6|:5|");
  }

  @Test
  void anAlteredIndexAndAnUpdatedAliasApplyAtOnce() throws IOException {
    check(cluster.direct(0), "FT.ALTER i SCHEMA ADD n AS m NUMERIC; FT.ALIASADD a i", "+OK|+OK|");
    assertEquals(3, total(cluster.direct(1).ask("FT.SEARCH a \"@m:[1 3]\" NOCONTENT")));
    check(
        cluster.direct(1), "FT.CREATE j PREFIX 1 d:1 SCHEMA g TAG; FT.ALIASUPDATE a j", "+OK|+OK|");
    check(cluster.direct(0), "FT.SEARCH a * LIMIT 0 0; FT.DROPINDEX j", "*1|:3|+OK|");
  }

  @Test
  void eachShardChecksThePermissions() throws IOException {
    RespSocket client = cluster.direct(0);
    check(client, "AUTH local x; " + COUNT, "+OK|-NOPERM No permissions to access a key|");
    checkContains(client, "ACL LOG 1", "object|$3|d:*|$8|username|$5|local|");
  }

  @Test
  void aWaitingQueryIsNotBlockedAndEndsWithItsConnection() throws Exception {
    RespSocket killed = cluster.direct(0);
    RespSocket patient = cluster.direct(0);
    RespSocket operator = cluster.direct(0);
    String killedId = Pipelines.id(killed);
    Semaphore resume = cluster.node(1).stall();
    try {
      killed.send(COUNT + " TIMEOUT 0\r\n");
      cluster.await(0, "CLIENT LIST ID " + killedId, "cmd=ft.search");
      checkContains(operator, "CLIENT LIST ID " + killedId, "flags=N");
      checkContains(operator, "INFO clients", "blocked_clients:0");
      check(operator, "CLIENT UNBLOCK " + killedId + "; CLIENT KILL ID " + killedId, ":0|:1|");
      cluster.await(0, "INFO search", "search_query_memory_bytes:0\r");

      patient.send(COUNT + " TIMEOUT 0\r\n");
      // The grace of a short timeout suffices to notice the silent shard.
      checkContains(operator, COUNT + " TIMEOUT 1", "-CLUSTERDOWN Cannot search the slots 8192-");
    } finally {
      resume.release();
    }
    assertEquals(DOCUMENTS, total(patient.reply()));
  }

  @Test
  void aSilentShardIsNamedInTheError() throws IOException {
    Semaphore resume = cluster.node(1).stall();
    try {
      String error = cluster.direct(0).ask(COUNT + " TIMEOUT 2000");
      assertTrue(error.startsWith("-CLUSTERDOWN Cannot search the slots 8192-16383: "), error);
    } finally {
      resume.release();
    }
  }

  @Test
  void resultsOfTensOfMegabytesCrossShards() throws IOException {
    RespSocket client = cluster.endpoint(0);
    List<String> values = new ArrayList<>();
    for (int n = 0; n < DOCUMENTS; n++) {
      values.add(Integer.toHexString(n).repeat(5 << 20));
      assertEquals(":1|", SearchReplies.ask(client, words("HSET", "d:" + n, "x", values.get(n))));
    }
    String opened =
        cluster.direct(1).ask("FT.AGGREGATE i * LOAD 1 x SORTBY 1 @n MAX 20 WITHCURSOR COUNT 1");
    for (String reply :
        List.of(
            client.ask("FT.SEARCH i * SORTBY n RETURN 1 x LIMIT 0 20"),
            opened + client.ask("FT.CURSOR READ i " + cursor(opened) + " COUNT 20"))) {
      assertTrue(values.equals(strings(reply).stream().filter(text -> text.length() > 9).toList()));
    }
  }
}
