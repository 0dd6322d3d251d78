package io.engramdb.node.script;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.CommandError;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One Lua state and the stack operations on it. A stack is named by its address, because a
 * coroutine has one of its own. Shard thread only.
 */
final class Lua implements AutoCloseable {

  static final int NIL = 0;
  static final int BOOLEAN = 1;
  static final int LIGHT_USERDATA = 2;
  static final int NUMBER = 3;
  static final int STRING = 4;
  static final int TABLE = 5;
  static final int FUNCTION = 6;

  static final int REGISTRY = -10000;
  private static final int FIRST_UPVALUE = -10003;

  /** What {@link Function#call} returns to raise the value on top of the stack. */
  static final int RAISE = -1;

  /** Strings up to this size pass through one buffer that is kept, bytes. */
  private static final int SCRATCH_BYTES = 64 * 1024;

  /** Without {@code jit}, which would switch the compiler on: compiled code ignores hooks. */
  private static final List<String> LIBRARIES =
      List.of("base", "table", "string", "math", "os", "debug");

  /** A function of ours that Lua calls. */
  @FunctionalInterface
  interface Function {
    /**
     * @param stack where the arguments stand, from 1 on
     * @return how many results stand on top of the stack, or {@link #RAISE}
     */
    int call(long stack);
  }

  private final Arena arena = Arena.ofShared();
  private final MemorySegment scratch = arena.allocate(SCRATCH_BYTES);
  private final MemorySegment lengthCell = arena.allocate(ValueLayout.JAVA_LONG);
  private final MemorySegment textOnly = arena.allocateFrom("t");
  private final LuaCallStack callStack = new LuaCallStack(arena);
  private final List<Function> functions = new ArrayList<>();
  private final long main;
  private final LuaLimits limits;
  private final long dispatcher;
  private final long sourceReader;

  /** Longest string that is taken over from Lua, or built for it, bytes. */
  private final int maxBytes;

  private CommandMemory memory = CommandMemory.detached();
  private @Nullable Lua51Source compiling;

  Lua(int maxBytes, long memoryLimitBytes, Supplier<@Nullable CommandError> deadline) {
    this.maxBytes = maxBytes;
    main = LuaApi.NEWSTATE.call(0, 0);
    if (main == 0) {
      throw LuaLimits.OUT_OF_MEMORY;
    }
    for (String library : LIBRARIES) {
      LuaApi.PUSHCCLOSURE.call(main, LuaNativeLibrary.find("luaopen_" + library).address(), 0);
      LuaApi.PCALL.call(main, 0, 0, 0, 0);
    }
    limits = new LuaLimits(main, memoryLimitBytes, deadline, arena);
    dispatcher = LuaApi.pointerTo((stack, _, _, _) -> dispatch(stack), arena);
    sourceReader = LuaApi.pointerTo((stack, _, size, _) -> readSource(stack, size), arena);
  }

  /** Bytes that leave a script at once at most: one string, the arguments of a call, a reply. */
  int maxBytes() {
    return maxBytes;
  }

  /** The main stack. */
  long main() {
    return main;
  }

  LuaLimits limits() {
    return limits;
  }

  LuaCallStack callStack() {
    return callStack;
  }

  /** Grants temporaries on the Java heap. A {@link Function}'s reservations end with its call. */
  CommandMemory memory() {
    return memory;
  }

  void memory(CommandMemory newMemory) {
    memory = newMemory;
  }

  @Override
  public void close() {
    limits.detach();
    LuaApi.CLOSE.call(main, 0);
    arena.close();
  }

  // --- bytes

  void push(long stack, byte[] bytes) {
    push(stack, bytes, 0, bytes.length);
  }

  /** Never throws: a large string that does not fit stops the script and is pushed empty. */
  void push(long stack, byte[] bytes, int offset, int length) {
    if (length <= SCRATCH_BYTES) {
      MemorySegment.copy(bytes, offset, scratch, ValueLayout.JAVA_BYTE, 0, length);
      LuaApi.PUSHLSTRING.call(stack, scratch.address(), length);
    } else if (limits.admits(stack, length)) {
      try (Arena once = Arena.ofConfined()) {
        MemorySegment copy = once.allocate(length);
        MemorySegment.copy(bytes, offset, copy, ValueLayout.JAVA_BYTE, 0, length);
        LuaApi.PUSHLSTRING.call(stack, copy.address(), length);
      }
    } else {
      push(stack, "");
    }
  }

  /** Text of ours, ASCII. */
  void push(long stack, String ascii) {
    push(stack, ascii(ascii));
  }

  /** Pushes a part of a string that is on the stack, given by its addresses. */
  void pushSlice(long stack, long from, long to) {
    limits.require(stack, to - from);
    LuaApi.PUSHLSTRING.call(stack, from, to - from);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * Looks at a string (or a number, which becomes one).
   *
   * @return where its bytes are, followed by a zero, as long as it is on the stack
   */
  long stringAddress(long stack, int index) {
    return LuaApi.TOLSTRING.call(stack, index, lengthCell.address());
  }

  /** Length of the string that was looked at last, for reading it in place. */
  long nativeLength() {
    return lengthCell.get(ValueLayout.JAVA_LONG, 0);
  }

  /**
   * Length of the string that was looked at last.
   *
   * @throws CommandError if it is longer than what is taken over
   */
  int stringLength() {
    long length = nativeLength();
    if (length > maxBytes) {
      throw ByteSink.TOO_LONG;
    }
    return (int) length;
  }

  static void copyString(long address, byte[] into, int offset, int length) {
    MemorySegment.copy(LuaApi.MEMORY, ValueLayout.JAVA_BYTE, address, into, offset, length);
  }

  /** The bytes of a string or number. */
  byte[] bytes(long stack, int index) {
    long address = stringAddress(stack, index);
    int length = address == 0 ? 0 : stringLength();
    if (length > SCRATCH_BYTES) {
      memory.reserve(length);
    }
    byte[] copy = new byte[length];
    copyString(address, copy, 0, length);
    return copy;
  }

  /** As {@link #bytes}, as text of one byte a character. */
  String text(long stack, int index) {
    byte[] bytes = bytes(stack, index);
    if (bytes.length > SCRATCH_BYTES) {
      // Texts are copied several times on their way into a message.
      memory.reserve(4L * bytes.length);
    }
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Compiles a chunk and pushes its function, or the error. Throws if a limit stops it. */
  boolean load(long stack, Lua51Source source, String chunkName) {
    compiling = source;
    try (Arena once = Arena.ofConfined()) {
      long name = once.allocateFrom(chunkName, StandardCharsets.ISO_8859_1).address();
      int status = (int) LuaApi.LOADX.call(stack, sourceReader, 0, name, textOnly.address());
      limits.rethrowFault();
      limits.require(stack, 0);
      return status == 0;
    } finally {
      compiling = null;
    }
  }

  /** Feeds the parser in pieces, so that the limits also hold while it runs. */
  private long readSource(long stack, long sizeAddress) {
    long size = 0;
    try {
      limits.pollDeadline();
      if (compiling != null && limits.admits(stack, 0)) {
        size = compiling.read(scratch);
      }
    } catch (Throwable thrown) {
      limits.fail(thrown);
    }
    LuaApi.MEMORY.set(ValueLayout.JAVA_LONG, sizeAddress, size);
    return scratch.address();
  }

  /** Does a step of collection of that size; 0 for a full one. */
  void collect(int stepSize) {
    LuaApi.GC.call(main, stepSize == 0 ? 2 : 5, stepSize);
  }

  // --- functions

  /**
   * Pushes a function of ours, which lives as long as the state. It reports an error by returning
   * the registry table and the error; the sandbox wraps it in Lua code that raises the error.
   */
  void push(long stack, Function function) {
    push(stack, (double) functions.size());
    functions.add(function);
    LuaApi.PUSHCCLOSURE.call(stack, dispatcher, 1);
  }

  private int dispatch(long stack) {
    limits.mayRaise(false);
    long reserved = memory.reservedBytes();
    int results = 0;
    try {
      results = invoke(functions.get((int) toNumber(stack, FIRST_UPVALUE)), stack);
      if (results == RAISE) {
        pushCopy(stack, REGISTRY);
        insert(stack, -2);
        results = 2;
      }
    } catch (MemoryBudget.Exceeded e) {
      limits.stop(CommandError.DOES_NOT_FIT);
    } catch (Throwable thrown) {
      limits.fail(thrown);
    }
    memory.releaseTo(reserved);
    limits.mayRaise(true);
    return results;
  }

  private int invoke(Function function, long stack) {
    try {
      return function.call(stack);
    } catch (LuaLibrary.Failure failure) {
      return raiseWithPlace(stack, String.valueOf(failure.getMessage()));
    } catch (CommandError error) {
      if (error.equals(ByteSink.TOO_LONG)) {
        limits.stop(error);
      }
      top(stack, 0);
      LuaReplyWriter.pushError(this, stack, error.line());
      return RAISE;
    }
  }

  /**
   * Calls the function below its arguments on the main stack.
   *
   * @param handler where the error handler stands, 0 for none
   * @return whether it ended well; if not, the error stands on top instead of results
   */
  boolean call(int arguments, int results, int handler) {
    limits.mayRaise(true);
    int status = (int) LuaApi.PCALL.call(main, arguments, results, handler, 0);
    limits.mayRaise(false);
    limits.rethrowFault();
    return status == 0;
  }

  /** Raises an error that says where the script was. */
  int raiseWithPlace(long stack, String message) {
    // The stack may be full, and a push that overflowed it would unwind through Java.
    top(stack, 0);
    push(stack, callStack.callerPrefix(stack) + message);
    return RAISE;
  }

  // --- the stack

  int type(long stack, int index) {
    return (int) LuaApi.TYPE.query(stack, index);
  }

  String typeName(long stack, int index) {
    int type = type(stack, index);
    return type < 0 ? "no value" : LuaApi.nameAt(LuaApi.TYPENAME.query(stack, type));
  }

  int top(long stack) {
    return (int) LuaApi.GETTOP.query(stack, 0);
  }

  void top(long stack, int newTop) {
    LuaApi.SETTOP.call(stack, newTop);
  }

  void pop(long stack, int count) {
    LuaApi.SETTOP.query(stack, -1L - count);
  }

  /** Whether that many places more are there. */
  boolean reserve(long stack, int places) {
    return (int) LuaApi.CHECKSTACK.call(stack, places) != 0;
  }

  void pushNil(long stack) {
    LuaApi.PUSHNIL.call(stack, 0);
  }

  void push(long stack, boolean value) {
    LuaApi.PUSHBOOLEAN.call(stack, value ? 1 : 0);
  }

  void push(long stack, double value) {
    LuaApi.PUSHNUMBER.callNumeric(stack, 0, value);
  }

  void pushNullPointer(long stack) {
    LuaApi.PUSHLIGHTUSERDATA.call(stack, 0);
  }

  void pushCopy(long stack, int index) {
    LuaApi.PUSHVALUE.call(stack, index);
  }

  void remove(long stack, int index) {
    LuaApi.REMOVE.query(stack, index);
  }

  void insert(long stack, int index) {
    LuaApi.INSERT.query(stack, index);
  }

  boolean toBoolean(long stack, int index) {
    return (int) LuaApi.TOBOOLEAN.query(stack, index) != 0;
  }

  double toNumber(long stack, int index) {
    return LuaApi.TONUMBER.callNumeric(stack, index, 0);
  }

  /** A number, or a string that reads as one. */
  boolean isNumber(long stack, int index) {
    return (int) LuaApi.ISNUMBER.call(stack, index) != 0;
  }

  /** A string or a number. */
  boolean isString(long stack, int index) {
    return (int) LuaApi.ISSTRING.query(stack, index) != 0;
  }

  boolean isNullPointer(long stack, int index) {
    return type(stack, index) == LIGHT_USERDATA && LuaApi.TOUSERDATA.query(stack, index) == 0;
  }

  // --- tables, always raw

  void newTable(long stack, int arraySize, int hashSize) {
    LuaApi.CREATETABLE.call(stack, arraySize, hashSize);
  }

  /** Pushes the element; -1 if index counts from the top is as before the push. */
  void rawGet(long stack, int table, int element) {
    LuaApi.RAWGETI.call(stack, table, element);
  }

  /** Sets the element to the value on top, which is popped. */
  void rawSet(long stack, int table, int element) {
    LuaApi.RAWSETI.call(stack, table, element);
  }

  /** Exchanges the key on top for its value. */
  void rawGet(long stack, int table) {
    LuaApi.RAWGET.call(stack, table);
  }

  /** Sets key and value on top, which are popped. */
  void rawSet(long stack, int table) {
    LuaApi.RAWSET.call(stack, table);
  }

  /** Pushes the value of a field with an ASCII name. */
  void rawField(long stack, int table, byte[] name) {
    int absolute = table > 0 || table <= REGISTRY ? table : top(stack) + table + 1;
    push(stack, name);
    rawGet(stack, absolute);
  }

  /** Sets a field to the value on top, which is popped. */
  void setRawField(long stack, int table, byte[] name) {
    int absolute = table > 0 || table <= REGISTRY ? table : top(stack) + table + 1;
    push(stack, name);
    LuaApi.INSERT.query(stack, -2);
    rawSet(stack, absolute);
  }

  /** Exchanges the key on top for the next key and its value; false at the end. */
  boolean next(long stack, int table) {
    return (int) LuaApi.NEXT.call(stack, table) != 0;
  }

  /** Keeps the value on top, which is popped, under a number. */
  int keep(long stack) {
    return (int) LuaApi.REF.call(stack, REGISTRY);
  }

  void pushKept(long stack, int number) {
    rawGet(stack, REGISTRY, number);
  }

  void release(int number) {
    LuaApi.UNREF.call(main, REGISTRY, number);
  }
}
