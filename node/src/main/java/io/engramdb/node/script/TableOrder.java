package io.engramdb.node.script;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
  private static final Comparator<NumberKey> ASCENDING =
      Comparator.comparingDouble(NumberKey::number);

  private record NumberKey(int position, double number) {}

  /** {@code prefix} holds the first eight bytes, which decide most comparisons. */
  private record StringKey(int position, long address, int length, long prefix, int hash) {}

  private final Lua lua;
  private final long stack;
  private final LuaLayout.Entries entries;

  /** The positions to visit; null for LuaJIT's order. */
  private final int @Nullable [] order;

  private long reservedBytes;
  private int visited;

  /** Prepares the traversal of the table on top of the stack. Needs two free stack slots. */
  TableOrder(Lua lua, long stack) {
    this.lua = lua;
    this.stack = stack;
    entries = lua.entries(stack, -1);
    order = sortedPositions();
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

  private int @Nullable [] sortedPositions() {
    List<NumberKey> numbers = new ArrayList<>();
    List<StringKey> strings = new ArrayList<>();
    for (int position = 0; position < entries.positions(); position++) {
      if (entries.value(position) == LuaLayout.NIL) {
        continue;
      }
      lua.limits().checkTime();
      lua.memory().reserve(KEY_OVERHEAD_BYTES);
      reservedBytes += KEY_OVERHEAD_BYTES;
      long key = entries.key(position);
      if (LuaLayout.isString(key)) {
        strings.add(stringKey(position, key));
      } else if (LuaLayout.isNumber(key)) {
        numbers.add(new NumberKey(position, LuaLayout.number(key)));
      } else {
        return null;
      }
    }
    numbers.sort(ASCENDING);
    strings.sort(this::compare);
    int[] positions = new int[numbers.size() + strings.size()];
    int count = 0;
    for (NumberKey key : numbers) {
      positions[count++] = key.position();
    }
    for (StringKey key : arrange(strings)) {
      if (key != null) {
        positions[count++] = key.position();
      }
    }
    return positions;
  }

  private StringKey stringKey(int position, long key) {
    long address = LuaLayout.stringAddress(key);
    int length = LuaLayout.stringLength(key);
    if (length > lua.maxBytes()) {
      throw ByteSink.TOO_LONG;
    }
    long prefix = 0;
    int hash = length;
    for (int i = length - 1; i >= 0; i--) {
      int next = LuaApi.byteAt(address + i);
      hash ^= (hash << 5) + (hash >>> 2) + next;
      prefix = (prefix >>> Byte.SIZE) | ((long) next << (Long.SIZE - Byte.SIZE));
    }
    return new StringKey(position, address, length, prefix, hash);
  }

  private int compare(StringKey first, StringKey second) {
    lua.limits().checkTime();
    return first.prefix() != second.prefix()
        ? Long.compareUnsigned(first.prefix(), second.prefix())
        : compareBytes(first, second);
  }

  private static int compareBytes(StringKey first, StringKey second) {
    long a = first.address();
    long b = second.address();
    int common = Math.min(first.length(), second.length());
    long at = MemorySegment.mismatch(LuaApi.MEMORY, a, a + common, LuaApi.MEMORY, b, b + common);
    return at < 0
        ? first.length() - second.length()
        : LuaApi.byteAt(a + at) - LuaApi.byteAt(b + at);
  }

  /** A key takes its home slot unless another key is at home there; the loser takes a free one. */
  private static @Nullable StringKey[] arrange(List<StringKey> sorted) {
    int size = Integer.highestOneBit(Math.max(1, sorted.size() - 1)) * 2;
    @Nullable StringKey[] slots = new StringKey[size];
    int free = size - 1;
    for (StringKey key : sorted) {
      int home = key.hash() & (size - 1);
      StringKey displaced = slots[home];
      if (displaced != null && (displaced.hash() & (size - 1)) == home) {
        displaced = key;
      } else {
        slots[home] = key;
      }
      if (displaced != null) {
        while (slots[free] != null) {
          free--;
        }
        slots[free] = displaced;
      }
    }
    return slots;
  }
}
