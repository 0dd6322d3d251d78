package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts each node in a memory cgroup of its own, below that of the test, as a container would. It
 * needs root and cgroup v1, in which a group may have both processes and children.
 */
final class MemoryGroups implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final int limitMb;
  private final Path parent;
  private final Path script = Files.createTempFile("engram-cgroup-", ".sh");

  MemoryGroups(int limitMb) throws IOException {
    this.limitMb = limitMb;
    String own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.contains(":memory:"))
            .map(line -> line.split(":", 3)[2])
            .findAny()
            .orElseThrow(() -> new AssertionError("there is no memory controller of cgroup v1"));
    parent = Files.createTempDirectory(Path.of("/sys/fs/cgroup/memory", own), "engram-");
    // The launcher's shell runs this first, so the JVM's first page is charged to the group.
    Files.writeString(
        script,
        String.format(
            Locale.ROOT,
            """
            if grep -qzx node /proc/$$/cmdline; then
              group='%s'/$$
              mkdir "$group" && echo %dM >"$group/memory.limit_in_bytes" &&
                echo $$ >"$group/cgroup.procs" || exit 70
            fi
            """,
            parent,
            limitMb));
  }

  /** The heap that {@code ENGRAM_HEAP=auto} chooses for a limit. */
  static int heapMb(int limitMb) {
    Path functions = Settings.launcher().resolveSibling("deploy/launcher/heap.sh");
    String call = ". \"$0\"; heap_for_limit_mb " + limitMb + " node";
    return Integer.parseInt(
        Command.run(LIMIT, "bash", "-c", call, functions.toString()).orFail().out().strip());
  }

  ClusterOptions confine(ClusterOptions options) {
    return options.withEnvironment(Map.of("BASH_ENV", script.toString()));
  }

  /** Also prints the memory that the kernel cannot reclaim. */
  void assertNoKill() throws IOException {
    assertFalse(groups().isEmpty(), "no node runs in a group");
    long residentMb = 0;
    for (Path group : groups()) {
      assertEquals(0, field(group.resolve("memory.oom_control"), "oom_kill"), group::toString);
      residentMb = Math.max(residentMb, field(group.resolve("memory.stat"), "rss") >> 20);
    }
    System.out.printf(Locale.ROOT, "the largest node has %d of %d MB%n", residentMb, limitMb);
  }

  private static long field(Path file, String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
        .findAny()
        .orElseThrow();
  }

  private List<Path> groups() throws IOException {
    try (Stream<Path> entries = Files.list(parent)) {
      return entries.filter(Files::isDirectory).toList();
    }
  }

  /** Call it after the nodes have been stopped. */
  @Override
  public void close() throws IOException {
    Files.delete(script);
    for (Path group : groups()) {
      Await.until(group + " is empty", LIMIT, () -> group.toFile().delete());
    }
    Files.delete(parent);
  }
}
