package io.engramdb.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells a stuck process from a slow one. A process is stuck when it and its descendants have been
 * idle for too long in total, or have used too much CPU time. Waiting for a CPU or a disk counts
 * for neither limit. Idle time is counted in samples, so a pause of the machine does not count.
 */
record ProcessWatchdog(Duration interval, Duration idleLimit, Duration cpuLimit) {
  static final ProcessWatchdog DEFAULT =
      new ProcessWatchdog(Duration.ofSeconds(1), Duration.ofMinutes(5), Duration.ofMinutes(30));

  private static final int SAMPLES_PER_REPORT = 15;

  /** Waits for the process. If it is stuck, kills it with its descendants and throws. */
  void await(Process process, String name, Runnable reportProgress)
      throws IOException, InterruptedException {
    Duration idle = Duration.ZERO;
    for (long samples = 1; !process.waitFor(interval); samples++) {
      List<ProcessHandle> tree =
          Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
      if (tree.stream().noneMatch(ProcessWatchdog::isActive)) {
        idle = idle.plus(interval);
      }
      Duration cpu =
          tree.stream()
              .flatMap(member -> member.info().totalCpuDuration().stream())
              .reduce(Duration.ZERO, Duration::plus);
      if (idle.compareTo(idleLimit) > 0 || cpu.compareTo(cpuLimit) > 0) {
        tree.forEach(ProcessHandle::destroyForcibly);
        throw new IOException(
            "%s is stuck: it was idle for %s s and has used %s s of CPU time"
                .formatted(name, idle.toSeconds(), cpu.toSeconds()));
      }
      if (samples % SAMPLES_PER_REPORT == 0) {
        reportProgress.run();
      }
    }
  }

  private static boolean isActive(ProcessHandle process) {
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
      for (Path thread : threads) {
        // The state follows the name, which is in parentheses and may contain any character.
        String stat = Files.readString(thread.resolve("stat"), ISO_8859_1);
        int state = stat.lastIndexOf(')') + 2;
        if (stat.startsWith("R", state) || stat.startsWith("D", state)) {
          return true;
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException justEnded) {
      return false;
    }
  }
}
