package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.script.ScriptHost;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scripts without measure; for time there is a clock on which each look takes 10 ms. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RunawayScriptTest {

  private final AtomicLong clockNanos = new AtomicLong();
  private static final int MAX_BYTES = 1 << 18;

  /** What happens at each look at the clock. */
  private Runnable meanwhile = () -> {};

  private final ScriptHost scripts = new ScriptHost(this::look, MAX_BYTES);
  private final TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1, scripts);

  private long look() {
    meanwhile.run();
    return clockNanos.addAndGet(10_000_000L);
  }

  private String eval(String script) {
    return shard.execute(TestShard.args(List.of("EVAL", script, "0"))).toString();
  }

  private void expectEnded(String script) {
    String reply = eval(script);
    assertTrue(reply.contains("ran for too long"), reply);
    assertEquals(":1", eval("return 1"), "the next script has its own time");
  }

  @Test
  void anEndlessLoopIsEnded() {
    expectEnded("while true do end");
  }

  @Test
  void whoCatchesTheErrorGetsNoFurther() {
    expectEnded("while true do pcall(function() while true do end end) end");
    expectEnded("while true do xpcall(function() while true do end end, tostring) end");
  }

  /** At the depth at which nothing can be called any more, nothing could be looked at either. */
  @Test
  void anEndlessDescentIsEnded() {
    String descent = "local function f() while true do %s end end f()";
    for (String call :
        List.of(
            "pcall(f)",
            "xpcall(f, tostring)",
            "coroutine.resume(coroutine.create(f))",
            "pcall(string.gsub, 'x', 'x', f)",
            "pcall(table.sort, {1, 2}, f)")) {
      String reply = eval(descent.formatted(call));
      assertTrue(
          reply.contains("ran for too long") || reply.contains("stack overflow"),
          call + ": " + reply);
      assertEquals(":1", eval("return 1"), "the next script has its own time");
    }
  }

  @Test
  void aCoroutineIsEndedToo() {
    String endless = "coroutine.wrap(function() while true do end end)";
    expectEnded("local c = " + endless + " c()");
    expectEnded("while true do local c = " + endless + " pcall(c) end");
  }

  /** Lua's strings are outside of the heap; what comes into it is bounded. */
  @Test
  void nothingHugeLeavesAScript() {
    String huge = "string.rep('x', " + (MAX_BYTES + 1) + ")";
    String half = "string.rep('x', " + MAX_BYTES / 2 + ")";
    for (String script :
        List.of(
            "return " + huge,
            "local h = " + half + " return {h, h, h}",
            "return redis.call('set', 'k', " + huge + ")",
            "local h = " + half + " return redis.call('mset', 'a', h, 'b', h, 'c', h)",
            "return redis.sha1hex(" + huge + ")",
            "local h = " + half + " return #cjson.encode({h, h, h})",
            "local h = " + half + " return #cmsgpack.pack(h, h, h)",
            "error(" + huge + ")")) {
      String reply = eval(script);
      assertTrue(reply.startsWith("-ERR string exceeds maximum allowed size"), script + reply);
    }
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void whatAScriptHasWrittenStaysIfItsAnswerIsHuge() {
    for (String end : List.of("return ", "error(")) {
      String close = end.endsWith("(") ? ")" : "";
      String reply =
          eval(
              "redis.call('incr', 'k') "
                  + (end + "string.rep('x', " + (MAX_BYTES + 1) + ")" + close));
      assertTrue(reply.startsWith("-ERR string exceeds maximum allowed size"), reply);
      assertEquals(List.of("INCR k"), shard.commit());
    }
  }

  @Test
  void theEffectsOfAScriptAreBounded() {
    String reply =
        eval("for i = 1, 100 do redis.call('set', i, string.rep('x', 100000)) end return 'all'");
    assertTrue(reply.startsWith("-OOM command not allowed"), reply);
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void whatItHasWrittenHoldsTogetherIfOthersAreAnsweredMeanwhile() {
    AtomicLong answered = new AtomicLong();
    meanwhile =
        () -> {
          if (shard.keyspaces().keyCount() == 2) {
            shard.answerMeanwhile(Args.of("UNWATCH"));
            answered.incrementAndGet();
          }
        };
    eval("redis.call('mset', 'a', 1, 'b', 2) redis.call('incr', 'a') for i = 1, 1e4 do end");
    assertTrue(answered.get() > 0, "nobody was answered");
    assertEquals(List.of(List.of("MSET a 1 b 2", "INCR a")), shard.commitRuns());
  }

  @Test
  void theTimeLimitDiscardsWrites() {
    String reply = eval("redis.call('set', 'k', 'v') while true do end");
    assertTrue(reply.contains("ran for too long"), reply);
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void unpackIsBounded() {
    String reply = eval("return {unpack({1,2,3},0,2147483647)}");
    assertTrue(reply.contains("too many results to unpack"), reply);
  }
}
