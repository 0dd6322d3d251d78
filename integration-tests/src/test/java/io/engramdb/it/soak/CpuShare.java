package io.engramdb.it.soak;

import io.engramdb.it.harness.Command;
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

  private CpuShare() {}

  static void raise(Process node) {
    setNiceness(node, RECOVERY_NICENESS);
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
