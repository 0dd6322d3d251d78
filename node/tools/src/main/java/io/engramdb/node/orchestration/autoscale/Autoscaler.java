package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.autoscale.Decision.Cause;
import io.engramdb.node.orchestration.autoscale.Decision.Change;
import io.engramdb.node.orchestration.autoscale.Decision.Hold;
import io.engramdb.node.orchestration.autoscale.ScalingEvent.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Observes one cluster and changes its desired number of shards. It stores nothing, so a new
 * instance waits the full delays. One thread at a time. Times are in seconds.
 */
public final class Autoscaler {

  /** The samples before a longer gap say too little about the time in it. */
  private static final int MAX_GAP_SECONDS = 120;

  private static final int MIN_QUIET_SECONDS = 3600;
  private static final int MAX_DAMPING = 8;

  // In scale-out delays.
  private static final int RETRY_DELAYS = 5;
  private static final int USUAL_CHANGE_DELAYS = 10;

  /** Repeated measurements take at most this part of the time. */
  private static final double MEASURING_SHARE = 0.05;

  private final ScalingTarget target;
  private final Probe probe;
  private final DoubleSupplier clock;

  private ScalingPolicy policy = ScalingPolicy.of(1, 1);
  private int shards;
  private double polled = Double.NEGATIVE_INFINITY;

  /** Null while the cluster is unhealthy or changes. */
  private @Nullable ClusterUsage usage;

  private @Nullable Cause blockedBy;
  private double blockedSince;

  /** When each cause last held the autoscaler. */
  private final Map<Cause, Double> held = new EnumMap<>(Cause.class);

  /** When each rule may next run. */
  private final Map<Rule, Double> due = new EnumMap<>(Rule.class);

  /** Multiplies the scale-in delay. It doubles whenever a removal has to be undone soon. */
  private int damping = 1;

  private double removed = Double.NEGATIVE_INFINITY;

  /** In the order of precedence. */
  private enum Rule {
    MINIMUM,
    DATA,
    RESIDENT,
    LOAD,
    REMOVAL
  }

  public Autoscaler(ScalingTarget target) {
    this(target, new MemberProbe(target), () -> (double) System.nanoTime() / 1e9);
  }

  Autoscaler(ScalingTarget target, Probe probe, DoubleSupplier clock) {
    this.target = target;
    this.probe = probe;
    this.clock = clock;
  }

  /** Takes a sample if one is due, and acts on it. Blocks for seconds before a decision. */
  public Optional<ScalingEvent> poll(ScalingPolicy current) {
    double gap = clock.getAsDouble() - polled;
    if (gap < Math.clamp(current.scaleOutSeconds() / 6.0, 1, 10)) {
      return Optional.empty();
    }
    polled = clock.getAsDouble();
    if (!current.equals(policy)) {
      policy = current;
      damping = 1;
      startOver();
    } else if (gap > MAX_GAP_SECONDS) {
      usage = null;
    }
    try {
      return sample();
    } catch (AdminException e) {
      return blocked(Health.unhealthy(String.valueOf(e.getMessage())));
    } finally {
      polled = clock.getAsDouble();
    }
  }

  private void startOver() {
    usage = null;
    held.clear();
    due.clear();
  }

  private Optional<ScalingEvent> sample() {
    shards = target.shards();
    if (target.isChanging()) {
      return blocked(new Hold(Cause.CHANGING, "a change of the cluster has not finished"));
    }
    ObservedCluster cluster = target.observe();
    Hold obstacle = Health.obstacle(cluster, shards);
    if (obstacle != null) {
      return blocked(obstacle);
    }
    ClusterUsage known = usage;
    if (known == null || !known.update(cluster)) {
      usage = new ClusterUsage(cluster, policy, probe, clock);
      blockedBy = null;
      return Optional.empty();
    }
    for (Rule rule : Rule.values()) {
      Optional<ScalingEvent> event = apply(rule, known);
      if (event.isPresent() || usage == null) {
        return event;
      }
    }
    return Optional.empty();
  }

  /** Failovers and ordinary changes end before they are reported. */
  private Optional<ScalingEvent> blocked(Hold hold) {
    usage = null;
    if (blockedBy != hold.cause()) {
      blockedBy = hold.cause();
      blockedSince = clock.getAsDouble();
    }
    int delays = hold.cause() == Cause.CHANGING ? USUAL_CHANGE_DELAYS : 1;
    return clock.getAsDouble() - blockedSince < delays * policy.scaleOutSeconds()
        ? Optional.empty()
        : report(hold);
  }

  private Optional<ScalingEvent> apply(Rule rule, ClusterUsage known) {
    double began = clock.getAsDouble();
    if (began < due.getOrDefault(rule, began)) {
      return Optional.empty();
    }
    Decision decision = refusable(() -> decide(rule, known));
    if (decision instanceof Change change) {
      decision = refusable(() -> store(change));
    }
    return switch (decision) {
      case null -> Optional.empty();
      case Change change -> Optional.of(changed(change));
      case Hold hold -> {
        double took = clock.getAsDouble() - began;
        due.put(
            rule,
            began + Math.max(RETRY_DELAYS * policy.scaleOutSeconds(), took / MEASURING_SHARE));
        if (rule == Rule.REMOVAL) {
          known.restartCalm();
        }
        known.resume();
        yield report(hold);
      }
    };
  }

  private @Nullable Decision decide(Rule rule, ClusterUsage known) {
    return switch (rule) {
      case MINIMUM ->
          shards < policy.minShards()
              ? new Change(policy.minShards(), "the policy's minimum is " + policy.minShards())
              : null;
      case DATA -> new ScaleOutRule(policy, known, Resource.DATA, probe).decide();
      case RESIDENT -> new ScaleOutRule(policy, known, Resource.RESIDENT, probe).decide();
      case LOAD -> new ScaleOutRule(policy, known, Resource.LOAD, probe).decide();
      case REMOVAL ->
          (shards > policy.minShards() && known.calmSeconds() >= scaleInSeconds())
                  || (shards > policy.maxShards() && known.ageSeconds() >= policy.scaleOutSeconds())
              ? new ScaleInRule(policy, known, probe).decide(scaleInSeconds())
              : null;
    };
  }

  private static @Nullable Decision refusable(Supplier<@Nullable Decision> action) {
    try {
      return action.get();
    } catch (AdminException e) {
      return new Hold(Cause.REFUSED, "a change is due, but " + e.getMessage());
    }
  }

  /** The measurements took time, in which a member may have failed. */
  private Decision store(Change change) {
    Hold obstacle = Health.obstacle(target.observe(), shards);
    if (obstacle != null) {
      return obstacle;
    }
    target.scale(shards, change.shards());
    return change;
  }

  private ScalingEvent changed(Change change) {
    boolean out = change.shards() > shards;
    double now = clock.getAsDouble();
    if (!out) {
      removed = now;
    } else if (Double.isFinite(removed)) {
      damping = now - removed < 2.0 * scaleInSeconds() ? Math.min(MAX_DAMPING, 2 * damping) : 1;
      removed = Double.NEGATIVE_INFINITY;
    }
    startOver();
    return event(out ? Kind.SCALE_OUT : Kind.SCALE_IN, change.shards(), change.reason());
  }

  private int scaleInSeconds() {
    return damping * policy.scaleInSeconds();
  }

  /** A cause is news if it has been absent for longer than its rule takes to run again. */
  private Optional<ScalingEvent> report(Hold hold) {
    double now = clock.getAsDouble();
    Double previous = held.put(hold.cause(), now);
    int rerunSeconds = Math.max(scaleInSeconds(), RETRY_DELAYS * policy.scaleOutSeconds());
    return previous != null && now - previous <= Math.max(MIN_QUIET_SECONDS, 2 * rerunSeconds)
        ? Optional.empty()
        : Optional.of(event(Kind.HOLD, shards, hold.reason()));
  }

  private ScalingEvent event(Kind kind, int to, String reason) {
    return new ScalingEvent(System.currentTimeMillis(), kind, shards, to, reason);
  }
}
