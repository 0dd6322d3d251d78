package io.engramdb.node.cli;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * The length of one load of the AOT training run. The load also lasts until the process has used a
 * share of that length in CPU time, because the JVM profiles only code that has run often enough.
 */
@NullMarked
final class TrainingClock {
  private final long endNanos;
  private final long endCpuNanos;

  TrainingClock(Duration length) {
    endNanos = System.nanoTime() + length.toNanos();
    endCpuNanos = cpuNanos() + length.toNanos() / 2;
  }

  boolean isRunning() {
    return System.nanoTime() - endNanos < 0 || cpuNanos() < endCpuNanos;
  }

  private static long cpuNanos() {
    return ProcessHandle.current()
        .info()
        .totalCpuDuration()
        .map(Duration::toNanos)
        .orElseGet(System::nanoTime);
  }
}
