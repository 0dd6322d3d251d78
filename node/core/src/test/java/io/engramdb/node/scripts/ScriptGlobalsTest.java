package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.script.ScriptHost;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The globals that a chunk's environment caches behave like all others. */
class ScriptGlobalsTest {

  private final ScriptHost scripts = new ScriptHost();
  private final TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1, scripts);

  @AfterEach
  void close() {
    scripts.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s = 1",
        "%s --[[ comment ]]\n= 1",
        "local a %s, a = 1, 2",
        "local a a, %s = 1, 2",
        "local a = 1. %s = 1",
        "local a = '\\'' %s = 1",
        "local function f(...) local a = ... %s = 1 end f()",
        "function %s() end",
        "do local %1$s = 1 end %1$s = 1",
        "_G.%s = 1",
        "loadstring('%s = 1')()"
      })
  void assignmentsAreRefused(String form) {
    for (String name : List.of("redis", "KEYS", "tonumber", "__lua51_results", "unknown")) {
      String statement = form.formatted(name);
      expectError("readonly table", call("EVAL", statement, "0"));
      load("redis.register_function('f', function() " + statement + " end)");
      expectError("readonly table", call("FCALL", "f", "0"));
    }
    assertEquals(":7", call("EVAL", "return tonumber(redis.call('incrby', KEYS[1], 7))", "1", "k"));
  }

  @Test
  void everyEnvironmentShowsTheCurrentArguments() {
    String script = "return ARGV[1] + _G.ARGV[1] + loadstring('return ARGV[1]')()";
    assertEquals(":3", call("EVAL", script, "0", "1"));
    assertEquals(":6", call("EVAL", script, "0", "2"));
    assertEquals(":9", call("EVAL", "local a, b = ARGV, 0 " + script, "0", "3"));
  }

  @Test
  void aLibraryLoadsWithoutTheGlobalsOfEarlierCalls() {
    for (int round = 0; round < 2; round++) {
      load("redis.register_function('f', function() return tonumber('5') end)");
      assertEquals(":5", call("FCALL", "f", "0"));
      expectError("variable 'tonumber'", load("tonumber('5')"));
      expectError("variable 'call'", load("redis.call('ping')"));
      assertEquals(":5", call("FCALL", "f", "0"));
    }
    load("redis.register_function('f', function() return KEYS end)");
    expectError("variable 'KEYS'", call("FCALL", "f", "0"));
  }

  private String load(String code) {
    return call("FUNCTION", "LOAD", "REPLACE", "#!lua name=library\n" + code);
  }

  private static void expectError(String text, String reply) {
    assertTrue(reply.startsWith("-") && reply.contains(text), reply);
  }

  private String call(String... arguments) {
    return shard.execute(TestShard.args(List.of(arguments))).toString();
  }
}
