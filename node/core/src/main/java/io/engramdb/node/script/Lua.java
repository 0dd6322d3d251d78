package io.engramdb.node.script;

import static io.engramdb.node.script.LuaLayout.SLOT_BYTES;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.CommandError;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One Lua state and the stack operations on it. A stack is named by its address, because a
 * coroutine has one of its own. The common cases work on {@link LuaLayout}, and all others call the
 * C interface. Shard thread only.
 */
final class Lua implements AutoCloseable {

  static final int NONE = -1;
  static final int NIL = 0;
  static final int BOOLEAN = 1;
  static final int LIGHT_USERDATA = 2;
  static final int NUMBER = 3;
  static final int STRING = 4;
  static final int TABLE = 5;
  static final int FUNCTION = 6;
  static final int USERDATA = 7;
  static final int THREAD = 8;

  static final int REGISTRY = -10000;

  /** What {@link Function#call} returns to raise the value on top of the stack. */
  static final int RAISE = -1;

  /** Strings up to this size pass through one buffer that is kept, bytes. */
  private static final int SCRATCH_BYTES = 64 * 1024;

  /** Up to this size, copying whole words is faster than a bulk copy. */
  private static final int SHORT_STRING_BYTES = 32;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  /** LuaJIT's bound on the stack of one C function. */
  private static final int MAX_FRAME_SLOTS = 8000;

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
  private final MemorySegment textOnly = arena.allocateFrom("t");
  private final LuaCallStack callStack = new LuaCallStack(arena);
  private final List<Function> functions = new ArrayList<>();
  private final long main;
  private final long registry;
  private final LuaLimits limits;
  private final LuaHeap heap;
  private final long dispatcher;
  private final long sourceReader;

  /** Longest string that is taken over from Lua, or built for it, bytes. */
  private final int maxBytes;

  private CommandMemory memory = CommandMemory.detached();
  private @Nullable Lua51Source compiling;
  private int lastStringLength;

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
    LuaApi.PUSHVALUE.call(main, REGISTRY);
    registry = LuaApi.longAt(slot(main, -1));
    pop(main, 1);
    limits = new LuaLimits(main, memoryLimitBytes, deadline, arena);
    heap = limits.heap();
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
    // With another allocator than its own, LuaJIT would not unmap its heap.
    heap.checkAllocations(false);
    LuaApi.CLOSE.call(main, 0);
    arena.close();
  }

  // --- bytes

  void push(long stack, byte[] bytes) {
    push(stack, bytes, 0, bytes.length);
  }

  /** Never throws: a large string that does not fit stops the script and is pushed empty. */
  void push(long stack, byte[] bytes, int offset, int length) {
    if (length <= SCRATCH_BYTES && heap.allowsCriticalCalls()) {
      LuaApi.PUSHLSTRING.critical(stack, bytes, offset, length);
    } else {
      pushThroughCopy(stack, bytes, offset, length);
    }
  }

  private void pushThroughCopy(long stack, byte[] bytes, int offset, int length) {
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

  /** As {@link #push(long, byte[], int, int)}, for a part of a long string. */
  void push(long stack, ChunkedBytes bytes, int from, int length) {
    if (length <= SCRATCH_BYTES) {
      push(stack, bytes.toArray(from, length));
    } else if (limits.admits(stack, length)) {
      try (Arena once = Arena.ofConfined()) {
        MemorySegment copy = once.allocate(length);
        ByteBuffer target = copy.asByteBuffer();
        bytes.forEach(from, length, target::put);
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
    allocate(LuaApi.PUSHLSTRING, stack, from, to - from);
  }

  /** Calls a function that may allocate, in the cheapest way that is safe. */
  private void allocate(LuaApi function, long stack, long first, long second) {
    if (heap.allowsCriticalCalls()) {
      function.critical(stack, first, second);
    } else {
      function.call(stack, first, second);
    }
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
    long value = value(stack, index);
    if (!LuaLayout.isString(value)) {
      if (LuaApi.TOLSTRING.call(stack, index, 0) == 0) {
        lastStringLength = 0;
        return 0;
      }
      value = value(stack, index);
    }
    lastStringLength = LuaLayout.stringLength(value);
    return LuaLayout.stringAddress(value);
  }

  /** Length of the string that was looked at last, for reading it in place. */
  long nativeLength() {
    return lastStringLength;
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

  /** As {@link #copyString}, but may overwrite the bytes that follow in the array. */
  static void appendString(long address, byte[] into, int offset, int length) {
    boolean aligned = (address & (Long.BYTES - 1)) == 0;
    if (!aligned || length > SHORT_STRING_BYTES || into.length - offset < SHORT_STRING_BYTES) {
      copyString(address, into, offset, length);
      return;
    }
    // An aligned word lies in the page of its first byte, so reading beyond the end is safe.
    for (int i = 0; i < length; i += Long.BYTES) {
      WORDS.set(into, offset + i, LuaApi.longAt(address + i));
    }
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
    LuaApi.setLong(sizeAddress, size);
    return scratch.address();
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
    limits.enterJava();
    long reserved = memory.reservedBytes();
    int results = 0;
    try {
      int function = (int) LuaLayout.number(LuaLayout.firstUpvalue(stack));
      results = invoke(functions.get(function), stack);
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
    limits.enterLua();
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
    limits.enterLua();
    int status = (int) LuaApi.PCALL.call(main, arguments, results, handler, 0);
    limits.enterJava();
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

  /** The slot of a stack index; 0 if the index is beyond the top. */
  private static long slot(long stack, int index) {
    long top = LuaLayout.top(stack);
    if (index < 0) {
      return top + (long) index * SLOT_BYTES;
    }
    long slot = LuaLayout.base(stack) + (index - 1L) * SLOT_BYTES;
    return slot < top ? slot : 0;
  }

  private long value(long stack, int index) {
    if (index == REGISTRY) {
      return registry;
    }
    long slot = slot(stack, index);
    return slot == 0 ? LuaLayout.NIL : LuaApi.longAt(slot);
  }

  /** Pushes a value in the form of {@link LuaLayout}. Never runs the collector. */
  void pushValue(long stack, long value) {
    long slot = LuaLayout.top(stack);
    if (slot + SLOT_BYTES < LuaLayout.limit(stack)) {
      LuaLayout.setTop(stack, slot + SLOT_BYTES);
    } else {
      LuaApi.PUSHNIL.call(stack, 0); // Grows the stack.
      slot = slot(stack, -1);
    }
    LuaApi.setLong(slot, value);
  }

  int type(long stack, int index) {
    long slot = slot(stack, index);
    return slot == 0 ? NONE : LuaLayout.type(LuaApi.longAt(slot));
  }

  String typeName(long stack, int index) {
    int type = type(stack, index);
    return type == NONE ? "no value" : LuaApi.nameAt(LuaApi.TYPENAME.query(stack, type));
  }

  int top(long stack) {
    return (int) (LuaLayout.top(stack) - LuaLayout.base(stack)) / SLOT_BYTES;
  }

  void top(long stack, int newTop) {
    long slot = LuaLayout.base(stack) + (long) newTop * SLOT_BYTES;
    if (slot <= LuaLayout.top(stack)) {
      LuaLayout.setTop(stack, slot);
    } else {
      LuaApi.SETTOP.call(stack, newTop);
    }
  }

  void pop(long stack, int count) {
    LuaLayout.setTop(stack, LuaLayout.top(stack) - (long) count * SLOT_BYTES);
  }

  /** Whether that many places more are there. */
  boolean reserve(long stack, int places) {
    long end = LuaLayout.top(stack) + (long) places * SLOT_BYTES;
    boolean fits =
        end <= LuaLayout.limit(stack)
            && end - LuaLayout.base(stack) <= MAX_FRAME_SLOTS * SLOT_BYTES;
    return fits || (int) LuaApi.CHECKSTACK.call(stack, places) != 0;
  }

  void pushNil(long stack) {
    pushValue(stack, LuaLayout.NIL);
  }

  void push(long stack, boolean value) {
    pushValue(stack, value ? LuaLayout.TRUE : LuaLayout.FALSE);
  }

  void push(long stack, double value) {
    pushValue(stack, LuaLayout.valueOf(value));
  }

  void pushNullPointer(long stack) {
    LuaApi.PUSHLIGHTUSERDATA.call(stack, 0);
  }

  void pushCopy(long stack, int index) {
    pushValue(stack, value(stack, index));
  }

  void remove(long stack, int index) {
    LuaApi.REMOVE.query(stack, index);
  }

  void insert(long stack, int index) {
    LuaApi.INSERT.query(stack, index);
  }

  boolean toBoolean(long stack, int index) {
    return LuaLayout.isTrue(value(stack, index));
  }

  double toNumber(long stack, int index) {
    long value = value(stack, index);
    return LuaLayout.isNumber(value)
        ? LuaLayout.number(value)
        : LuaApi.TONUMBER.callNumeric(stack, index);
  }

  /** A number, or a string that reads as one. */
  boolean isNumber(long stack, int index) {
    return LuaLayout.isNumber(value(stack, index)) || (int) LuaApi.ISNUMBER.call(stack, index) != 0;
  }

  /** A string or a number. */
  boolean isString(long stack, int index) {
    long value = value(stack, index);
    return LuaLayout.isString(value) || LuaLayout.isNumber(value);
  }

  boolean isNullPointer(long stack, int index) {
    return type(stack, index) == LIGHT_USERDATA && LuaApi.TOUSERDATA.query(stack, index) == 0;
  }

  // --- tables, always raw

  void newTable(long stack, int arraySize, int hashSize) {
    allocate(LuaApi.CREATETABLE, stack, arraySize, hashSize);
  }

  /** Pushes an empty table with the array part that appending that many elements would give it. */
  void newArray(long stack, int elements) {
    newTable(stack, elements == 0 ? 0 : 2 * Integer.highestOneBit(Math.max(1, elements - 1)), 0);
  }

  LuaLayout.Entries entries(long stack, int table) {
    return LuaLayout.entries(value(stack, table));
  }

  /** False if the table certainly has no key but array indexes. */
  boolean mayHaveFields(long stack, int table) {
    return LuaLayout.hasHashPart(value(stack, table));
  }

  boolean hasMetatable(long stack, int table) {
    return LuaLayout.hasMetatable(value(stack, table));
  }

  /** Pushes the element; -1 if index counts from the top is as before the push. */
  void rawGet(long stack, int table, int element) {
    long slot = LuaLayout.arraySlot(value(stack, table), element);
    if (slot == 0) {
      LuaApi.RAWGETI.call(stack, table, element);
    } else {
      pushValue(stack, LuaApi.longAt(slot));
    }
  }

  /** Sets the element to the value on top, which is popped. */
  void rawSet(long stack, int table, int element) {
    long target = value(stack, table);
    long slot = LuaLayout.arraySlot(target, element);
    if (slot == 0 || LuaLayout.needsWriteBarrier(target)) {
      allocate(LuaApi.RAWSETI, stack, table, element);
    } else {
      long source = slot(stack, -1);
      LuaApi.setLong(slot, LuaApi.longAt(source));
      LuaLayout.setTop(stack, source);
    }
  }

  /** Exchanges the key on top for its value. */
  void rawGet(long stack, int table) {
    LuaApi.RAWGET.query(stack, table);
  }

  /** Sets key and value on top, which are popped. */
  void rawSet(long stack, int table) {
    allocate(LuaApi.RAWSET, stack, table, 0);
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
