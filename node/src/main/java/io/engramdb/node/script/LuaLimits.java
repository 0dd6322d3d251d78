package io.engramdb.node.script;

import io.engramdb.node.command.CommandError;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the time and memory limits of one Lua state, as its count hook and its allocator.
 *
 * <p>Once a script is {@linkplain #stop stopped}, each further instruction raises an error, in
 * every coroutine, so {@code pcall} cannot keep it alive.
 *
 * <p>An allocation beyond the memory limit normally succeeds. The hook then collects garbage before
 * the next instruction, and stops the script if that does not help. The allocator itself fails only
 * a large block far beyond the limit, and never while Java code calls into Lua, because the error
 * would unwind through Java frames. Shard thread only.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // CommandError is a value without a stack trace.
final class LuaLimits {

  static final CommandError OUT_OF_MEMORY =
      new CommandError("OOM", "Script killed because it exceeded the Lua memory limit");
  static final CommandError INTERNAL_ERROR =
      CommandError.err("internal error, see the server's log");

  /** Few, because one instruction may copy or compare hundreds of megabytes. */
  private static final int INSTRUCTIONS_PER_POLL = 128;

  private static final int CHECKS_PER_POLL = 64;

  /** Never refused. Covers Lua's stacks and what it needs to raise an error. */
  private static final long SMALL_BLOCK_BYTES = 1 << 20;

  /** Redis' largest string. Also keeps tables below the size at which a raw set raises an error. */
  private static final long MAX_BLOCK_BYTES = 512L << 20;

  private static final int BLOCK_HEADER_BYTES = 64;
  private static final int MASK_COUNT = 8;
  private static final int GC_COLLECT = 2;
  private static final int GC_COUNT_KIB = 3;
  private static final int GC_COUNT_REST = 4;

  private final long state;
  private final long limitBytes;
  private final long blockLimitBytes;
  private final Supplier<@Nullable CommandError> deadline;
  private final long nativeAllocator;
  private final long nativeHeap;
  private final long pollingHook;
  private long raisingHook;

  private long usedBytes;
  private int checks;
  private boolean mayRaise;
  private boolean collectionDue;
  private @Nullable CommandError stopReason;
  private @Nullable Throwable fault;

  /**
   * Takes over the allocator of a new state.
   *
   * @param deadline polled while Lua runs; returns the reason to stop, or null
   */
  LuaLimits(long state, long limitBytes, Supplier<@Nullable CommandError> deadline, Arena arena) {
    this.state = state;
    this.limitBytes = limitBytes;
    this.deadline = deadline;
    blockLimitBytes =
        Math.clamp(limitBytes / 2, SMALL_BLOCK_BYTES, MAX_BLOCK_BYTES) + BLOCK_HEADER_BYTES;
    MemorySegment cell = arena.allocate(ValueLayout.JAVA_LONG);
    nativeAllocator = LuaApi.GETALLOCF.call(state, cell.address());
    nativeHeap = cell.get(ValueLayout.JAVA_LONG, 0);
    usedBytes =
        1024L * (int) LuaApi.GC.call(state, GC_COUNT_KIB)
            + (int) LuaApi.GC.call(state, GC_COUNT_REST);
    pollingHook = LuaApi.pointerTo((stack, _, _, _) -> hook(stack), arena);
    LuaApi.SETALLOCF.call(
        state,
        LuaApi.pointerTo((_, block, from, to) -> reallocate(block, from, to), arena),
        nativeHeap);
  }

  /** Starts polling. The hook that the sandbox has set raises an error, which Java cannot do. */
  void arm() {
    raisingHook = LuaApi.GETHOOK.call(state, 0);
    setHook(pollingHook, INSTRUCTIONS_PER_POLL);
  }

  /** Restores LuaJIT's allocator, without which closing the state would not unmap its heap. */
  void detach() {
    LuaApi.SETALLOCF.call(state, nativeAllocator, nativeHeap);
  }

  long usedBytes() {
    return usedBytes;
  }

  /** Sets whether Lua can raise an error without unwinding through a Java frame. */
  void mayRaise(boolean allowed) {
    mayRaise = allowed;
  }

  /** Stops the running script; the first reason counts. */
  void stop(CommandError reason) {
    if (stopReason == null) {
      stopReason = reason;
      setHook(raisingHook, 1);
    }
  }

  /** Stops the script because a callback threw. {@link #rethrowFault} passes it on later. */
  void fail(Throwable thrown) {
    fault = thrown;
    stop(INTERNAL_ERROR);
  }

  void rethrowFault() {
    Throwable thrown = fault;
    if (thrown != null) {
      fault = null;
      throw LuaApi.unchecked(thrown);
    }
  }

  @Nullable CommandError stopReason() {
    return stopReason;
  }

  /** Allows Lua code to run again after a stop. */
  void reset() {
    if (stopReason != null) {
      stopReason = null;
      collectionDue = false;
      setHook(pollingHook, INSTRUCTIONS_PER_POLL);
    }
  }

  /** Whether the script may continue and allocate a block of that size; stops it if not. */
  boolean admits(long stack, long bytes) {
    if (bytes > blockLimitBytes) {
      stop(OUT_OF_MEMORY);
    } else if (usedBytes + bytes > limitBytes && stopReason == null) {
      LuaApi.GC.call(stack, GC_COLLECT);
      // Without this margin a script just below the limit would collect after each allocation.
      if (usedBytes + bytes > limitBytes - limitBytes / 16) {
        stop(OUT_OF_MEMORY);
      }
    }
    return stopReason == null;
  }

  /** As {@link #admits}, but throws the reason for the stop. */
  void require(long stack, long bytes) {
    if (!admits(stack, bytes)) {
      throw Objects.requireNonNull(stopReason);
    }
  }

  /** Checks both limits from a loop in Java, where the hook does not fire. Throws on a stop. */
  void check(long stack) {
    if (++checks % CHECKS_PER_POLL == 0) {
      pollDeadline();
    }
    require(stack, 0);
  }

  void pollDeadline() {
    CommandError reason = deadline.get();
    if (reason != null) {
      stop(reason);
    }
  }

  private long hook(long stack) {
    mayRaise = false;
    try {
      if (collectionDue && admits(stack, 0)) {
        collectionDue = false;
        setHook(pollingHook, INSTRUCTIONS_PER_POLL);
      }
      pollDeadline();
    } catch (Throwable thrown) {
      fail(thrown);
    }
    mayRaise = true;
    return 0;
  }

  private long reallocate(long block, long oldBytes, long newBytes) {
    long total = usedBytes + newBytes - oldBytes;
    if (newBytes > oldBytes && newBytes > SMALL_BLOCK_BYTES) {
      // The slack lets string.sub and the string table's growth succeed: LuaJIT runs them from
      // assembly that does not prepare the stack for an error. One instruction follows a stop.
      boolean excessive =
          newBytes > blockLimitBytes || total > limitBytes + limitBytes / 2 + SMALL_BLOCK_BYTES;
      if (excessive) {
        boolean first = stopReason == null;
        stop(OUT_OF_MEMORY);
        if (mayRaise && (first || newBytes > blockLimitBytes)) {
          return 0;
        }
      }
    }
    long result = LuaApi.invoke(nativeAllocator, nativeHeap, block, oldBytes, newBytes, 0);
    if (result == 0 && newBytes > 0) {
      stop(OUT_OF_MEMORY);
      return 0;
    }
    usedBytes = total;
    if (total > limitBytes && !collectionDue && stopReason == null) {
      collectionDue = true;
      setHook(pollingHook, 1);
    }
    return result;
  }

  private void setHook(long hook, int instructions) {
    LuaApi.SETHOOK.call(state, hook, MASK_COUNT, instructions, 0);
  }
}
