package io.engramdb.node.rehearsal;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.engramdb.txlog.wire.OpenFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Reads the machine's load and the process's limits from {@code /proc} and its cgroup. */
final class LinuxMachine implements Machine {
  private static final long TICK_MS = 10;

  /** About three times what a scratch shard takes, so that the real members can still grow. */
  private static final int SPARE_FILES = 512;

  private static final int SPARE_THREADS = 256;

  private final Path root;

  LinuxMachine(Path root) {
    this.root = root;
  }

  boolean exists() {
    return Files.isReadable(root.resolve("proc/stat"));
  }

  @Override
  public boolean hasOptimizingCompiler() {
    var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return vm.getVMOption("UseCompiler").getValue().equals("true")
        && vm.getVMOption("TieredStopAtLevel").getValue().equals("4");
  }

  @Override
  public void checkLimits() throws IOException {
    try (Stream<Path> open = Files.list(root.resolve("proc/self/fd"))) {
      if (open.count() + SPARE_FILES > OpenFiles.clientLimit()) {
        throw new IOException("the process may open too few further files");
      }
    }
    if (spareThreads() < SPARE_THREADS) {
      throw new IOException("the process may start too few further threads");
    }
  }

  private long spareThreads() throws IOException {
    String limit = words("proc/self/limits", "Max processes")[0];
    long spare = remainder(limit, words("proc/self/status", "Threads:")[0]);
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      if (line.startsWith("0::/")) {
        Path top = root.resolve("sys/fs/cgroup");
        Path group = top.resolve(line.substring("0::/".length()));
        for (; group != null && group.startsWith(top); group = group.getParent()) {
          if (Files.isReadable(group.resolve("pids.max"))) {
            String used = lines(group.resolve("pids.current")).getFirst();
            spare = Math.min(spare, remainder(lines(group.resolve("pids.max")).getFirst(), used));
          }
        }
      }
    }
    return spare;
  }

  private static long remainder(String limit, String used) {
    return limit.matches("[0-9]{1,18}")
        ? Long.parseLong(limit) - Long.parseLong(used)
        : Long.MAX_VALUE;
  }

  @Override
  public double measureIdleCpus(long durationMs) throws IOException {
    BitSet allowed = allowedCpus();
    long startNanos = System.nanoTime();
    long idleBeforeMs = idleMs(allowed);
    long ownBeforeMs = processCpuMs();
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(durationMs));
    long idleMs = idleMs(allowed) - idleBeforeMs;
    long ownMs = processCpuMs() - ownBeforeMs;
    double elapsedMs = (System.nanoTime() - startNanos) / 1e6;
    // The second term is what a container's CPU quota leaves.
    return Math.min(
        idleMs / elapsedMs, Runtime.getRuntime().availableProcessors() - ownMs / elapsedMs);
  }

  BitSet allowedCpus() throws IOException {
    BitSet allowed = new BitSet();
    for (String range : words("proc/self/status", "Cpus_allowed_list:")[0].split(",", -1)) {
      String[] ends = range.split("-", -1);
      allowed.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
    }
    return allowed;
  }

  /** How long these CPUs have been idle or waiting for a disk. */
  long idleMs(BitSet cpus) throws IOException {
    long ticks = 0;
    for (String line : lines(root.resolve("proc/stat"))) {
      if (line.startsWith("cpu") && !line.startsWith("cpu ")) {
        String[] fields = line.split(" ", -1);
        if (cpus.get(Integer.parseInt(fields[0].substring("cpu".length())))) {
          ticks += Long.parseLong(fields[4]) + Long.parseLong(fields[5]);
        }
      }
    }
    return ticks * TICK_MS;
  }

  @Override
  public long processCpuMs() throws IOException {
    String line = lines(root.resolve("proc/self/stat")).getLast();
    // The program's name, in parentheses, may contain spaces.
    String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * TICK_MS;
  }

  /** The words that follow a label at the start of a line. */
  private String[] words(String file, String label) throws IOException {
    for (String line : lines(root.resolve(file))) {
      if (line.startsWith(label)) {
        return line.substring(label.length()).strip().split(" ", -1);
      }
    }
    throw new IOException(root.resolve(file) + " has no line " + label);
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
  }
}
