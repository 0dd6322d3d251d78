package io.engramdb.node.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.engine.value.ValueLimits;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class DeclaredKeysProofTest {
  private static final CommandTable TABLE = table();

  private static CommandTable table() {
    CommandTable.Builder builder = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits()).forEach(family -> family.register(builder));
    return builder.build();
  }

  private static boolean holds(String source, boolean hasTags) {
    return DeclaredKeysProof.holdsForScript(Bytes.utf8(source), hasTags, TABLE::resolve);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return redis.error_reply('no') -- redis.call('get', 'a')",
        "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(\"del\", KEYS[1]) end",
        "local key = KEYS[1] if key == '' then return end server.pcall('set', key, ARGV[1] .. 'x')",
        "local n, a, b = tonumber(ARGV[1]), KEYS[1], KEYS[2]; redis.call('rpoplpush', a, b)",
        "for i = 1, #KEYS do redis.call('hset', KEYS[i], unpack(ARGV)) end"
      })
  void aScriptWithOnlyDeclaredKeysIsProven(String source) {
    assertTrue(holds(source, false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('get', 'a')",
        "redis.call('get', ARGV[1])",
        "redis.call('get', KEYS[1] .. 'x' and 'a')",
        "redis.call('get', KEYS[1]:upper())",
        "redis.call('get', KEYS[2] or 'a')",
        "redis.call('del', KEYS[1], 'a')",
        "redis.call('rename' .. 'nx', KEYS[1], 'a')",
        "redis.call('move', KEYS[1], 1)",
        "redis.call('sort', KEYS[1], 'by', '*')",
        "redis.call('dbsize')",
        "redis.call(unpack(ARGV))",
        "pcall(redis.call, 'get', 'a')",
        "local r = redis r.call('get', 'a')",
        "_G['redis'].call('get', 'a')",
        "loadstring(ARGV[1])()",
        "KEYS[1] = 'a' redis.call('get', KEYS[1])",
        "KEYS[1], ARGV[1] = 'a' redis.call('get', KEYS[1])",
        "table.insert(KEYS, 'a') redis.call('get', KEYS[2])",
        "local KEYS = ARGV redis.call('get', KEYS[1])",
        "local k = 'x' .. KEYS[1] redis.call('get', k)",
        "local k = KEYS[1] k = 'a' redis.call('get', k)",
        "local j, k = KEYS[1], 'a' redis.call('get', k)",
        "local k = KEYS[1] for _, k in ipairs(ARGV) do redis.call('get', k) end",
        "local k, t = KEYS[1], {} function t.f(_, k) redis.call('get', k) end t.f(1, 'a')",
        "redis.call('get', KEYS[",
        "redis.call('"
      })
  void anyOtherScriptIsUnproven(String source) {
    assertFalse(holds(source, false));
    assertFalse(holds(source, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('get', KEYS[1] .. ':' .. tostring(ARGV[1]))",
        "local k = KEYS[1] .. 'x' redis.call('del', k, k .. 'y')"
      })
  void aSuffixNeedsAHashTag(String source) {
    assertFalse(holds(source, false));
    assertTrue(holds(source, true));
  }

  @ParameterizedTest
  @CsvSource({"x{a}y, true", "a, false", "{}{a}, false", "}{a, false"})
  void onlyTheFirstBracesMakeATag(String key, boolean expected) {
    assertEquals(expected, SlotHash.hasTag(Args.of(key, "}"), 0));
  }
}
