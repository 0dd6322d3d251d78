package io.engramdb.node.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.engramdb.node.base.MemoryBudget;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Limits refuse without a trace, ordinary work fits them, and small edits stay small. */
@NullMarked
class JsonLimitsTest {
  private static final long LARGEST = 64 << 20;

  private final JsonShard shard = new JsonShard(Layout.DEFAULT);

  private static String nested(int depth) {
    return "[".repeat(depth) + "]".repeat(depth);
  }

  private static String array(int size, IntFunction<String> element) {
    return IntStream.range(0, size).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }

  private static String object(int size) {
    String members = array(size, i -> "\"key" + i + "\":" + i);
    return "{" + members.substring(1, members.length() - 1) + "}";
  }

  private static String records(int size) {
    return array(
        size, i -> "{\"id\":" + i + ",\"name\":\"user " + i + "\",\"tags\":[\"a\",\"b\"]}");
  }

  private void set(String document) {
    assertEquals("OK", shard.call("JSON.SET", "k", "$", document));
  }

  private void refused(String code, String... words) {
    JsonDocument before = JsonShard.document(shard.keyspaces, "k");
    int records = shard.log.size();
    Object reply = shard.call(words);
    assertEquals(code, reply instanceof JsonShard.Failure failure ? failure.code() : "no error");
    assertSame(before, JsonShard.document(shard.keyspaces, "k"));
    assertEquals(records, shard.log.size());
  }

  @Test
  void everyEditObeysTheDepthLimit() {
    set("{\"a\":[],\"o\":{}}");
    refused("LIMIT", "JSON.SET", "k", "$", "[".repeat(1_000_000));
    refused("LIMIT", "JSON.SET", "k", "$.a", nested(128));
    refused("LIMIT", "JSON.SET", "k", "$.o.new", nested(127));
    refused("LIMIT", "JSON.MERGE", "k", "$.o", "{\"x\":" + nested(127) + "}");
    refused("LIMIT", "JSON.ARRAPPEND", "k", "$.a", "1", nested(127));
    refused("LIMIT", "JSON.ARRINSERT", "k", "$.a", "0", nested(127));
    assertEquals(List.of(1L), shard.call("JSON.ARRAPPEND", "k", "$.a", nested(126)));
    assertEquals(128L, shard.call("JSON.DEBUG", "DEPTH", "k"));
    JsonParameters.of(shard.limits).jsonDepth = 1;
    assertEquals(List.of(2L), shard.call("JSON.ARRAPPEND", "k", "$.a", "1"));
  }

  @Test
  void theDeepestDocumentAndPathFitASmallStack() throws InterruptedException {
    int depth = JsonParser.MAX_DEPTH;
    JsonParameters.of(shard.limits).jsonDepth = depth;
    String document = "{\"a\":".repeat(depth) + "\"" + "x".repeat(3000) + "\"" + "}".repeat(depth);
    String filters = "[?@".repeat(FilterParser.MAX_NESTING) + "]".repeat(FilterParser.MAX_NESTING);
    List<@Nullable Object> replies = new ArrayList<>();
    Runnable commands =
        () -> {
          set(document);
          replies.add(shard.call("JSON.MERGE", "k", "$", document));
          replies.add(shard.call("JSON.GET", "k"));
          replies.add(shard.call("JSON.TYPE", "k", "$[?@==$.a]"));
          replies.add(shard.call("JSON.TYPE", "k", "$" + "[::-1,*]".repeat(depth - 130) + filters));
          replies.add(shard.call("JSON.STRAPPEND", "k", "..a", "\"y\""));
        };
    Thread thread = new Thread(null, commands, "small stack", 1 << 20);
    thread.start();
    thread.join();
    assertEquals(List.of("OK", document, List.of("object"), List.of("object"), 3001L), replies);
  }

  @Test
  void everyEditObeysTheSizeLimit() {
    String document = "{\"s\":\"\",\"a\":[1,2,3,4],\"n\":9,\"b\":true}";
    set(document);
    JsonParameters.of(shard.limits).jsonDocumentBytes = document.length();
    refused("LIMIT", "JSON.SET", "k", "$", document.replace("9", "10"));
    refused("LIMIT", "JSON.SET", "k", "$.a[*]", "10");
    refused("LIMIT", "JSON.MERGE", "k", "$", "{\"z\":1}");
    refused("LIMIT", "JSON.STRAPPEND", "k", "$.s", "\"x\"");
    refused("LIMIT", "JSON.ARRAPPEND", "k", "$.a", "1");
    refused("LIMIT", "JSON.NUMINCRBY", "k", "$.n", "1");
    refused("LIMIT", "JSON.TOGGLE", "k", "$.b");
    refused("LIMIT", "JSON.MSET", "other", "$", "1", "k", "$.n", "1", "k", "$.z", "1");
    assertEquals(0L, shard.call("EXISTS", "other"));
    JsonParameters.of(shard.limits).jsonDocumentBytes = 5;
    assertEquals("8", shard.call("JSON.NUMINCRBY", "k", "n", "-1"));
    assertEquals(1L, shard.call("JSON.DEL", "k", "$.a"));
  }

  @Test
  void aFailureAtALaterMatchChangesNothing() {
    set("[1,9223372036854775807,[1,2],[]]");
    refused("OVERFLOW", "JSON.NUMINCRBY", "k", "$[*]", "1");
    refused("OUTOFBOUNDARIES", "JSON.ARRINSERT", "k", "$[*]", "1", "0");
    refused("NONEXISTENT", "JSON.MSET", "k", "$[0]", "5", "k", "$.x.y", "1");
  }

  @Test
  void aRefusalOfMemoryHalfwayChangesNothing() {
    set(records(30_000));
    shard.memory.charge(MemoryBudget.Use.EFFECTS, shard.memory.availableBytes() - (2 << 20));
    refused("OOM", "JSON.MSET", "other", "$", "1", "k", "$[0].id", "7", "k", "$[*].id", "7");
    refused("OOM", "JSON.NUMINCRBY", "k", "$..id", "1");
    assertEquals(0L, shard.call("EXISTS", "other"));
    assertEquals("[1]", shard.call("JSON.NUMINCRBY", "k", "$[0].id", "1"));
  }

  @Test
  void pathsThatWouldRunTooLongAreRefused() {
    set(nested(100));
    refused("LIMIT", "JSON.GET", "k", "$" + "..*".repeat(12) + ".x");
    refused("LIMIT", "JSON.DEL", "k", "$" + "[0,0,0,0]".repeat(20));
    refused("LIMIT", "JSON.GET", "k", "$" + "..[?@".repeat(12) + ".x" + "]".repeat(12));
    refused("LIMIT", "JSON.GET", "k", "$[?" + "(".repeat(100_000));
    set("[\"" + "a".repeat(200_000) + "\"]");
    refused("LIMIT", "JSON.GET", "k", "$[" + "0,".repeat(10_000) + "0]");
    refused("LIMIT", "JSON.GET", "k", "$[?@=~'((a{1000}){1000}){1000}']");
    refused("LIMIT", "JSON.GET", "k", "$[?@=~'(((){9999}){9999}){9999}']");
    refused("LIMIT", "JSON.GET", "k", "$[?@=~'(a?){9000}b']");
    refused("LIMIT", "JSON.GET", "k", "$[?@=~'" + "(".repeat(5000) + "']");
    assertEquals("[]", shard.call("JSON.GET", "k", "$[?@=~'^(a|aa)*(a+)+b']"));
    set(nested(100));
    refused("LIMIT", "JSON.GET", "k", "INDENT", " ".repeat(100_000));
  }

  /** Each gets only its document's share of the allowance for 64 MB, so it fits that size too. */
  @Test
  void ordinaryPathsFitTheLargestDocument() {
    Map<String, List<String>> pathsByDocument =
        Map.of(
            records(5000),
            List.of(
                "$..name",
                "$[::-1].id",
                "$..[?@.id==5]",
                "$[?@.id>5 && @.id<9 || @.name=='x' || @.tags[*]=='c']",
                "$[?@.id==$[-1].id]",
                "$[?@.name=~'^user.*99$']"),
            array(50_000, i -> "" + i % 10),
            List.of("$[?@>9]", "$..name"));
    pathsByDocument.forEach(
        (document, paths) -> {
          set(document);
          Json root = JsonShard.document(shard.keyspaces, "k").root();
          for (String text : paths) {
            Budget budget = new Budget(Layout.DEFAULT, _ -> {}, true);
            JsonPath path = JsonPath.compile(text.getBytes(StandardCharsets.UTF_8));
            budget.allowInput(LARGEST);
            budget.step(Budget.allowance(LARGEST) * (LARGEST - root.textBytes()) / LARGEST);
            List<Json> found =
                new Evaluation(path, root, budget).values(path.segments, root, Integer.MAX_VALUE);
            assertTrue(TextFormat.array(found, budget).isArray(), text);
          }
        });
  }

  @Test
  void theAllowanceStopsGrowingUpToTheLargestDocument() {
    assertEquals(Budget.allowance(4 << 20), Budget.allowance(LARGEST));
    assertTrue(Budget.allowance(LARGEST) <= 160_000_000);
    Budget replay = Budget.unlimited();
    replay.step(1000 * Budget.allowance(LARGEST));
    assertTrue(replay.hasSteps(Budget.allowance(LARGEST)));
  }

  @Test
  void documentsTakeAtMostHalfAsMuchAgainAsTheirText() {
    for (String document :
        List.of(
            records(20),
            records(60),
            records(20_000),
            object(1000),
            object(60_000),
            array(300_000, i -> "" + i % 10),
            "\"" + "x".repeat(1_100_000) + "\"")) {
      set(document);
      checkMemory();
    }
    set(records(20_000));
    shard.call("JSON.DEL", "k", "$[?!match(@.name,'.*00')]");
    checkMemory();
  }

  private void checkMemory() {
    JsonDocument document = JsonShard.document(shard.keyspaces, "k");
    long textBytes = document.root().textBytes();
    assertTrue(document.sizeBytes() <= 1.5 * textBytes, document.sizeBytes() + " for " + textBytes);
  }

  @Test
  void aSmallEditOfALargeDocumentAllocatesAndLogsLittle() {
    set(
        "{\"a\":%s,\"o\":%s,\"s\":\"%s\"}"
            .formatted(records(20_000), object(60_000), "x".repeat(1 << 20)));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (String edit :
        List.of(
            "NUMINCRBY k $.a[12345].id 1",
            "NUMINCRBY k $.o.key54321 1",
            "SET k $.o.new 1",
            "DEL k $.o.new",
            "MERGE k $.o {\"key7\":null,\"other\":1}",
            "ARRINSERT k $.a 9999 1",
            "ARRPOP k $.a 0",
            "ARRTRIM k $.a 2000 -2000",
            "STRAPPEND k $.s \"y\"")) {
      String[] words = ("JSON." + edit).split(" ", -1);
      // The first run loads classes.
      assertFalse(shard.call(words) instanceof JsonShard.Failure, edit);
      long before = threads.getCurrentThreadAllocatedBytes();
      shard.call(words);
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(allocated < 32 << 10, edit + " allocated " + allocated);
      assertTrue(shard.log.getLast().length < 200, edit);
    }
  }
}
