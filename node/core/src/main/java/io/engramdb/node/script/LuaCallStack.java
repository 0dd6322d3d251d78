package io.engramdb.node.script;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/** Finds names and source positions for error messages, skipping the sandbox's own frames. */
final class LuaCallStack {

  /** The chunk name of the sandbox's code. */
  static final String SANDBOX = "=sandbox";

  private static final int MAX_LEVELS = 32;

  // The layout of lua_Debug.
  private static final int NAME = 8;
  private static final int NAME_KIND = 16;
  private static final int SOURCE = 32;
  private static final int LINE = 40;
  private static final int SHORT_SOURCE = 56;
  private static final int FRAME_BYTES = 128;

  private final MemorySegment frame;
  private final MemorySegment fields;

  LuaCallStack(Arena arena) {
    frame = arena.allocate(FRAME_BYTES, Long.BYTES);
    fields = arena.allocateFrom("nSl");
  }

  /** The innermost line of the script, such as {@code @user_script:3}; null if there is none. */
  @Nullable String scriptLine(long stack) {
    for (int level = 1; read(stack, level); level++) {
      if (line() > 0 && !text(SOURCE).equals(SANDBOX)) {
        return text(SOURCE) + ":" + line();
      }
    }
    return null;
  }

  /** The prefix for an error of the running library function; empty if C code has called it. */
  String callerPrefix(long stack) {
    return read(stack, callerLevel(stack)) && line() > 0
        ? LuaApi.nameAt(frame.address() + SHORT_SOURCE) + ":" + line() + ": "
        : "";
  }

  /** Lua's message about an argument, with the name by which the script called the function. */
  String badArgument(long stack, int argument, String problem) {
    boolean known = read(stack, callerLevel(stack) - 1);
    int shown = known && text(NAME_KIND).equals("method") ? argument - 1 : argument;
    return "bad argument #" + shown + " to '" + (known ? text(NAME) : "?") + "' (" + problem + ")";
  }

  private int callerLevel(long stack) {
    int level = 1;
    while (read(stack, level) && text(SOURCE).equals(SANDBOX)) {
      level++;
    }
    return level;
  }

  private boolean read(long stack, int level) {
    return level < MAX_LEVELS
        && (int) LuaApi.GETSTACK.call(stack, level, frame.address()) != 0
        && (int) LuaApi.GETINFO.call(stack, fields.address(), frame.address()) != 0;
  }

  private int line() {
    return frame.get(ValueLayout.JAVA_INT, LINE);
  }

  private String text(int field) {
    long address = frame.get(ValueLayout.JAVA_LONG, field);
    return address == 0 ? "?" : LuaApi.nameAt(address);
  }
}
