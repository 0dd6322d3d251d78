package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Reply;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Sets many clocks wrong by hours, corrects them, and checks deadlines and a restore afterwards.
 */
final class ClockCorrection {
  private static final String KEY = "corrected-clock";
  private static final long TTL_MS = Duration.ofMinutes(30).toMillis();
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private final Testbed testbed;
  private final List<Host> hosts;

  ClockCorrection(Testbed testbed, List<Host> hosts) {
    this.testbed = testbed;
    this.hosts = hosts;
  }

  /** Returns once the time of every node has followed. */
  void setClocks(long seconds) throws IOException {
    for (Host host : hosts) {
      host.setClockOffset(seconds);
    }
    for (Host host : hosts) {
      host.restartIfStopped();
      testbed.until(
          "the time of " + host + " follows its clock",
          () -> {
            long shown = Long.parseLong(host.call("TIME").texts().getFirst());
            return Math.abs(shown - Instant.now().getEpochSecond() - seconds) <= 1;
          });
    }
  }

  /** Call it without load, which would compete with the restore. */
  static void check(Testbed testbed) throws IOException {
    long startMs = System.currentTimeMillis();
    String value = Long.toString(startMs);
    testbed.onPrimary("SET", KEY, value, "PX", Long.toString(TTL_MS));
    for (int region : testbed.members().stream().map(Host::region).distinct().toList()) {
      testbed.until(
          "region " + region + " has the right deadline",
          () -> {
            long setMs = testbed.inRegion(region, "PEXPIRETIME", KEY).number() - TTL_MS;
            return startMs - MARGIN.toMillis() <= setMs
                && setMs <= System.currentTimeMillis() + MARGIN.toMillis();
          });
    }
    Await.passes(MARGIN);
    long timeMs = System.currentTimeMillis();
    Await.passes(MARGIN);
    testbed.onPrimary("DEL", KEY);
    testbed.awaitArchive(timeMs);
    Reply restored = testbed.backups().restore(KEY, timeMs, List.of("GET " + KEY)).getFirst();
    if (!restored.toString().contains(value)) {
      throw new AssertionError("a restore to " + timeMs + " has " + restored + ", not " + value);
    }
  }
}
