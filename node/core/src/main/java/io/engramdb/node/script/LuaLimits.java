package io.engramdb.node.script;

import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.command.CommandError;
import java.lang.foreign.Arena;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the time and memory limits of one Lua state, as its count hook and its checked
 * allocator.
 *
 * <p>Once a script is {@linkplain #stop stopped}, each further instruction raises an error, in
 * every coroutine, so {@code pcall} cannot keep it alive.
 *
 * <p>An allocation beyond the memory limit normally succeeds. The hook then collects garbage before
 * the next instruction, and stops the script if that does not help. The allocator itself fails only
 * a large block far beyond the limit, and never while Java code calls into Lua, because the error
 * would unwind through Java frames.
 *
 * <p>Java code asks {@link #admits} before each element that it builds. Far below the limits it
 * therefore needs no second check, and uses LuaJIT's own allocator. Shard thread only.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // CommandError is a value without a stack trace.
final class LuaLimits {

  static final CommandError OUT_OF_MEMORY =
      new CommandError("OOM", "Script killed because it exceeded the Lua memory limit");
  static final CommandError OUT_OF_POOL =
      new CommandError(
          "OOM", OUT_OF_MEMORY.getMessage() + "; " + MemorySizing.POOL_DIRECTIVE + " raises it");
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

  private final long state;
  private final long fullLimitBytes;
  private long limitBytes;
  private final long blockLimitBytes;

  /** Below this usage no table can outgrow a limit in one step. */
  private final long uncheckedBytes;

  private final Supplier<@Nullable CommandError> deadline;
  private final LuaHeap heap;
  private final long pollingHook;
  private long raisingHook;

  private int checks;

  /** Whether Lua can raise an error without unwinding through a Java frame. */
  private boolean mayRaise;

  private boolean collectionDue;
  private @Nullable CommandError stopReason;
  private @Nullable Throwable fault;

  /**
   * Prepares the limits of a new state.
   *
   * @param deadline polled while Lua runs; returns the reason to stop, or null
   */
  LuaLimits(long state, long limitBytes, Supplier<@Nullable CommandError> deadline, Arena arena) {
    this.state = state;
    this.limitBytes = limitBytes;
    fullLimitBytes = limitBytes;
    this.deadline = deadline;
    blockLimitBytes =
        Math.clamp(limitBytes / 2, SMALL_BLOCK_BYTES, MAX_BLOCK_BYTES) + BLOCK_HEADER_BYTES;
    uncheckedBytes = Math.min(blockLimitBytes, limitBytes) / 8;
    heap = new LuaHeap(state, (_, block, from, to) -> reallocate(block, from, to), arena);
    pollingHook = LuaApi.pointerTo((stack, _, _, _) -> hook(stack), arena);
  }

  /** Starts polling. The hook that the sandbox has set raises an error, which Java cannot do. */
  void arm() {
    raisingHook = LuaApi.GETHOOK.call(state, 0);
    setHook(pollingHook, INSTRUCTIONS_PER_POLL);
  }

  LuaHeap heap() {
    return heap;
  }

  /** Called whenever control passes from Java to Lua code. */
  void enterLua() {
    mayRaise = true;
    heap.checkAllocations(true);
  }

  /** Called whenever control passes from Lua code to Java. */
  void enterJava() {
    mayRaise = false;
    heap.checkAllocations(heap.usedBytes() >= uncheckedBytes);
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

  /** Lowers the memory limit until the next {@link #reset}, to no less than a third. */
  void restrict(long bytes) {
    limitBytes = Math.clamp(bytes, fullLimitBytes / 3, fullLimitBytes);
  }

  /** Allows Lua code to run again after a stop, and with the full memory limit. */
  void reset() {
    limitBytes = fullLimitBytes;
    if (stopReason != null) {
      stopReason = null;
      collectionDue = false;
      setHook(pollingHook, INSTRUCTIONS_PER_POLL);
    }
  }

  /** Whether the script may continue and allocate a block of that size; stops it if not. */
  boolean admits(long stack, long bytes) {
    if (heap.usedBytes() + bytes >= uncheckedBytes) {
      enforceMemoryLimit(stack, bytes);
    }
    return stopReason == null;
  }

  private void enforceMemoryLimit(long stack, long bytes) {
    heap.checkAllocations(true);
    if (bytes > blockLimitBytes) {
      stop(OUT_OF_MEMORY);
    } else if (heap.usedBytes() + bytes > limitBytes && stopReason == null) {
      heap.collect(stack);
      // Without this margin a script just below the limit would collect after each allocation.
      if (heap.usedBytes() + bytes > limitBytes - limitBytes / 16) {
        stop(OUT_OF_MEMORY);
      }
    }
  }

  /** As {@link #admits}, but throws the reason for the stop. */
  void require(long stack, long bytes) {
    if (!admits(stack, bytes)) {
      throw Objects.requireNonNull(stopReason);
    }
  }

  /** Checks both limits from a loop in Java, where the hook does not fire. Throws on a stop. */
  void check(long stack) {
    checkTime();
    require(stack, 0);
  }

  /** As {@link #check}, for a loop that allocates nothing in Lua. Never runs the collector. */
  void checkTime() {
    if (++checks % CHECKS_PER_POLL == 0) {
      pollDeadline();
    }
    if (stopReason != null) {
      throw stopReason;
    }
  }

  void pollDeadline() {
    CommandError reason = deadline.get();
    if (reason != null) {
      stop(reason);
    }
  }

  private long hook(long stack) {
    enterJava();
    try {
      if (collectionDue && admits(stack, 0)) {
        collectionDue = false;
        setHook(pollingHook, INSTRUCTIONS_PER_POLL);
      }
      pollDeadline();
    } catch (Throwable thrown) {
      fail(thrown);
    }
    enterLua();
    return 0;
  }

  private long reallocate(long block, long oldBytes, long newBytes) {
    if (newBytes == 0) {
      return heap.reallocate(block, oldBytes, 0);
    }
    long total = heap.usedBytes() + newBytes - oldBytes;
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
    long result = heap.reallocate(block, oldBytes, newBytes);
    if (result == 0) {
      stop(OUT_OF_MEMORY);
      return 0;
    }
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
