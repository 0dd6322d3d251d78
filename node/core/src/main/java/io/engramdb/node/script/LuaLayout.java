package io.engramdb.node.script;

import static io.engramdb.node.script.LuaApi.byteAt;
import static io.engramdb.node.script.LuaApi.intAt;
import static io.engramdb.node.script.LuaApi.longAt;
import static io.engramdb.node.script.LuaApi.setLong;

/**
 * Reads and writes LuaJIT's data structures in place, which is several times cheaper than a call of
 * its C interface. No other class knows an offset or a tag.
 *
 * <p>The layout is that of {@code lj_obj.h} with 64-bit references, the same on all supported
 * platforms. {@link LuaNativeLibrary} accepts only the build named by {@link #VERSION_SYMBOL}, and
 * {@code LuaLayoutTest} compares this class with the C interface.
 *
 * <p>A <em>value</em> is 64 bits: a double, or a NaN that holds a tag and an address. A value does
 * not keep its object alive. A <em>slot</em> is the address of a value.
 */
final class LuaLayout {

  static final String VERSION_SYMBOL = "luaJIT_version_2_1_1723675123";

  static final int SLOT_BYTES = 8;

  private static final int TAG_SHIFT = 47;
  private static final long ADDRESS_MASK = (1L << TAG_SHIFT) - 1;

  // The complement of a value's upper 17 bits.
  private static final int TAG_NIL = 0;
  private static final int TAG_FALSE = 1;
  private static final int TAG_TRUE = 2;
  private static final int TAG_LIGHT_USERDATA = 3;
  private static final int TAG_STRING = 4;
  private static final int TAG_THREAD = 6;
  private static final int TAG_FUNCTION = 8;
  private static final int TAG_TABLE = 11;
  private static final int TAG_USERDATA = 12;

  /** A 32-bit integer. Only the ARM builds use this second form of a number. */
  private static final int TAG_INTEGER = 13;

  static final long NIL = ~((long) TAG_NIL << TAG_SHIFT);
  static final long FALSE = ~((long) TAG_FALSE << TAG_SHIFT);
  static final long TRUE = ~((long) TAG_TRUE << TAG_SHIFT);

  /** The only NaN that is a number. Any other could be read as an object. */
  private static final long NAN = 0xFFF8_0000_0000_0000L;

  // lua_State
  private static final int THREAD_GLOBAL = 16;
  private static final int THREAD_BASE = 32;
  private static final int THREAD_TOP = 40;
  private static final int THREAD_LIMIT = 48;

  // global_State
  private static final int GLOBAL_ALLOCATOR = 0;
  private static final int GLOBAL_USED_BYTES = 16;
  private static final int GLOBAL_THRESHOLD = 24;

  // GCstr
  private static final int STRING_LENGTH = 20;
  private static final int STRING_BYTES = 24;

  // GCtab
  private static final int TABLE_COLOR = 8;
  private static final int TABLE_ARRAY = 16;
  private static final int TABLE_METATABLE = 32;
  private static final int TABLE_NODES = 40;
  private static final int TABLE_ARRAY_SIZE = 48;
  private static final int TABLE_NODE_MASK = 52;
  private static final int BLACK = 4;

  // Node
  private static final int NODE_KEY = 8;
  private static final int NODE_BYTES = 24;

  // GCfuncC, whose value is two slots below its first argument
  private static final int FUNCTION_UPVALUES = 48;

  /**
   * The positions of a table, in the order of {@code next}: the array part, then the hash part.
   * Valid until a key is added.
   */
  record Entries(long array, int arraySize, long nodes, int positions) {

    /** {@link #NIL} if the position is empty. */
    long value(int position) {
      return longAt(position < arraySize ? array + (long) position * SLOT_BYTES : node(position));
    }

    /** The key at a position that is not empty. */
    long key(int position) {
      return position < arraySize ? valueOf(position) : longAt(node(position) + NODE_KEY);
    }

    private long node(int position) {
      return nodes + (long) (position - arraySize) * NODE_BYTES;
    }
  }

  private LuaLayout() {}

  // --- values

  /** One of the type constants of {@link Lua}. */
  static int type(long value) {
    return switch (tag(value)) {
      case TAG_NIL -> Lua.NIL;
      case TAG_FALSE, TAG_TRUE -> Lua.BOOLEAN;
      case TAG_LIGHT_USERDATA -> Lua.LIGHT_USERDATA;
      case TAG_STRING -> Lua.STRING;
      case TAG_THREAD -> Lua.THREAD;
      case TAG_FUNCTION -> Lua.FUNCTION;
      case TAG_TABLE -> Lua.TABLE;
      case TAG_USERDATA -> Lua.USERDATA;
      default -> Lua.NUMBER;
    };
  }

  static boolean isNumber(long value) {
    return Integer.compareUnsigned(tag(value), TAG_INTEGER) >= 0;
  }

  static boolean isString(long value) {
    return tag(value) == TAG_STRING;
  }

  static boolean isTrue(long value) {
    return Integer.compareUnsigned(tag(value), TAG_FALSE) > 0;
  }

  static double number(long value) {
    return tag(value) == TAG_INTEGER ? (int) value : Double.longBitsToDouble(value);
  }

  static long valueOf(double number) {
    return Double.isNaN(number) ? NAN : Double.doubleToRawLongBits(number);
  }

  /** The address of a string's bytes, which a zero follows. */
  static long stringAddress(long string) {
    return object(string) + STRING_BYTES;
  }

  static int stringLength(long string) {
    return intAt(object(string) + STRING_LENGTH);
  }

  private static int tag(long value) {
    return ~(int) (value >> TAG_SHIFT);
  }

  private static long object(long value) {
    return value & ADDRESS_MASK;
  }

  // --- tables

  static Entries entries(long table) {
    long address = object(table);
    int arraySize = intAt(address + TABLE_ARRAY_SIZE);
    return new Entries(
        longAt(address + TABLE_ARRAY),
        arraySize,
        longAt(address + TABLE_NODES),
        arraySize + intAt(address + TABLE_NODE_MASK) + 1);
  }

  /** The slot of an element; 0 if the index is outside the array part. */
  static long arraySlot(long table, int index) {
    long address = object(table);
    return index >= 0 && index < intAt(address + TABLE_ARRAY_SIZE)
        ? longAt(address + TABLE_ARRAY) + (long) index * SLOT_BYTES
        : 0;
  }

  static boolean hasHashPart(long table) {
    return intAt(object(table) + TABLE_NODE_MASK) != 0;
  }

  static boolean hasMetatable(long table) {
    return longAt(object(table) + TABLE_METATABLE) != 0;
  }

  /** Whether the collector has traversed the table, so that only the C interface may write it. */
  static boolean needsWriteBarrier(long table) {
    return (byteAt(object(table) + TABLE_COLOR) & BLACK) != 0;
  }

  // --- stacks, which move when they grow or shrink

  /** The slot of index 1. */
  static long base(long stack) {
    return longAt(stack + THREAD_BASE);
  }

  /** The first free slot. */
  static long top(long stack) {
    return longAt(stack + THREAD_TOP);
  }

  static void setTop(long stack, long slot) {
    setLong(stack + THREAD_TOP, slot);
  }

  /** The stack has to grow when its top reaches this slot. */
  static long limit(long stack) {
    return longAt(stack + THREAD_LIMIT);
  }

  /** The first upvalue of the running C function. */
  static long firstUpvalue(long stack) {
    return longAt(object(longAt(base(stack) - 2 * SLOT_BYTES)) + FUNCTION_UPVALUES);
  }

  // --- the state that all stacks share

  static long global(long stack) {
    return longAt(stack + THREAD_GLOBAL);
  }

  static void setAllocator(long global, long function) {
    setLong(global + GLOBAL_ALLOCATOR, function);
  }

  static long usedBytes(long global) {
    return longAt(global + GLOBAL_USED_BYTES);
  }

  /** The used bytes at which an allocation runs the collector. */
  static long collectorThreshold(long global) {
    return longAt(global + GLOBAL_THRESHOLD);
  }

  static void setCollectorThreshold(long global, long bytes) {
    setLong(global + GLOBAL_THRESHOLD, bytes);
  }
}
