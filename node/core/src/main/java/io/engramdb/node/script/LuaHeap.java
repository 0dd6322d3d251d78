package io.engramdb.node.script;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The memory of one Lua state: selects its allocator and schedules its garbage collector.
 *
 * <p>The checked allocator is a Java callback, which costs several times as much as the allocation
 * itself. So garbage is collected between scripts where possible, with LuaJIT's own allocator in
 * place. Shard thread only, except for {@link #lastUsedBytes}.
 */
final class LuaHeap {

  /** Growth between two cycles of a small heap. It amortizes marking and fits into a CPU cache. */
  private static final long MIN_CYCLE_BYTES = 384 << 10;

  /** A script that allocates less than this does not start a cycle itself. */
  private static final long HEADROOM_BYTES = 64 << 10;

  /** Enough to finish the cycle of a small heap in one step. */
  private static final int STEP_KIB = 256;

  /** In a heap of this size, no collector step or rehash takes more than a few milliseconds. */
  private static final long SMALL_HEAP_BYTES = 4 << 20;

  private static final int GC_COLLECT = 2;
  private static final int GC_STEP = 5;

  private final long state;
  private final long global;
  private final long nativeAllocator;
  private final long nativeHeap;
  private final long checkedAllocator;
  private boolean checking;
  private long lastUsedBytes;

  LuaHeap(long state, LuaApi.Callback checked, Arena arena) {
    this.state = state;
    global = LuaLayout.global(state);
    MemorySegment cell = arena.allocate(ValueLayout.JAVA_LONG);
    nativeAllocator = LuaApi.GETALLOCF.call(state, cell.address());
    nativeHeap = cell.get(ValueLayout.JAVA_LONG, 0);
    checkedAllocator = LuaApi.pointerTo(checked, arena);
  }

  long usedBytes() {
    lastUsedBytes = LuaLayout.usedBytes(global);
    return lastUsedBytes;
  }

  /** The last result of {@link #usedBytes}. Safe on any thread, even after the state is closed. */
  long lastUsedBytes() {
    return lastUsedBytes;
  }

  /** Selects the checked allocator or LuaJIT's own. */
  void checkAllocations(boolean checked) {
    checking = checked;
    LuaLayout.setAllocator(global, checked ? checkedAllocator : nativeAllocator);
  }

  /** Whether a function that allocates a little is brief and cannot call back into Java. */
  boolean allowsCriticalCalls() {
    return !checking && lastUsedBytes < SMALL_HEAP_BYTES;
  }

  /** Calls LuaJIT's own allocator. */
  long reallocate(long block, long oldBytes, long newBytes) {
    return LuaApi.invoke(nativeAllocator, nativeHeap, block, oldBytes, newBytes, 0);
  }

  /** Runs a full collection on the running stack. */
  void collect(long stack) {
    runCollector(stack, GC_COLLECT, 0);
  }

  /** Between scripts: does the work that the collector would otherwise do in the next one. */
  void collectIfDue() {
    if (LuaLayout.collectorThreshold(global) - usedBytes() >= HEADROOM_BYTES) {
      return;
    }
    boolean finishedCycle = runCollector(state, GC_STEP, STEP_KIB) != 0;
    if (finishedCycle) {
      long threshold = LuaLayout.collectorThreshold(global);
      LuaLayout.setCollectorThreshold(global, Math.max(threshold, usedBytes() + MIN_CYCLE_BYTES));
    }
  }

  private int runCollector(long stack, int operation, int argument) {
    boolean wasChecking = checking;
    checkAllocations(false);
    int result = (int) LuaApi.GC.call(stack, operation, argument);
    checkAllocations(wasChecking);
    lastUsedBytes = LuaLayout.usedBytes(global);
    return result;
  }
}
