package io.engramdb.it.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Repeats rounds without a fault until the nodes' JIT compilers are quiet. The compilers of six new
 * JVMs occupy two CPUs, so a node that restarts meanwhile would miss the limit for its recovery.
 */
@NullMarked
final class WarmUp {
  /** How long the load of one round runs. */
  static final Duration ROUND = Duration.ofSeconds(5);

  /** The share of one CPU that the compilers of all nodes may still use. */
  private static final double QUIET_SHARE = 0.2;

  private static final long NANOS_PER_TICK = 10_000_000;

  /** Fields of a thread's {@code stat} file, counted from the one after its name. */
  private static final int USER_TICKS = 11;

  private static final int SYSTEM_TICKS = 12;

  interface Round {
    void run(int number) throws IOException;
  }

  private WarmUp() {}

  /** The rounds have negative numbers, so that their keys differ from those of the faults. */
  static void run(List<Host> nodes, Duration limit, Round round) throws IOException {
    long startNs = System.nanoTime();
    double share = 1;
    for (int number = -1;
        share > QUIET_SHARE && System.nanoTime() - startNs < limit.toNanos();
        number--) {
      long roundStartNs = System.nanoTime();
      long before = compilerNanos(nodes);
      round.run(number);
      share = (double) (compilerNanos(nodes) - before) / (System.nanoTime() - roundStartNs);
      System.out.printf(Locale.ROOT, "warm-up: the compilers use %.2f CPUs%n", share);
    }
    for (Host node : nodes) {
      if (!Files.readString(procDirectory(node).resolve("maps")).contains("engram.aot")) {
        System.out.printf("%s runs without the AOT cache, so it restarts slowly%n", node);
      }
    }
  }

  private static long compilerNanos(List<Host> nodes) throws IOException {
    long ticks = 0;
    for (Host node : nodes) {
      try (Stream<Path> threads = Files.list(procDirectory(node).resolve("task"))) {
        ticks += threads.mapToLong(WarmUp::compilerTicks).sum();
      }
    }
    return ticks * NANOS_PER_TICK;
  }

  private static long compilerTicks(Path thread) {
    String stat;
    try {
      stat = Files.readString(thread.resolve("stat"));
    } catch (IOException ended) {
      return 0;
    }
    if (!stat.contains("CompilerThre")) {
      return 0;
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]);
  }

  private static Path procDirectory(Host node) {
    return Path.of("/proc", Long.toString(node.process().pid()));
  }
}
