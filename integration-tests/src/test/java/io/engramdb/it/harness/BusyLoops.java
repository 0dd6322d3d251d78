package io.engramdb.it.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Takes most of the machine's CPU time until it is closed, the JVM exits or its limit passes. */
@NullMarked
public final class BusyLoops implements AutoCloseable {
  /** Also a limit for whatever a test does beside the loops. */
  public static final Duration LIMIT = Duration.ofMinutes(Settings.size("busyMinutes", 30));

  private final List<Process> loops = new ArrayList<>();

  private BusyLoops() {}

  public static BusyLoops start() {
    // Linux may share the CPUs among sessions first, so each loop gets its own, as each member
    // does.
    ProcessBuilder loop =
        new ProcessBuilder(
            "setsid",
            "timeout",
            Long.toString(LIMIT.toSeconds()),
            "sh",
            "-c",
            "while [ -d /proc/" + ProcessHandle.current().pid() + " ]; do :; done");
    BusyLoops started = new BusyLoops();
    try {
      while (started.loops.size() < Settings.size("busyLoops", 16)) {
        started.loops.add(loop.start());
      }
    } catch (IOException e) {
      started.close();
      throw new UncheckedIOException(e);
    }
    return started;
  }

  /** Fails if a loop has ended early, because the test then had less load than it claims. */
  @Override
  public void close() {
    boolean allRan = loops.stream().allMatch(Process::isAlive);
    loops.forEach(Process::destroy);
    loops.forEach(loop -> loop.onExit().join());
    if (!allRan) {
      throw new AssertionError("a busy loop has ended early");
    }
  }
}
