package io.engramdb.node.script;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Traverses a table in an order that depends on its keys alone.
 *
 * <p>LuaJIT's order of string keys changes from run to run, but scripts compare and hash what
 * {@code cjson.encode} returns. Here numbers come first, ascending. Strings follow as in a table of
 * Redis that received them alphabetically, so without hash collisions the order is the one of
 * Redis. Tables with keys of other types keep LuaJIT's order.
 *
 * <p>Keys are sorted in place, so no garbage may be collected meanwhile: a weak table could lose
 * them. The table must get no new key during the traversal.
 */
final class TableOrder {

  private static final int KEY_OVERHEAD_BYTES = 64;
  private static final int HASHED_BYTES_PER_CHECK = 4096;
  private static final int FREE = -1;

  private final Lua lua;
  private final long stack;
  private final LuaLayout.Entries entries;

  /** The positions to visit; null for LuaJIT's order. */
  private final int @Nullable [] order;

  private long reservedBytes;
  private int visited;

  /** Prepares the traversal of the table on top of the stack. Needs two free stack slots. */
  TableOrder(Lua lua, long stack) {
    this(lua, stack, null);
  }

  /** With a cache, for a traversal that does not read the bytes of the keys itself. */
  TableOrder(Lua lua, long stack, @Nullable LongKeyCache cache) {
    this.lua = lua;
    this.stack = stack;
    entries = lua.entries(stack, -1);
    order = sortedPositions(cache);
  }

  /** As {@link Lua#next}, for the table below the key on top, which is nil at first. */
  boolean next() {
    lua.pop(stack, 1);
    while (visited < (order == null ? entries.positions() : order.length)) {
      int position = order == null ? visited : order[visited];
      visited++;
      long value = entries.value(position);
      if (value != LuaLayout.NIL) {
        lua.pushValue(stack, entries.key(position));
        lua.pushValue(stack, value);
        return true;
      }
    }
    lua.memory().releaseTo(lua.memory().reservedBytes() - reservedBytes);
    return false;
  }

  private int @Nullable [] sortedPositions(@Nullable LongKeyCache cache) {
    int numbers = 0;
    int count = 0;
    for (int position = 0; position < entries.positions(); position++) {
      if (entries.value(position) != LuaLayout.NIL) {
        long key = entries.key(position);
        if (LuaLayout.isNumber(key)) {
          numbers++;
        } else if (!LuaLayout.isString(key)) {
          return null;
        }
        count++;
      }
    }
    reservedBytes = (long) count * KEY_OVERHEAD_BYTES;
    lua.memory().reserve(reservedBytes);
    int[] positions = new int[count];
    int nextNumber = 0;
    int nextString = numbers;
    for (int position = 0; nextNumber < numbers || nextString < count; position++) {
      if (entries.value(position) != LuaLayout.NIL) {
        boolean isNumber = LuaLayout.isNumber(entries.key(position));
        positions[isNumber ? nextNumber++ : nextString++] = position;
      }
    }
    KeySorter sorter = new KeySorter(lua.limits(), entries, positions, cache);
    sorter.sortNumbers(0, numbers);
    if (count - numbers > 1) {
      sorter.sortStrings(numbers, count);
      arrange(positions, numbers, cache);
    }
    return positions;
  }

  /** The hash that Redis gives a string. */
  static int hash(long string, LuaLimits limits) {
    long address = LuaLayout.stringAddress(string);
    int hash = LuaLayout.stringLength(string);
    for (int end = hash; end > 0; end -= HASHED_BYTES_PER_CHECK) {
      limits.checkTime();
      int start = Math.max(0, end - HASHED_BYTES_PER_CHECK);
      for (int i = end - 1; i >= start; i--) {
        hash ^= (hash << 5) + (hash >>> 2) + LuaApi.byteAt(address + i);
      }
    }
    return hash;
  }

  /**
   * Reorders the sorted strings from an index on. A key takes its home slot unless another key is
   * at home there; the loser takes a free one.
   */
  private void arrange(int[] positions, int from, @Nullable LongKeyCache cache) {
    int size = Integer.highestOneBit(positions.length - from - 1) * 2;
    int[] slots = new int[size];
    Arrays.fill(slots, FREE);
    boolean[] atHome = new boolean[size];
    int free = size - 1;
    for (int i = from; i < positions.length; i++) {
      long key = entries.key(positions[i]);
      int home = (cache == null ? hash(key, lua.limits()) : cache.hash(key)) & (size - 1);
      int loser = positions[i];
      if (!atHome[home]) {
        loser = slots[home];
        slots[home] = positions[i];
        atHome[home] = true;
      }
      if (loser != FREE) {
        while (slots[free] != FREE) {
          free--;
        }
        slots[free] = loser;
      }
    }
    int next = from;
    for (int position : slots) {
      if (position != FREE) {
        positions[next++] = position;
      }
    }
  }
}
