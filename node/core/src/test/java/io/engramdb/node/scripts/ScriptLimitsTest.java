package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.script.ScriptHost;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No script escapes the time and memory limits, and the interpreter works afterwards. */
class ScriptLimitsTest {

  private static final String OUT_OF_MEMORY = "exceeded the Lua memory limit";

  private final MemoryBudget budget = new MemoryBudget(16 << 20);
  private long clockNanos;
  private long nanosPerPoll;
  private final ScriptHost scripts = new ScriptHost(() -> clockNanos += nanosPerPoll, 4 << 20);
  private final TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1, scripts);

  @BeforeEach
  void start() {
    scripts.start(budget);
  }

  @AfterEach
  void close() {
    scripts.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return #string.rep('x', 2^40)",
        "local s = 'x' while true do s = s .. s end",
        "local s = ('x'):rep(1e6) return #(s..s..s..s..s..s..s..s..s..s..s..s..s..s)",
        "local t = {} for i = 1, 1e9 do t[i] = i end",
        "local t = {} for i = 1, 1e9 do t['k' .. i] = i end",
        "local t = {} while true do table.insert(t, 1) end",
        "local t while true do pcall(function() while true do t = {t} end end) end",
        "local s, t = ('x'):rep(2e6), {} for i = 1, 99 do t[i] = s:sub(i):upper() end",
        "local s, t = ('x'):rep(1e6), {} for i = 1, 9999 do t[i] = s end table.concat(t)",
        "local s = 'x' while true do pcall(coroutine.wrap(function() s = s .. s end)) end",
        "local t while true do t = {t, cjson.new(), coroutine.create(function() end)} end",
        "pcall(cjson.decode, '[' .. ('{},'):rep(5e5) .. '1]')",
        "pcall(cjson.decode, '[' .. ('1,'):rep(6e5) .. '1]')",
        "local t = {} for i = 1, 1e9 do t[i] = struct.pack('c50000', i .. ('x'):rep(5e4)) end",
        "pcall(cmsgpack.unpack, '\\221\\255\\255\\255\\255' .. ('\\144'):rep(1e6))",
        "return ('x'):rep(1e6):match(('(.'):rep(30) .. '*' .. (')'):rep(30))",
        "loadstring(('f=function() ' .. ('f=function() end '):rep(999) .. 'end '):rep(99))",
        "return #redis.pcall('srandmember', 'set', -2000000)"
      })
  void theMemoryLimitStops(String script) {
    call("SADD", "set", "member");
    expectError(OUT_OF_MEMORY, script);
    assertTrue(budget.usedBytes(MemoryBudget.Use.LUA) < (1 << 20), "memory is given back");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "('a'):rep(99):find(('a*'):rep(30) .. 'b')",
        "pcall(string.gsub, ('a'):rep(99), ('.-'):rep(30) .. 'b', '')",
        "for _ in ('('):rep(1e6):gmatch('%b()') do end",
        "('a'):rep(1e6):find(('a'):rep(1e4) .. 'b', 1, true)",
        "xpcall(function() while true do end end, function() while true do end end)",
        "error(setmetatable({}, {__index = function() while true do end end}).x)",
        "while true do load(function() while true do end end) end",
        "local function f() return f() end f()",
        "table.sort({1, 2}, function() while true do end end)",
        "local t = {} for i = 1, 9 do t[i] = t end return t",
        "local t = {} for i = 1, 9 do t[i] = t end cmsgpack.pack(t)",
        "cjson.encode_sparse_array(false, 0) cjson.encode({[2e9] = 1})"
      })
  void theTimeLimitStops(String script) {
    nanosPerPoll = 100_000_000;
    expectError("ran for too long", script);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local function f() f() end f()",
        "local function f() coroutine.wrap(f)() end f()",
        "local function f() ('x'):gsub('x', f) end f()",
        "local function f() table.sort({1, 2}, f) end f()",
        "tostring(setmetatable({}, {__tostring = tostring}))",
        "local t = setmetatable({}, {__index = function(t, k) return t[k] + 1 end}) return t.x"
      })
  void endlessRecursionIsAnError(String script) {
    expectError("stack overflow", script);
  }

  /** Calls Java at each of the last depths of Lua's stack, where a push could raise an error. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('mget', 'a', 'b')",
        "cjson.encode(cjson.decode(('['):rep(99) .. (']'):rep(99)))",
        "cmsgpack.pack(cmsgpack.unpack(('\\145\\1'):rep(99)))",
        "struct.unpack(('b'):rep(99), ('x'):rep(99))",
        "string.find('x', ('()'):rep(32))",
        "loadstring(('return function() '):rep(50) .. ('end '):rep(50))"
      })
  void javaFunctionsSurviveAFullStack(String statement) {
    String descent = "local n = 0 local function f() pcall(f) n = n + 1 if n < 200 then ";
    assertEquals(":1", call("EVAL", descent + statement + " end end f() return 1", "0"));
  }

  @Test
  void otherExcessesAreErrors() {
    expectError("too complex", "('a'):rep(1e5):find(('a?'):rep(1e5))");
    expectError("syntax levels", "return " + "(".repeat(100_000));
    expectError("out of bounds", "table.insert({}, -2^31, 1)");
    expectError("maximum allowed size", "local s = ('x'):rep(1e5) s:gsub('.', s)");
  }

  @Test
  void garbageDoesNotCountAgainstTheLimit() {
    String script = "collectgarbage('stop') for i = 1, 99 do local s = ('x'):rep(5e5) .. i end";
    assertEquals(":1", call("EVAL", script + " return 1", "0"));
  }

  /** The heap grows through the sizes at which allocator and calls change, in a coroutine. */
  @Test
  void valuesFromJavaSurviveWhileTheHeapGrows() {
    String script =
        """
        local kept, weak = {}, setmetatable({}, {__mode = 'v'})
        return coroutine.wrap(function()
          for i = 1, 2500 do
            redis.call('hset', 'h', 'n', i)
            weak['k' .. i % 20] = {i}
            cmsgpack.pack(weak, cjson.encode(weak))
            local reply = redis.call('hmget', 'h', 'n', 'absent')
            kept[i] = cjson.decode(cjson.encode({reply = reply, pad = i .. ('x'):rep(1500)}))
          end
          for i, each in ipairs(kept) do
            assert(each.reply[1] == tostring(i) and each.pad == i .. ('x'):rep(1500))
          end
          return collectgarbage('count') > 4096
        end)()
        """;
    assertEquals(":1", call("EVAL", script, "0"));
  }

  @Test
  void reportedMemoryOmitsTheGarbageOfASmallHeap() {
    for (int i = 0; i < 200; i++) {
      call("EVAL", "return #ARGV[1]", "0", i + "x".repeat(1000));
    }
    long reported = scripts.reportedBytes();
    assertTrue(reported > 0 && reported < 100 << 10, reported + " bytes");
  }

  @Test
  void theMemoryLimitDiscardsWrites() {
    for (int i = 0; i < 12; i++) {
      call("RPUSH", "list", i + "x".repeat(1 << 20));
    }
    shard.commit();
    String reply = call("EVAL", "redis.pcall('lpop', 'list', 12) return 1", "0");
    assertTrue(reply.startsWith("-OOM"), reply);
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void librariesCannotKeepTheMemoryFull() {
    String header = "#!lua name=l\nlocal t ";
    String fill = "while true do t = {t} end";
    assertTrue(call("FUNCTION", "LOAD", header + fill).contains(OUT_OF_MEMORY));
    call("FUNCTION", "LOAD", header + "redis.register_function('f', function() " + fill + " end)");
    for (int i = 0; i < 2; i++) {
      assertTrue(call("FCALL", "f", "0").contains(OUT_OF_MEMORY));
      assertEquals(":1000000", call("EVAL", "return #('x'):rep(1e6)", "0"));
    }
  }

  @Test
  void storedLibraryThatExceedsTheLimitIsListedAndNamed() {
    String register = "redis.register_function('f', function() return 1 end)";
    String tooLarge = "#!lua name=l\nlocal t = {} for i = 1, 5e6 do t[i] = i end " + register;
    shard.keyspaces().scripts().putLibrary(bytes("l"), bytes(tooLarge));

    String reply = call("FCALL", "f", "0");
    assertTrue(reply.startsWith("-ERR Function not found, and library 'l' could not be"), reply);
    assertTrue(reply.contains(OUT_OF_MEMORY), reply);
    assertTrue(call("FUNCTION", "LIST", "WITHCODE").contains("5e6"));
    assertTrue(call("FUNCTION", "LOAD", "#!lua name=l\n" + register).contains("already exists"));

    call("FUNCTION", "LOAD", "REPLACE", "#!lua name=l\n" + register);
    assertEquals(":1", call("FCALL", "f", "0"));
    assertEquals("-ERR Function not found", call("FCALL", "g", "0"));
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void expectError(String text, String script) {
    String reply = call("EVAL", script, "0");
    assertTrue(reply.startsWith("-") && reply.contains(text), reply);
    assertEquals(":1", call("EVAL", "return coroutine.wrap(function() return 1 end)()", "0"));
  }

  private String call(String... arguments) {
    return shard.execute(TestShard.args(List.of(arguments))).toString();
  }
}
