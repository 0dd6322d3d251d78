package io.engramdb.node.clock;

import io.engramdb.node.durability.PromotionCheck;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.time.LogTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a shard's time at that of a quorum of its voters' clocks (R19). Shard thread only. */
public final class ClockMonitor implements PromotionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ClockMonitor.class);

  private static final int POLLS_PER_PROBE = 10;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final ClockProbes probes;
  private final String self;
  private final Supplier<List<String>> voters;
  private final ClockReport report = new ClockReport();

  private boolean hasEverAgreed;

  /** A quorum has shown that the shard's time is far off, and all readings are newer than that. */
  private boolean confirming;

  private long polls;

  /** {@code voters} includes this member if it votes. */
  public ClockMonitor(
      Shard shard,
      ShardScheduler scheduler,
      MessageRouter router,
      String self,
      Supplier<List<String>> voters) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.self = self;
    this.voters = voters;
    probes = new ClockProbes(router, scheduler);
  }

  public MetricSource metrics() {
    return report;
  }

  /** Call it ten times a second. */
  public void poll() {
    if (agreedMs().stream().anyMatch(this::isFarOff) && hasEverAgreed && !confirming) {
      // Readings of different ages can show a quorum that never existed.
      confirming = true;
      probes.discard();
    }
    followQuorum();
    boolean awaitsPromotion = shard.state().elected() && !shard.state().leads();
    boolean urgent =
        !hasEverAgreed || confirming || awaitsPromotion || isFarOff(scheduler.wallMs());
    if (polls++ % POLLS_PER_PROBE == 0 || urgent) {
      voters.get().stream().filter(voter -> !voter.equals(self)).forEach(probes::ask);
    }
    Map<String, Long> clocks = votersClocks();
    clocks.put(self, scheduler.wallMs());
    report.update(clocks, shard.time().currentMs(), scheduler.nanoTime());
  }

  /** A member that has just started has only its own clock, which may be the wrong one. */
  @Override
  public boolean delaysPromotion() {
    if (!hasEverAgreed) {
      followQuorum();
    }
    return !hasEverAgreed
        && shard.time().supportsSteps()
        && votersClocks().size() < ClockQuorum.size(voters.get().size());
  }

  @Override
  public boolean confirmsClock() {
    return agreedMs().stream()
        .anyMatch(ms -> Math.abs(ms - scheduler.wallMs()) <= LogTime.TOLERANCE_MS);
  }

  /** The promotion has moved the clock to the time of the last record, which may be wrong. */
  @Override
  public void promoted() {
    followQuorum();
  }

  private void followQuorum() {
    OptionalLong agreedMs = agreedMs();
    if (agreedMs.isPresent()) {
      hasEverAgreed = true;
      correct(agreedMs.getAsLong());
      confirming &= isFarOff(agreedMs.getAsLong());
    } else if (!hasEverAgreed && !shard.state().leads() && votersClocks().size() > 1) {
      ClockQuorum.safestMs(votersClocks().values(), shard.replay().lastStampMs())
          .ifPresent(this::correct);
    }
  }

  private void correct(long rightMs) {
    long stepMs = shard.time().correct(rightMs);
    if (stepMs != 0) {
      report.stepped();
      LOG.warn(
          "Stepped the shard's time from {} to {}, to match the clocks of its members",
          Instant.ofEpochMilli(rightMs - stepMs),
          Instant.ofEpochMilli(rightMs));
    }
  }

  private boolean isFarOff(long timeMs) {
    return Math.abs(timeMs - shard.time().currentMs()) > LogTime.TOLERANCE_MS;
  }

  private OptionalLong agreedMs() {
    return ClockQuorum.agreedMs(votersClocks().values(), voters.get().size(), scheduler.wallMs());
  }

  private Map<String, Long> votersClocks() {
    Map<String, Long> clocks = probes.clocks();
    clocks.put(self, scheduler.wallMs());
    clocks.keySet().retainAll(voters.get());
    return clocks;
  }
}
