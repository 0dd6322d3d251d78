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
  GETTOP("lua_gettop"),
  INSERT("lua_insert"),
  ISNUMBER("lua_isnumber"),
  ISSTRING("lua_isstring"),
  LOADX("lua_loadx"),
  NEWUSERDATA("lua_newuserdata"),
  NEXT("lua_next"),
  OBJLEN("lua_objlen"),
  PCALL("lua_pcall"),
  PUSHBOOLEAN("lua_pushboolean"),
  PUSHCCLOSURE("lua_pushcclosure"),
  PUSHLIGHTUSERDATA("lua_pushlightuserdata"),
  PUSHLSTRING("lua_pushlstring"),
  PUSHNIL("lua_pushnil"),
  PUSHNUMBER("lua_pushnumber"),
  PUSHVALUE("lua_pushvalue"),
  RAWEQUAL("lua_rawequal"),
  RAWGET("lua_rawget"),
  RAWGETI("lua_rawgeti"),
  RAWSET("lua_rawset"),
  RAWSETI("lua_rawseti"),
  REMOVE("lua_remove"),
  SETALLOCF("lua_setallocf"),
  SETHOOK("lua_sethook"),
  SETMETATABLE("lua_setmetatable"),
  SETTOP("lua_settop"),
  TOBOOLEAN("lua_toboolean"),
  TOLSTRING("lua_tolstring"),
  TONUMBER("lua_tonumber"),
  TOUSERDATA("lua_touserdata"),
  TYPE("lua_type"),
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
  private static final MethodHandle QUERY =
      LINKER.downcallHandle(signature(2), Linker.Option.critical(false));
  private static final MethodHandle NUMERIC =
      LINKER.downcallHandle(
          FunctionDescriptor.of(
              ValueLayout.JAVA_DOUBLE,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_DOUBLE));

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

  /** A cheaper call, only for functions that never allocate: the allocator is a callback. */
  long query(long state, long argument) {
    try {
      return (long) QUERY.invokeExact(MemorySegment.ofAddress(address), state, argument);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /** For the functions that take or return a double. */
  double callNumeric(long state, long index, double value) {
    try {
      return (double) NUMERIC.invokeExact(MemorySegment.ofAddress(address), state, index, value);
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
