package io.engramdb.it.soak;

import io.engramdb.it.harness.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Gives a restarted node a larger share of the CPUs until it has caught up. A start is sequential,
 * and among the busy threads of all other hosts it would get a fraction of one CPU. Without the
 * permission to raise a priority, nothing changes.
 */
@NullMarked
final class CpuShare {
  private static final int RECOVERY_NICENESS = -6;
  private static final int COMPILER_NICENESS = -14;
  private static final int DEVICE_NICENESS = -15;

  private CpuShare() {}

  /**
   * Returns the work of a thread that simulates a disk or a network. A real one needs no CPU, so it
   * must not wait behind the compilers of the nodes that wait for it.
   */
  static Runnable asDevice(Runnable work) {
    return () -> {
      Command.run(
          Testbed.RECOVERY_LIMIT, "renice", Integer.toString(DEVICE_NICENESS), "-p", threadId());
      work.run();
    };
  }

  private static String threadId() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void raise(Process node) {
    setNiceness(node, RECOVERY_NICENESS);
    Thread.ofPlatform().daemon().name("cpu-share").start(() -> raiseCompiler(node));
  }

  /**
   * A thread that requests a compilation waits for the lock of the compilers' queues, and C1 holds
   * that lock while it scans its queue. On a machine of its own, C1 keeps the queue short.
   */
  private static void raiseCompiler(Process node) {
    String script =
        """
        cd /proc/$0/task || exit
        until name=$(grep -ls '^C1 Compiler' */comm); do [ -d $0 ] && sleep 0.1 || exit; done
        renice $1 -p $(dirname $name)
        """;
    Command.run(
        Testbed.RECOVERY_LIMIT,
        "sh",
        "-c",
        script,
        Long.toString(node.pid()),
        Integer.toString(COMPILER_NICENESS));
  }

  static void reset(Process node) {
    setNiceness(node, 0);
  }

  /** Linux keeps the value for each thread, and a new thread inherits it. */
  private static void setNiceness(Process node, int niceness) {
    String script =
        String.format(Locale.ROOT, "cd /proc/%d/task && renice %d -p *", node.pid(), niceness);
    Command.run(Testbed.RECOVERY_LIMIT, "sh", "-c", script);
  }
}
