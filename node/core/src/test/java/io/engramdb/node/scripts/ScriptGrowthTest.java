package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.script.ScriptHost;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The work of a library function grows with its input as it does in Redis. Work is counted twice:
 * as bytes allocated on the Java heap, and as polls of the time limit, which every loop in Lua or
 * Java makes in proportion to its steps.
 */
@NullMarked
class ScriptGrowthTest {

  /** Covers what the JVM allocates for itself while it links and compiles. */
  private static final long TOLERATED_BYTES = 2 << 20;

  private record Work(long bytes, long polls) {
    Work minus(Work other) {
      return new Work(bytes - other.bytes, polls - other.polls);
    }
  }

  private long polls;
  private final ScriptHost scripts = new ScriptHost(() -> ++polls, 16 << 20);
  private final TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1, scripts);

  @AfterEach
  void close() {
    scripts.close();
  }

  /** {@code s} has {@code n} bytes; {@code a} and {@code b} differ only in the middle. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "struct.unpack('dd', s, n - 20)",
        "struct.unpack('sc2Bc0', records, 5)",
        "struct.pack('c4', s)",
        "pcall(struct.unpack, s, '')",
        "cmsgpack.unpack_one(s, n - 5) cmsgpack.unpack_limit(s, 3, 7)",
        "pcall(cjson.decode, s) pcall(cjson.decode, records)",
        "s:find('x', n - 5, true) s:find('x+', -5) s:match('^x', n / 2) s:gmatch('x')()",
        "s:sub(n - 5, n) s:byte(-1) s:rep(0) string.format('%.3s', s)",
        "tostring(s) tonumber(s) assert(s, s) pcall(error, s, 0) redis.status_reply(s)",
        "for _ in pairs({[a] = 1, [b] = 2, [i] = 3}) do end"
      })
  void unusedBytesOfAStringCostNothing(String statement) {
    String setUp =
        """
        local s = ('x'):rep(n)
        local a, b, records = s .. 'a' .. s, s .. 'b' .. s, ('1ab\\0'):rep(n / 4 + 50)
        """;
    expectNoGrowth(loop(setUp, statement, 300, 500), loop(setUp, statement, 100_000, 500));
  }

  /**
   * {@code list} has {@code n} elements, {@code map} as many strings and {@code sparse} numbers.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "cjson.decode(cjson.encode(list))",
        "cjson.decode(cjson.encode(map))",
        "cmsgpack.unpack(cmsgpack.pack(map))",
        "cmsgpack.unpack(cmsgpack.pack(sparse))",
        "for _ in pairs(map) do end",
        "for _ in text:gmatch('%d+') do end",
        "text:gsub('%d+', '<%0>') text:gsub('%d+', tonumber)"
      })
  void eachElementCostsTheSame(String statement) {
    String setUp =
        """
        local list, map, sparse = {}, {}, {}
        for i = 1, n do
          list[i] = 100000 + i * 7919 % 100003
          map['user:' .. list[i]], sparse[list[i]] = 1, 1
        end
        local text = table.concat(list, ' ')
        """;
    expectNoGrowth(loop(setUp, statement, 250, 32), loop(setUp, statement, 8000, 1));
  }

  /** {@code t} has {@code n} keys. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "for _ in pairs(t) do break end",
        "t[-i] = 1 for k, v in pairs(t) do break end t[-i] = nil",
        "for k in pairs(t) do t[k] = i break end",
        "for k in pairs(t) do for j in pairs(t) do assert(j == k) break end break end",
        "local step, state = pairs(t) step(state, (step(state)))",
        "next(t) for k in next, t do break end"
      })
  void loopThatEndsEarlyIgnoresTheOtherKeys(String statement) {
    String setUp = "local t = {} for i = 1, n do t['field' .. i] = i end";
    Work few = loop(setUp, statement, 2, 2000);
    for (int keys : new int[] {100, 128, 1000}) {
      expectNoGrowth(few, loop(setUp, statement, keys, 2000));
    }
  }

  /** The encoder orders the keys anew each time. */
  @Test
  void reusedOrderFollowsEachChangeOfTheKeys() {
    String script =
        """
        local t, weak = {}, setmetatable({}, {__mode = 'v'})
        for round = 1, 1500 do
          local key = 'k' .. math.random(12)
          t[key] = math.random(2) == 1 and round or nil
          local fields, inner, count = {}, 0, 0
          for k, v in pairs(t) do
            for j in pairs(t) do inner = inner + (t[j] and 1) end
            fields[#fields + 1] = '"' .. k .. '":' .. v
          end
          for _ in pairs(t) do count = count + 1 end
          assert('{' .. table.concat(fields, ',') .. '}' == cjson.encode(t))
          assert(count == #fields and inner == count * count)
          weak[key .. round] = {}
          for k, v in pairs(weak) do assert(weak[k] == v) end
        end
        return 1
        """;
    assertEquals(":1", call("EVAL", script, "0"));
  }

  @Test
  void loopThatIgnoresItsKeysKeepsItsMeaning() {
    String script =
        """
        local n = 0
        for _ in pairs({1, nil, 3}) do n = n + 1 end
        for _ in pairs(--[[)]] {a = 1, b = 2} -- )
        ) do n = n + 10 end
        for _, _, _ in pairs(os) do n = n + 100 end
        local function pairs(...) n = n + 1000 * select('#', ...) return ipairs({}) end
        for _ in pairs(n, nil) do end
        for _ in pairs() do end
        return n
        """;
    assertEquals(":2122", call("EVAL", script, "0"));
  }

  @Test
  void registeringAFunctionIgnoresTheOthers() {
    String text =
        """
        #!lua name=l
        for i = 1, %d do redis.register_function('F' .. i, function() end) end
        """;
    measure("FUNCTION", "LOAD", text.formatted(1));
    Work few = measure("FUNCTION", "LOAD", "REPLACE", text.formatted(200));
    Work many = measure("FUNCTION", "LOAD", "REPLACE", text.formatted(2000));
    expectNoGrowth(new Work(10 * few.bytes(), 10 * few.polls()), many);
  }

  @Test
  void loadingALibraryIgnoresTheOthers() {
    String text =
        """
        #!lua name=%s
        for i = 1, %d do redis.register_function('%1$s' .. i, function() end) end
        """;
    measure("FUNCTION", "LOAD", text.formatted("small", 1));
    Work alone = measure("FUNCTION", "LOAD", "REPLACE", text.formatted("small", 1));
    for (int i = 0; i < 100; i++) {
      measure("FUNCTION", "LOAD", text.formatted("other" + i + "_", 400));
    }
    expectNoGrowth(alone, measure("FUNCTION", "LOAD", "REPLACE", text.formatted("small", 1)));
  }

  @Test
  void gsubWithAFunctionNeedsMemoryForItsResultOnly() {
    scripts.start(new MemoryBudget(8 << 20));
    String script =
        "return ('ab'):rep(1e5):gsub('.', {a = 'xy', b = 1}) == ('xy1'):rep(1e5) and 'same'";
    assertEquals("\"same\"", call("EVAL", script, "0"));
  }

  /** Each round drops its keys, which together exceed Lua's memory. */
  @Test
  void longKeysKeepTheirOrderAndAreCollected() {
    scripts.start(new MemoryBudget(16 << 20));
    String script =
        """
        for round = 1, 150 do
          local t, prefix = {}, round .. ('x'):rep(20000)
          for i = 1, 6 do t[prefix .. i * round] = i end
          t[prefix], t.short = 7, 8
          local expected = cjson.encode(t):gsub('"[^"]*":', '')
          for pass = 1, 2 do
            local values = {}
            for _, value in pairs(t) do values[#values + 1] = value end
            assert('{' .. table.concat(values, ',') .. '}' == expected)
          end
        end
        return 1
        """;
    assertEquals(":1", call("EVAL", script, "0"));
  }

  private static void expectNoGrowth(Work small, Work large) {
    String message = small + " for the small input, " + large + " for the large one";
    assertTrue(large.bytes() <= 2 * small.bytes() + TOLERATED_BYTES, message);
    assertTrue(large.polls() <= small.polls() * 1.2 + 10, message);
  }

  /** The work of repeating a statement, without that of its set-up. */
  private Work loop(String setUp, String statement, int size, int rounds) {
    String script =
        "local n = tonumber(ARGV[1]) %s for i = 1, ARGV[2] do %s end".formatted(setUp, statement);
    measure("EVAL", script, "0", "300", "1");
    Work idle = measure("EVAL", script, "0", "" + size, "0");
    return measure("EVAL", script, "0", "" + size, "" + rounds).minus(idle);
  }

  private Work measure(String... request) {
    long pollsBefore = polls;
    long bytes =
        Allocated.by(
            () -> {
              String reply = call(request);
              assertFalse(reply.startsWith("-"), reply);
            });
    return new Work(bytes, polls - pollsBefore);
  }

  private String call(String... request) {
    return shard.execute(TestShard.args(List.of(request))).toString();
  }
}
