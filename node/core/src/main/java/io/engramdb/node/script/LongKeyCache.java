package io.engramdb.node.script;

import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the hashes of long string keys and how they compare, so that the cost of {@code pairs}
 * does not grow with the length of a table's keys.
 *
 * <p>The results are in a Lua table that is only weakly referenced. It therefore counts as Lua's
 * memory, and each cycle of the collector drops it. Reading the keys again costs no more than the
 * allocations that started the cycle. The table maps a string to its id and hash, and a pair of ids
 * to their comparison. Only {@link #open} may run the collector.
 */
@NullMarked
final class LongKeyCache {

  /** Shorter keys are read each time. */
  static final int MIN_KEY_BYTES = 128;

  /** An id and a hash together are exact in a double. */
  private static final int ID_BITS = 21;

  /** Leaves ids for all keys of one more traversal. */
  private static final int MAX_IDS = 1 << (ID_BITS - 1);

  private final Lua lua;
  private long stack;
  private int table;
  private int ids;

  LongKeyCache(Lua lua) {
    this.lua = lua;
  }

  /** Pushes the cache's table. The table on top of the stack has weak values and holds it. */
  void open(long newStack) {
    stack = newStack;
    int holder = lua.top(stack);
    table = holder + 1;
    lua.rawGet(stack, holder, 1);
    if (lua.type(stack, table) == Lua.NIL || ids >= MAX_IDS) {
      lua.pop(stack, 1);
      lua.newTable(stack, 0, 0);
      lua.pushCopy(stack, table);
      lua.rawSet(stack, holder, 1);
      ids = 0;
    }
  }

  /** Overwrites the table's slot with the values above it: a stale slot could keep it alive. */
  void close() {
    lua.remove(stack, table);
  }

  /** As {@link TableOrder#hash}. */
  int hash(long string) {
    return LuaLayout.stringLength(string) < MIN_KEY_BYTES
        ? TableOrder.hash(string, lua.limits())
        : (int) idAndHash(string);
  }

  /** Compares two long strings by their unsigned bytes. */
  int compare(long first, long second) {
    long pair =
        ((idAndHash(first) >>> Integer.SIZE) << ID_BITS) | (idAndHash(second) >>> Integer.SIZE);
    return (int)
        computeIfAbsent(LuaLayout.valueOf((double) pair), () -> compareBytes(first, second));
  }

  private long idAndHash(long string) {
    return computeIfAbsent(
        string,
        () ->
            ((long) ++ids << Integer.SIZE)
                | Integer.toUnsignedLong(TableOrder.hash(string, lua.limits())));
  }

  private long computeIfAbsent(long key, LongSupplier computation) {
    lua.pushValue(stack, key);
    lua.rawGet(stack, table);
    boolean known = lua.type(stack, -1) == Lua.NUMBER;
    long result = known ? (long) lua.toNumber(stack, -1) : computation.getAsLong();
    lua.pop(stack, 1);
    if (!known) {
      lua.pushValue(stack, key);
      lua.push(stack, (double) result);
      lua.rawSet(stack, table);
    }
    return result;
  }

  private int compareBytes(long first, long second) {
    lua.limits().checkTime();
    long a = LuaLayout.stringAddress(first);
    long b = LuaLayout.stringAddress(second);
    int common = Math.min(LuaLayout.stringLength(first), LuaLayout.stringLength(second));
    long at = MemorySegment.mismatch(LuaApi.MEMORY, a, a + common, LuaApi.MEMORY, b, b + common);
    return at < 0
        ? LuaLayout.stringLength(first) - LuaLayout.stringLength(second)
        : LuaApi.byteAt(a + at) - LuaApi.byteAt(b + at);
  }
}
