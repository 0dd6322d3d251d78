package io.engramdb.node.clock;

import io.engramdb.node.metrics.MetricSource;
import io.engramdb.snapshot.time.LogTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports clocks that differ from the shard's time, in the log and as metrics. */
final class ClockReport implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(ClockReport.class);

  private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

  private long skewMs;
  private long steps;
  private long warnedNs;

  void stepped() {
    steps++;
  }

  void update(Map<String, Long> clocks, long shardMs, long nowNs) {
    boolean disagreed = skewMs > LogTime.TOLERANCE_MS;
    skewMs = clocks.values().stream().mapToLong(ms -> Math.abs(ms - shardMs)).max().orElse(0);
    if (skewMs <= LogTime.TOLERANCE_MS) {
      if (disagreed) {
        LOG.info("The clocks of the members that answer agree with the shard's time again");
      }
    } else if (!disagreed || nowNs - warnedNs >= WARNING_INTERVAL_NS) {
      warnedNs = nowNs;
      Map<String, Long> seconds = new TreeMap<>();
      clocks.forEach((member, ms) -> seconds.put(member, Math.round((ms - shardMs) / 1e3)));
      LOG.warn(
          "Clocks disagree. Seconds ahead of the shard's time: {}. Check NTP on these machines",
          seconds);
    }
  }

  @Override
  public String section() {
    return "clock";
  }

  @Override
  public void report(Sink sink) {
    sink.gauge(
        "skew_seconds",
        "Largest difference between a member's clock and the shard's time",
        skewMs / 1e3);
    sink.counter("steps", "Times that this node has stepped the shard's time", steps);
  }

  @Override
  public void reset() {
    steps = 0;
  }
}
