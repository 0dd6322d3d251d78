package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.security.UserRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cache with 64 MB of data, whose budget and arena leave about 3 MB for requests. */
@NullMarked
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullCacheTest {
  private static final int MB = 1_000_000;

  private final MemoryBudget budget = new MemoryBudget(128 << 20);
  private final LocalServer local =
      new LocalServer(
          TransportChoice.best(), UserRegistry.open(), ConnectionLimits.DEFAULT, null, budget);
  private final RespSocket client = local.connect();
  private int pages;

  FullCacheTest() throws Exception {}

  @AfterEach
  void stop() throws Exception {
    client.close();
    assertEquals(0, local.metrics.evictedClients);
    local.close();
  }

  private void usePolicy(EvictionPolicy policy) throws Exception {
    local.onLoop(
        () -> {
          local.shard().keyspaces().access().policy = policy;
          local.shard().limitMemory(budget.dataLimitBytes());
          return null;
        });
  }

  private long used(Use use) throws Exception {
    return local.onLoop(() -> budget.usedBytes(use));
  }

  private long evictedKeys() throws Exception {
    return local.onLoop(() -> local.shard().keyspaces().stats().evictedKeys);
  }

  /** Adds short strings, which are stored in the arena, until the data take that much. */
  private void fillTo(long bytes, String... options) throws Exception {
    String script =
        "for i = 1, 10 do redis.call('SET', ARGV[1] .. i, ('x'):rep(16000), unpack(ARGV, 2)) end";
    while (used(Use.DATA) < bytes) {
      String call = "EVAL \"" + script + "\" 0 page:" + pages++ + ": " + String.join(" ", options);
      assertEquals("$-1|", client.ask(call));
    }
  }

  private void fill() throws Exception {
    fillTo(budget.dataLimitBytes() - MB, "EX", "100000");
  }

  private static String request(String... words) {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return request.toString();
  }

  private String call(String... words) throws IOException {
    client.send(request(words));
    return client.reply();
  }

  private void assertRuns(String... words) throws IOException {
    String reply = call(words);
    assertFalse(reply.contains("-OOM") || reply.startsWith("-"), () -> words[0] + ": " + reply);
  }

  @ParameterizedTest
  @EnumSource(names = {"ALLKEYS_LRU", "VOLATILE_TTL"})
  @Tag("long")
  void largeValuesReplaceSmallOnes(EvictionPolicy policy) throws Exception {
    usePolicy(policy);
    fill();
    String value = "v".repeat(3 * MB);
    for (int i = 0; i < 20; i++) {
      assertEquals("+OK|", call("SET", "file:" + i, value, "EX", "200000"));
      assertTrue(used(Use.ARENA_SPARE) < budget.dataLimitBytes() / 5 + 4 * MB);
    }
    assertTrue(used(Use.DATA) > budget.dataLimitBytes() * 3 / 4);
    assertEquals("+OK|", call("SET", "largest", "v".repeat(20 * MB)));
  }

  @Test
  void everyWayOfWritingMakesRoom() throws Exception {
    usePolicy(EvictionPolicy.ALLKEYS_LFU);
    String value = "v".repeat(7 * MB);
    for (List<String> words :
        List.of(
            List.of("MSET", "a", value, "b", value),
            List.of("HSET", "a", "field", value),
            List.of("XADD", "a", "*", "field", value),
            List.of("SETRANGE", "a", "" + 15 * MB, "x"),
            List.of("EVAL", "redis.call('INCR', 'b') redis.call('SET', 'a', ARGV[1])", "0", value),
            List.of("EVAL", "redis.call('SET', 'a', ('v'):rep(9000000))", "0"))) {
      fill();
      assertRuns(words.toArray(String[]::new));
      assertRuns("DEL", "a", "b");
    }
    fill();
    assertRuns("MULTI");
    assertRuns("RPUSH", "a", value);
    assertRuns("SADD", "b", value);
    assertEquals("*2|:1|:1|", call("EXEC"));
  }

  @Test
  void readsMakeRoomAndKeepTheirKeys() throws Exception {
    usePolicy(EvictionPolicy.ALLKEYS_RANDOM);
    int length = 14 * MB;
    StringBuilder digits = new StringBuilder();
    new Random(1).ints(length / 5, 10_000, 99_999).forEach(digits::append);
    assertRuns("SET", "report", digits.toString());
    fill();
    assertTrue(call("GET", "report").length() > length);
    fill();
    assertRuns("MULTI");
    assertRuns("GET", "report");
    assertTrue(call("EXEC").startsWith("*1|$" + length));
    fill();
    assertRuns("DUMP", "report");
    assertEquals(":1|", call("EXISTS", "report"));
  }

  @Test
  void aPipelineThatIsSentBeforeAnyReplyIsReadMakesRoom() throws Exception {
    usePolicy(EvictionPolicy.ALLKEYS_LRU);
    fill();
    String value = "v".repeat(2 * MB);
    client.send(request("SET", "a", value, "GET").repeat(14));
    for (int i = 0; i < 14; i++) {
      assertTrue(client.reply().startsWith("$"));
    }
  }

  @Test
  void whatCanNeverFitLeavesTheCache() throws Exception {
    usePolicy(EvictionPolicy.ALLKEYS_LRU);
    fill();
    long evicted = evictedKeys();
    assertTrue(call("SET", "a", "v".repeat(45 * MB)).startsWith("-OOM"));
    assertTrue(call("SETRANGE", "a", "" + 100 * MB, "x").startsWith("-OOM"));
    assertEquals(evicted, evictedKeys());
    assertRuns("SADD", "set", "a".repeat(1000), "b".repeat(1000), "c".repeat(1000));
    assertTrue(call("SRANDMEMBER", "set", "-200000").startsWith("-OOM"));
    assertTrue(used(Use.DATA) > budget.dataLimitBytes() * 3 / 5);
  }

  @Test
  void aRepeatedScriptPublishesOnce() throws Exception {
    usePolicy(EvictionPolicy.ALLKEYS_LRU);
    fill();
    try (RespSocket subscriber = local.connect()) {
      subscriber.ask("SUBSCRIBE news");
      String script = "redis.call('PUBLISH', 'news', 1) redis.call('SET', 'a', ('v'):rep(9000000))";
      assertRuns("EVAL", script, "0");
      assertRuns("PUBLISH", "news", "2");
      assertTrue(subscriber.reply().endsWith("|1|"));
      assertTrue(subscriber.reply().endsWith("|2|"));
    }
  }

  @Test
  void keysStayIfThePolicyCannotFreeEnough() throws Exception {
    usePolicy(EvictionPolicy.VOLATILE_LRU);
    fillTo(2 * MB, "EX", "100000");
    fillTo(60 * MB);
    assertTrue(call("SET", "a", "v".repeat(15 * MB)).startsWith("-OOM"));
    usePolicy(EvictionPolicy.NOEVICTION);
    assertTrue(call("RPUSH", "a", "v".repeat(8 * MB)).startsWith("-OOM"));
    assertTrue(call("SET", "a", "v".repeat(12 * MB)).startsWith("-OOM"));
    assertEquals(0, evictedKeys());
  }
}
