package io.engramdb.node.search.results;

import static io.engramdb.node.search.results.TestShards.vector;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.resp.Resp3ReplyWriter;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Random requests are parsed, evaluated and answered. {@code engram.test.fuzzInputs} sets their
 * number, and {@code seed} the seed.
 */
class SearchFuzzTest {
  private static final String SCHEMA =
      " SCHEMA #t TEXT WEIGHT 2 #u TEXT NOSTEM INDEXEMPTY SORTABLE #g TAG #n NUMERIC #p GEO"
          + " #e TAG INDEXEMPTY INDEXMISSING CASESENSITIVE #x TEXT NOINDEX SORTABLE"
          + " #v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE"
          + " #f VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
  private static final String[] TEXTS = {
    "Dogs of war, running", "the red cat", "a\\\\-b dog dog", "", "\u00c3\u00a9cole do war"
  };
  private static final long TIMEOUT_MS = 60_000;
  private static final int BATCH = 1000;

  private final int inputs = Integer.getInteger("engram.test.fuzzInputs", 4_000);
  private final QueryMemory memory = new QueryMemory(256 << 20);
  private final long seed = Seeds.or(1);

  @Test
  @Timeout(value = 3600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void everyRequestGetsAReplyOrAnError() throws IOException {
    List<TestShards> targets = List.of(hashes(1), hashes(1), json(), hashes(2));
    int withRows =
        IntStream.range(0, Math.ceilDiv(inputs, BATCH))
            .map(batch -> runBatch(batch, targets))
            .sum();
    assertTrue(withRows > inputs / 10, "replies with rows: " + withRows);
    assertEquals(0, memory.usedBytes());
  }

  /** The stack has three quarters of the default size. */
  @Test
  void theDeepestQueriesFitASmallStack() throws Exception {
    TestShards shards = hashes(1);
    for (String query :
        List.of(
            "(cat | dog ".repeat(85) + "war" + ")=>{$weight:1.1; $slop:9}".repeat(85),
            "(".repeat(255) + "dog" + " war)".repeat(255),
            "(".repeat(255) + "dog" + " | war)".repeat(255),
            "@t:".repeat(127) + "dog")) {
      Args request = Args.of(query, "WITHSCORES", "HIGHLIGHT", "SLOP", "9");
      FutureTask<Boolean> task =
          new FutureTask<>(() -> answer(request, shards, 0, new Resp3ReplyWriter()));
      Thread.ofPlatform().stackSize(768 << 10).start(task);
      assertTrue(task.get());
    }
  }

  /** Returns the number of replies with rows. */
  private int runBatch(int batch, List<TestShards> targets) {
    RandomRequests requests = new RandomRequests(new SplittableRandom((seed << 32) + batch));
    Resp3ReplyWriter writer = new Resp3ReplyWriter();
    ReplyBuffer buffer = new ReplyBuffer();
    writer.target(buffer);
    int withRows = 0;
    for (int i = 0; i < BATCH; i++) {
      Args request = requests.next();
      try {
        withRows += answer(request, targets.get(i % targets.size()), i, writer) ? 1 : 0;
        buffer.take(buffer.sizeBytes());
      } catch (CommandError refused) {
        assertNotSame(SearchErrors.TIMEOUT, refused, request::toString);
        assertNotSame(CommandError.DOES_NOT_FIT, refused, request::toString);
      } catch (RuntimeException | StackOverflowError crash) {
        throw new AssertionError("input " + i + " of batch " + batch + ": " + request, crash);
      }
    }
    return withRows;
  }

  private boolean answer(Args request, TestShards shards, int number, ReplyWriter writer) {
    try (QueryBudget budget = new QueryBudget(memory, TIMEOUT_MS)) {
      DocumentSearch search =
          DocumentSearch.parse(request, 0, shards.definition, QueryDefaults.STANDARD, _ -> {});
      SearchResult result = shards.run(search, budget);
      search.reply(result, writer, number % 3 == 0 ? ReplyShape.MAPS : ReplyShape.ARRAYS);
      if (number % 17 == 0) {
        QueryPlan.of(search.selection(), shards.definition, budget::reserve).replyLines(writer);
      }
      return !result.rows().isEmpty();
    }
  }

  private static TestShards hashes(int count) {
    TestShards shards = new TestShards(count, "i" + SCHEMA.replace("#", ""));
    for (int i = 0; i < TEXTS.length; i++) {
      String text = TEXTS[i].replace("\\\\", "\\");
      String other = TEXTS[(i + 1) % TEXTS.length];
      String blob = vector(i + 1, 2 - i);
      shards.putHash(
          "k" + i,
          "t",
          text,
          "u",
          other,
          "g",
          "red," + text,
          "n",
          Integer.toString(i),
          "p",
          "13,5" + i,
          "e",
          text,
          "x",
          other,
          "v",
          blob,
          "f",
          blob);
    }
    shards.putHash("sparse", "t", "cat");
    return shards;
  }

  private static TestShards json() throws IOException {
    TestShards shards = new TestShards(1, "i ON JSON" + SCHEMA.replaceAll("#(.)", "\\$.$1 AS $1"));
    for (int i = 0; i < TEXTS.length; i++) {
      shards.putJson(
          "k" + i,
          String.format(
              Locale.ROOT,
              "{'t':['%1$s','war'],'u':'%1$s','g':['red','%1$s'],'n':[%2$d,13],'p':'13,5%2$d',"
                  + "'e':'%1$s','v':[%2$d,1],'f':[1,%2$d]}",
              TEXTS[i],
              i));
    }
    shards.putJson("sparse", "{'t':'cat','n':null}");
    return shards;
  }
}
