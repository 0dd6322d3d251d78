package io.engramdb.node.script;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Arrays;

/**
 * The functions of Lua's C interface, called through the JDK's foreign function API.
 *
 * <p>The supported 64-bit platforms pass integers and pointers in the same registers and ignore
 * surplus arguments, so one signature serves nearly all functions. Linking each by itself would
 * delay the first script. Callers narrow a C {@code int} result with a cast.
 */
enum LuaApi {
  CHECKSTACK("lua_checkstack"),
  CLOSE("lua_close"),
  CREATETABLE("lua_createtable"),
  GC("lua_gc"),
  GETALLOCF("lua_getallocf"),
  GETHOOK("lua_gethook"),
  GETINFO("lua_getinfo"),
  GETMETATABLE("lua_getmetatable"),
  GETSTACK("lua_getstack"),
  INSERT("lua_insert"),
  ISNUMBER("lua_isnumber"),
  LOADX("lua_loadx"),
  NEWUSERDATA("lua_newuserdata"),
  NEXT("lua_next"),
  OBJLEN("lua_objlen"),
  PCALL("lua_pcall"),
  PUSHCCLOSURE("lua_pushcclosure"),
  PUSHLIGHTUSERDATA("lua_pushlightuserdata"),
  PUSHLSTRING("lua_pushlstring"),
  PUSHNIL("lua_pushnil"),
  PUSHVALUE("lua_pushvalue"),
  RAWEQUAL("lua_rawequal"),
  RAWGET("lua_rawget"),
  RAWGETI("lua_rawgeti"),
  RAWSET("lua_rawset"),
  RAWSETI("lua_rawseti"),
  REMOVE("lua_remove"),
  SETHOOK("lua_sethook"),
  SETMETATABLE("lua_setmetatable"),
  SETTOP("lua_settop"),
  TOLSTRING("lua_tolstring"),
  TONUMBER("lua_tonumber"),
  TOUSERDATA("lua_touserdata"),
  TYPENAME("lua_typename"),
  NEWSTATE("luaL_newstate"),
  REF("luaL_ref"),
  UNREF("luaL_unref");

  /** The whole address space, for memory that Lua owns. */
  static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /** Java code that C calls. It must not throw: the JVM would exit. */
  @FunctionalInterface
  interface Callback {
    long call(long first, long second, long third, long fourth);
  }

  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle CALL = LINKER.downcallHandle(signature(5));
  private static final MethodHandle CRITICAL =
      LINKER.downcallHandle(signature(3), Linker.Option.critical(false));
  private static final MethodHandle CRITICAL_ON_HEAP =
      LINKER.downcallHandle(
          FunctionDescriptor.ofVoid(
              ValueLayout.JAVA_LONG, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG),
          Linker.Option.critical(true));
  private static final MethodHandle NUMERIC =
      LINKER.downcallHandle(
          FunctionDescriptor.of(
              ValueLayout.JAVA_DOUBLE, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));

  private static final long MEMCHR = LINKER.defaultLookup().findOrThrow("memchr").address();

  private final long address;

  LuaApi(String symbol) {
    address = LuaNativeLibrary.find(symbol).address();
  }

  long call(long state, long first) {
    return invoke(address, state, first, 0, 0, 0);
  }

  long call(long state, long first, long second) {
    return invoke(address, state, first, second, 0, 0);
  }

  long call(long state, long first, long second, long third, long fourth) {
    return invoke(address, state, first, second, third, fourth);
  }

  /** A {@linkplain #critical critical} call of a function that never allocates. */
  long query(long state, long argument) {
    return critical(state, argument, 0);
  }

  /**
   * A cheaper call. It delays the JVM's safepoints, and a callback would crash the JVM: the checked
   * allocator is one.
   */
  long critical(long state, long first, long second) {
    try {
      return (long) CRITICAL.invokeExact(MemorySegment.ofAddress(address), state, first, second);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /** A critical call that passes the address and length of a range of a Java array. */
  void critical(long state, byte[] bytes, int offset, int length) {
    MemorySegment range = MemorySegment.ofArray(bytes).asSlice(offset, length);
    try {
      CRITICAL_ON_HEAP.invokeExact(MemorySegment.ofAddress(address), state, range, (long) length);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /** For the functions that return a double. */
  double callNumeric(long state, long index) {
    try {
      return (double) NUMERIC.invokeExact(MemorySegment.ofAddress(address), state, index);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /** Calls a C function pointer. */
  static long invoke(long function, long a, long b, long c, long d, long e) {
    try {
      return (long) CALL.invokeExact(MemorySegment.ofAddress(function), a, b, c, d, e);
    } catch (Throwable failure) {
      throw unchecked(failure);
    }
  }

  /** A C function pointer to the callback, valid as long as the arena. */
  static long pointerTo(Callback callback, Arena arena) {
    FunctionDescriptor signature = signature(4);
    try {
      MethodHandle target =
          MethodHandles.lookup().findVirtual(Callback.class, "call", signature.toMethodType());
      return LINKER.upcallStub(target.bindTo(callback), signature, arena).address();
    } catch (ReflectiveOperationException e) {
      throw unchecked(e);
    }
  }

  /** The unsigned byte at an address. */
  static int byteAt(long address) {
    return MEMORY.get(ValueLayout.JAVA_BYTE, address) & 0xFF;
  }

  static int intAt(long address) {
    return MEMORY.get(ValueLayout.JAVA_INT_UNALIGNED, address);
  }

  static long longAt(long address) {
    return MEMORY.get(ValueLayout.JAVA_LONG_UNALIGNED, address);
  }

  static void setLong(long address, long value) {
    MEMORY.set(ValueLayout.JAVA_LONG_UNALIGNED, address, value);
  }

  /** The address of the first such byte between two addresses; 0 if there is none. */
  static long findByte(long from, long to, int value) {
    return from < to ? invoke(MEMCHR, from, value, to - from, 0, 0) : 0;
  }

  /** A zero-terminated name, cut off after 1024 bytes. */
  static String nameAt(long address) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < 1024 && byteAt(address + i) != 0; i++) {
      name.append((char) byteAt(address + i));
    }
    return name.toString();
  }

  static RuntimeException unchecked(Throwable e) {
    if (e instanceof Error error) {
      throw error;
    }
    return e instanceof RuntimeException known ? known : new IllegalStateException(e);
  }

  private static FunctionDescriptor signature(int arguments) {
    MemoryLayout[] layouts = new MemoryLayout[arguments];
    Arrays.fill(layouts, ValueLayout.JAVA_LONG);
    return FunctionDescriptor.of(ValueLayout.JAVA_LONG, layouts);
  }
}
