package io.engramdb.node.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Traverses a table in an order that depends on its keys alone.
 *
 * <p>LuaJIT's order of string keys changes from run to run, but scripts compare and hash what
 * {@code cjson.encode} returns. Here numbers come first, ascending. Strings follow as in a table of
 * Redis that received them alphabetically, so without hash collisions the order is the one of
 * Redis. Tables with keys of other types keep LuaJIT's order.
 */
final class TableOrder {

  private static final int KEY_OVERHEAD_BYTES = 64;

  private final Lua lua;
  private final long stack;
  private final List<Double> numbers = new ArrayList<>();
  private final List<byte[]> strings = new ArrayList<>();
  private final boolean ordered;
  private long reservedBytes;
  private int position;

  /** Prepares the traversal of the table on top of the stack. Needs three free stack slots. */
  TableOrder(Lua lua, long stack) {
    this.lua = lua;
    this.stack = stack;
    ordered = collectKeys();
    if (ordered) {
      numbers.sort(null);
      arrangeStrings();
    }
  }

  /** As {@link Lua#next}, for the table below the key on top, which is nil at first. */
  boolean next() {
    if (!ordered) {
      return lua.next(stack, -2) || finish();
    }
    lua.pop(stack, 1);
    int index = position++;
    if (index < numbers.size()) {
      lua.push(stack, numbers.get(index).doubleValue());
    } else if (index - numbers.size() < strings.size()) {
      lua.push(stack, strings.get(index - numbers.size()));
    } else {
      return finish();
    }
    lua.pushCopy(stack, -1);
    lua.rawGet(stack, -3);
    return true;
  }

  private boolean finish() {
    lua.memory().releaseTo(lua.memory().reservedBytes() - reservedBytes);
    return false;
  }

  private boolean collectKeys() {
    lua.pushNil(stack);
    while (lua.next(stack, -2)) {
      lua.pop(stack, 1);
      lua.limits().check(stack);
      int type = lua.type(stack, -1);
      long bytes = KEY_OVERHEAD_BYTES;
      if (type == Lua.NUMBER) {
        numbers.add(lua.toNumber(stack, -1));
      } else if (type == Lua.STRING) {
        strings.add(lua.bytes(stack, -1));
        bytes += strings.getLast().length;
      } else {
        lua.pop(stack, 1);
        return false;
      }
      lua.memory().reserve(bytes);
      reservedBytes += bytes;
    }
    return true;
  }

  /** A key takes its home slot unless another key is at home there; the loser takes a free one. */
  private void arrangeStrings() {
    if (strings.size() < 2) {
      return;
    }
    strings.sort(
        (first, second) -> {
          lua.limits().check(stack);
          return Arrays.compareUnsigned(first, second);
        });
    byte[][] slots = new byte[Integer.highestOneBit(strings.size() - 1) * 2][];
    BitSet atHome = new BitSet();
    int free = slots.length - 1;
    for (byte[] key : strings) {
      int home = hash(key) & (slots.length - 1);
      byte[] displaced = key;
      if (!atHome.get(home)) {
        atHome.set(home);
        displaced = slots[home];
        slots[home] = key;
      }
      if (displaced != null) {
        while (slots[free] != null) {
          free--;
        }
        slots[free] = displaced;
      }
    }
    strings.clear();
    for (byte[] key : slots) {
      if (key != null) {
        strings.add(key);
      }
    }
  }

  private static int hash(byte[] key) {
    int hash = key.length;
    for (int i = key.length - 1; i >= 0; i--) {
      hash ^= (hash << 5) + (hash >>> 2) + (key[i] & 0xFF);
    }
    return hash;
  }
}
