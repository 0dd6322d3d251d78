package io.engramdb.node.search.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.results.ReplyShape;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A streaming cursor returns the rows of the whole aggregation, and holds only a few of them. */
@NullMarked
class RowStreamTest {
  private static final int DOCUMENTS = 300;

  private final QueryMemory memory = new QueryMemory(16 << 20);
  private final Cursors cursors = new Cursors(memory, () -> 0);

  private static TestShards filled(int count) {
    var shards = new TestShards(count, "SCHEMA n NUMERIC g TAG t TEXT");
    for (int n = 0; n < DOCUMENTS; n++) {
      shards.hash("long-common-prefix:" + n + " n " + n + " g g" + n % 70 + " t w" + n % 3);
    }
    return shards;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "* LOAD *",
        "@g:{g3} LOAD 1 @n",
        "@n>=90 LOAD 1 @n",
        "w1 ADDSCORES",
        "nothing",
        "* FILTER @n%97==0",
        "* LOAD 1 @n LIMIT 280 100",
        "* LOAD 1 @n LIMIT 0 21",
        "* FILTER @n>5 LIMIT 3 99 FILTER @n%2==0 APPLY @n+1 AS m LIMIT 2 30"
      })
  void pagesAddUpToTheWholeResult(String request) {
    for (int count : List.of(1, 3)) {
      TestShards shards = filled(count);
      List<Row> whole = shards.run(request, QueryBudget.unlimited()).rows;
      List<String> expected =
          whole.stream()
              .sorted((a, b) -> Values.compare(a.identity, b.identity))
              .map(row -> show(shards.parse(request), row))
              .toList();
      for (int pageRows : List.of(1, 7)) {
        assertEquals(expected, readAll(shards, request, pageRows));
      }
    }
  }

  private List<String> readAll(TestShards shards, String request, int pageRows) {
    List<String> rows = new ArrayList<>();
    Aggregation job = shards.parse(request + " WITHCURSOR COUNT " + pageRows);
    for (Cursors.Page page = open(shards, job); ; page = read(shards, page.cursorId())) {
      page.rows().rows.forEach(row -> rows.add(show(job, row)));
      assertTrue(memory.usedBytes() < 6000, "a cursor holds about one page");
      if (page.cursorId() == 0) {
        assertEquals(0, memory.usedBytes());
        return rows;
      }
      assertEquals(pageRows, page.rows().rows.size());
    }
  }

  @Test
  void onlyASmallResultIsComputedAtOnce() {
    TestShards shards = filled(3);
    String request = "* FILTER @n>=100 WITHCURSOR COUNT 1";
    assertEquals(200, computeFirstPage(shards, request).total);
    assertEquals(200, computeFirstPage(shards, request).rows.size());

    String wide =
        "* APPLY '" + "x".repeat(50_000) + "' AS x APPLY upper(@x) AS y WITHCURSOR COUNT 1";
    assertTrue(computeFirstPage(shards, wide).rows.size() < 20);

    for (int n = 0; n < 1000; n++) {
      shards.hash("more:" + n + " n 100");
    }
    assertTrue(computeFirstPage(shards, request).rows.size() < 20);
  }

  private static AggregateResult computeFirstPage(TestShards shards, String request) {
    RowStream stream = streamOf(shards.parse(request));
    stream.completeSmallResult(true);
    shards.fill(stream, QueryBudget.unlimited());
    return stream.firstResult();
  }

  private static RowStream streamOf(Aggregation job) {
    return job.stream(new RowStream.Origin(Args.of("unused"), QueryDefaults.STANDARD, 3, false, 0));
  }

  @Test
  void oneClientReadsAtATime() {
    TestShards shards = filled(1);
    Cursors.Page first = open(shards, shards.parse("* WITHCURSOR COUNT 2"));
    assertEquals(DOCUMENTS, first.rows().total);
    long id = first.cursorId();
    assertNotNull(cursors.beginFill(id, 1, "", 0));
    assertThrows(CommandError.class, () -> cursors.beginFill(id, 1, "", 0));
    cursors.delete(id, 1, "");
    cursors.endFill(id);
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void sortingGroupingAndCountingNeedAllRows() {
    var shards = new TestShards(1, "SCHEMA n NUMERIC");
    for (String steps : List.of("SORTBY 1 @n", "GROUPBY 1 @n", "LIMIT 0 0")) {
      assertFalse(shards.parse("* " + steps + " WITHCURSOR").canStream(), steps);
    }
  }

  private Cursors.Page open(TestShards shards, Aggregation job) {
    assertTrue(job.canStream());
    RowStream stream = streamOf(job);
    shards.fill(stream, QueryBudget.unlimited());
    return cursors.open(stream.firstResult(), QueryBudget.unlimited(), 1, 1, "");
  }

  private Cursors.Page read(TestShards shards, long id) {
    RowStream stream = cursors.beginFill(id, 1, "", 0);
    if (stream != null) {
      shards.fill(stream, QueryBudget.unlimited());
      cursors.endFill(id);
    }
    return cursors.read(id, 1, "", 0);
  }

  private static String show(Aggregation job, Row row) {
    AggregateResult one = job.resultOf(1, List.of(row), null);
    return row.identity + TestShards.show(reply -> one.write(reply, ReplyShape.ARRAYS));
  }
}
