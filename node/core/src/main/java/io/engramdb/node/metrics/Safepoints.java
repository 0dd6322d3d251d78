package io.engramdb.node.metrics;

import io.engramdb.node.base.RecentValue;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Moments in which the JVM let no thread run, for whatever reason: pauses of the collector, and
 * also thread dumps, code that is thrown away, locks that change their form. Counted by the JVM
 * since its start.
 *
 * <p>The figures are internal to the JVM: it tells them only if started with {@code --add-exports
 * java.management/sun.management=ALL-UNNAMED}, as the launcher does.
 */
public final class Safepoints {
  private static final String COUNTERS = "sun.management.HotspotInternal";

  /**
   * The figures of one moment.
   *
   * @param count safepoints
   * @param totalMs time in them, milliseconds
   * @param reachMs time until all threads had stopped, milliseconds
   */
  public record Figures(long count, long totalMs, long reachMs) {}

  private static final Figures UNKNOWN = new Figures(0, 0, 0);
  private static final RecentValue<Figures> RECENT =
      new RecentValue<>(Duration.ofMillis(10), Safepoints::askJvm);

  private Safepoints() {}

  /** The figures of at most 10 ms ago, all 0 if the JVM does not tell them. */
  public static Figures read() {
    return RECENT.get();
  }

  private static Figures askJvm() {
    try {
      MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
      ObjectName runtime = new ObjectName("sun.management:type=HotspotRuntime");
      if (!beans.isRegistered(runtime)) {
        beans.createMBean(COUNTERS, null);
      }
      return new Figures(
          (long) beans.getAttribute(runtime, "SafepointCount"),
          (long) beans.getAttribute(runtime, "TotalSafepointTime"),
          (long) beans.getAttribute(runtime, "SafepointSyncTime"));
    } catch (JMException untold) {
      return UNKNOWN;
    }
  }
}
