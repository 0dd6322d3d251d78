package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.SearchReplies.ask;
import static io.engramdb.node.server.SearchReplies.total;
import static io.engramdb.node.server.SearchReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The memory samples of the reading commands. They allocate on other threads and nodes, which
 * {@code CommandMemoryTest} cannot measure, so they run on two shards with small budgets.
 */
@NullMarked
@Tag("long")
class SearchMemoryTest {
  private static final long HEAP_BYTES = 64 << 20;
  private static final int DOCUMENTS = 120;
  private static final int VALUE_BYTES = 300_000;

  private static final List<String> LARGE_RESULTS =
      List.of(
          "FT.SEARCH i * LIMIT 0 1000",
          "FT.PROFILE i SEARCH QUERY * LIMIT 0 1000",
          "FT.AGGREGATE i * LOAD 1 x",
          "FT.HYBRID i SEARCH * VSIM @v aaaa COMBINE RRF 2 WINDOW 1000 LOAD 1 x",
          "FT.AGGREGATE i * LOAD 1 x WITHCURSOR COUNT 1000",
          "FT.AGGREGATE i * LOAD 1 x SORTBY 1 @g MAX 1000 WITHCURSOR COUNT 1",
          "FT.AGGREGATE i * LOAD 1 x GROUPBY 0 REDUCE TOLIST 1 @x");

  private static final List<String> WITH_LARGE_ARGUMENTS =
      List.of(
          "FT.SEARCH i @g:{$t} PARAMS 2 t a RETURN 1 g",
          "FT.AGGREGATE i * APPLY 1 AS x LIMIT 0 1",
          "FT.PROFILE i SEARCH QUERY * NOCONTENT",
          "FT.HYBRID i SEARCH * VSIM @v aaaa KNN 2 K 1 FILTER * COMBINE RRF 0",
          "FT.EXPLAIN i *",
          "FT.EXPLAINCLI i *",
          "FT.INFO i",
          "FT.TAGVALS i g",
          "FT.CURSOR READ i 1 COUNT 1",
          "FT.CURSOR DEL i 1");

  @Test
  void whatDoesNotFitIsRefusedAndLeavesNothing(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2, HEAP_BYTES)) {
      cluster.startShards("0-8191", "8192-16383");
      cluster.await(0, "MODULE LIST", "search");
      cluster.await(1, "MODULE LIST", "search");
      RespSocket writer = cluster.endpoint(0);
      check(
          writer,
          "FT.CREATE i SCHEMA g TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2",
          "+OK|");
      for (int n = 0; n < DOCUMENTS; n++) {
        String value = n + "x".repeat(VALUE_BYTES);
        assertEquals(":2|", ask(writer, words("HSET", n, "g", "a", "x", value)));
      }
      RespSocket client = cluster.direct(0);
      for (String command : LARGE_RESULTS) {
        assertTrue(client.ask(command).startsWith("-OOM"), command);
      }
      for (String command : WITH_LARGE_ARGUMENTS) {
        List<Bytes> original = words((Object[]) command.split(" "));
        for (int word = 1; word < original.size(); word++) {
          List<Bytes> enlarged = new ArrayList<>(original);
          enlarged.set(word, Bytes.utf8("y".repeat(1 << 20)));
          assertFalse(ask(client, enlarged).contains("internal error"), command + " " + word);
        }
      }
      assertEquals(DOCUMENTS, export(client, cluster.direct(1)));
      assertEquals(DOCUMENTS, total(client.ask("FT.SEARCH i * LIMIT 0 5")));
      cluster.await(0, "INFO search", "search_query_memory_bytes:0\r");
      cluster.await(1, "INFO search", "search_query_memory_bytes:0\r");
    }
  }

  /** Counts the distinct rows of a cursor that two nodes read in turn. */
  private static int export(RespSocket owner, RespSocket other) throws IOException {
    String page = owner.ask("FT.AGGREGATE i * LOAD 1 x WITHCURSOR COUNT 2");
    List<String> values = new ArrayList<>(SearchReplies.strings(page));
    for (int read = 0; SearchReplies.cursor(page) != 0; read++) {
      page = (read % 2 == 0 ? other : owner).ask("FT.CURSOR READ i " + SearchReplies.cursor(page));
      values.addAll(SearchReplies.strings(page));
    }
    values.removeIf("x"::equals);
    assertEquals(values.size(), Set.copyOf(values).size());
    return values.size();
  }
}
