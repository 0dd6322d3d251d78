package io.engramdb.node.script;

import org.jspecify.annotations.NullMarked;

/**
 * Lists the keys of a small table in {@link TableOrder} for {@code pairs}, and reuses the list for
 * any table with the same keys. A loop that ends early then pays only for comparing the keys.
 *
 * <p>A list is a Lua array: the ordered keys from index 1, a nil, and the keys in LuaJIT's order.
 * Index 0 is left to the caller. Lists are weakly referenced, so they count as Lua's memory and
 * each cycle of the collector drops them. A list keeps its strings alive, so equal addresses mean
 * equal strings.
 */
@NullMarked
final class PairsOrder {
  private static final int MAX_KEYS = 128;
  private static final int CACHE_BITS = 8;

  /** Index 1 of the cache belongs to {@link LongKeyCache}. */
  private static final int FIRST_CACHE_INDEX = 2;

  // The stack.
  private static final int TABLE = 1;
  private static final int CACHE = 2;
  private static final int LIST = 3;

  private final Lua lua;
  private final LongKeyCache longKeys;

  /** The keys of the table at hand, in LuaJIT's order. */
  private final long[] keys = new long[MAX_KEYS];

  private int count;
  private int cacheIndex;

  PairsOrder(Lua lua) {
    this.lua = lua;
    longKeys = new LongKeyCache(lua);
  }

  /**
   * {@code ordered_keys(table, weak_cache)}: the list, or nothing if the table has too many keys,
   * or one that is neither a number nor a string.
   */
  int orderedKeys(long stack) {
    while (readKeys(stack)) {
      lua.rawGet(stack, CACHE, cacheIndex);
      if (lua.type(stack, LIST) == Lua.TABLE && hasSameKeys(lua.entries(stack, LIST))) {
        return 1;
      }
      lua.top(stack, CACHE);
      if (pushList(stack)) {
        lua.pushCopy(stack, LIST);
        lua.rawSet(stack, CACHE, cacheIndex);
        return 1;
      }
    }
    return 0;
  }

  private boolean readKeys(long stack) {
    LuaLayout.Entries entries = lua.entries(stack, TABLE);
    int found = 0;
    long sum = 0;
    for (int position = 0; position < entries.positions(); position++) {
      if (entries.value(position) != LuaLayout.NIL) {
        long key = entries.key(position);
        if (found == MAX_KEYS || !(LuaLayout.isString(key) || LuaLayout.isNumber(key))) {
          return false;
        }
        keys[found++] = key;
        sum = Long.rotateLeft(sum, 5) + key;
      }
    }
    count = found;
    long mixed = sum * 0x9E3779B97F4A7C15L;
    cacheIndex = FIRST_CACHE_INDEX + (int) (mixed >>> (Long.SIZE - CACHE_BITS));
    return true;
  }

  private boolean hasSameKeys(LuaLayout.Entries list) {
    if (list.arraySize() != 2 * count + 2) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      if (list.value(count + 2 + i) != keys[i]) {
        return false;
      }
    }
    return true;
  }

  /** Pushes nothing and returns false if the collector has taken keys from a weak table. */
  private boolean pushList(long stack) {
    int expected = count;
    lua.newTable(stack, 2 * count + 1, 0);
    lua.pushCopy(stack, CACHE);
    longKeys.open(stack);
    if (!readKeys(stack) || count != expected) {
      lua.top(stack, CACHE);
      return false;
    }
    lua.pushCopy(stack, TABLE);
    TableOrder order = new TableOrder(lua, stack, longKeys);
    longKeys.close();
    lua.pushNil(stack);
    for (int i = 1; order.next(); i++) {
      lua.pop(stack, 1);
      lua.pushCopy(stack, -1);
      lua.rawSet(stack, LIST, i);
    }
    for (int i = 0; i < count; i++) {
      lua.pushValue(stack, keys[i]);
      lua.rawSet(stack, LIST, count + 2 + i);
    }
    lua.top(stack, LIST);
    return true;
  }
}
