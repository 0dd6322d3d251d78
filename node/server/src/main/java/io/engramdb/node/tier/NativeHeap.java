package io.engramdb.node.tier;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Returns freed native memory to the operating system. RocksDB allocates on many threads, and glibc
 * would keep the peak of each thread's arena resident. Does nothing with other C libraries.
 */
public final class NativeHeap {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final @Nullable MethodHandle MALLOC_TRIM = findMallocTrim();

  /** Shared by all stores of the process. */
  private static final AtomicLong TRIMMED_NANOS = new AtomicLong(System.nanoTime());

  private NativeHeap() {}

  @SuppressWarnings("restricted")
  private static @Nullable MethodHandle findMallocTrim() {
    Linker linker = Linker.nativeLinker();
    FunctionDescriptor signature = FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG);
    return linker
        .defaultLookup()
        .find("malloc_trim")
        .map(address -> linker.downcallHandle(address, signature))
        .orElse(null);
  }

  static void trimIfDue() {
    long last = TRIMMED_NANOS.get();
    long now = System.nanoTime();
    if (now - last >= INTERVAL.toNanos() && TRIMMED_NANOS.compareAndSet(last, now)) {
      trim();
    }
  }

  public static void trim() {
    if (MALLOC_TRIM != null) {
      try {
        MALLOC_TRIM.invokeExact(0L);
      } catch (Throwable impossible) {
        throw new AssertionError("malloc_trim", impossible);
      }
    }
  }
}
