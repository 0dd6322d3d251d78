package io.engramdb.node.catalog;

import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.shard.FeatureEffect;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.function.Supplier;

/**
 * Logs a shard's next feature version, and delays the commands that would otherwise be refused just
 * before it commits. Shard thread only.
 */
public final class FeatureLog implements FeatureNegotiator.Log {
  /** How long a new cluster may take to negotiate, in ticks of 100 ms after the log is loaded. */
  private static final int STARTUP_TICKS = 30;

  private static final long LONE_POLL_MS = 5;

  private final Shard shard;
  private final FeatureGate gate;
  private final Supplier<List<String>> otherReplayers;
  private long loggedEpoch;
  private long loggedVersion;
  private long ticks;
  private boolean lone;

  FeatureLog(Shard shard, Supplier<List<String>> otherReplayers) {
    this.shard = shard;
    this.otherReplayers = otherReplayers;
    gate = shard.keyspaces().features();
    shard.delayCommands(this::delays);
    gate.listen(
        () -> {
          if (gate.current() == FeatureVersion.LATEST) {
            shard.delayCommands(null);
          }
        });
  }

  /** Makes a node that belongs to no cluster raise its version as soon as it leads. */
  public static void raiseAlone(
      Shard shard, ShardScheduler scheduler, Supplier<List<String>> otherReplayers) {
    FeatureLog log = new FeatureLog(shard, otherReplayers);
    log.lone = true;
    scheduler.schedule(() -> log.pollAlone(scheduler), LONE_POLL_MS);
  }

  private void pollAlone(ShardScheduler scheduler) {
    if (gate.current() == FeatureVersion.LATEST) {
      return;
    }
    if (shard.state() == ShardState.LEADING && !otherReplayers().isEmpty()) {
      // The log has members that the configuration lacks, and they cannot be asked.
      shard.delayCommands(null);
      shard.resumeStalled();
      return;
    }
    raise(FeatureVersion.LATEST.number());
    scheduler.schedule(() -> pollAlone(scheduler), LONE_POLL_MS);
  }

  /** The catalog's version is not negotiated here: it comes with the activation. */
  @Override
  public long version() {
    return Math.max(FeatureVersion.CATALOG.number(), gate.current().number());
  }

  @Override
  public List<String> otherReplayers() {
    return otherReplayers.get();
  }

  @Override
  public void raise(long version) {
    if (shard.state() == ShardState.LEADING && version > version() && !isInFlight()) {
      loggedEpoch = shard.pipeline().epoch();
      loggedVersion = version;
      FeatureEffect.log(shard, FeatureVersion.of(version));
    }
  }

  private boolean isInFlight() {
    return loggedEpoch == shard.pipeline().epoch() && loggedVersion > version();
  }

  void tick() {
    if (shard.state() != ShardState.LOADING && ++ticks == STARTUP_TICKS) {
      shard.resumeStalled();
    }
  }

  boolean isStarting() {
    return ticks < STARTUP_TICKS && shard.state() != ShardState.LOADING;
  }

  private boolean delays(CommandSpec spec) {
    if (shard.state() != ShardState.LEADING) {
      return false;
    }
    if (lone) {
      return true;
    }
    boolean gated = !spec.isAvailableUnder(gate.current());
    return isInFlight() ? gated || spec.isWrite() || spec.runsScript() : gated && isStarting();
  }
}
