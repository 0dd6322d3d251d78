package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.WarmUp;
import io.engramdb.node.shard.ShardState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a planned failover wait for this node's rehearsal, but only if clients would notice a cold
 * primary: the shard is busy, and has been for long enough to warm up the present one.
 */
@NullMarked
final class SuccessorWarmUp implements WarmUp {
  private static final String DIRECTIVE = "successor-warm-up";
  private static final long BUSY_RECORDS_PER_SECOND = 300;

  /** On a saturated machine, the rehearsal takes CPU time from the load that it is meant for. */
  private static final long STILL_BUSY_RECORDS_PER_SECOND = BUSY_RECORDS_PER_SECOND / 10;

  /** Real loads have gaps, and the start of the tool that asks can cause one. */
  private static final long QUIET_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** After about so many records, the JVM has optimized the code that runs once for each. */
  private static final long WARM_RECORDS = 50_000;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Configuration configuration;
  private final ReplicaWatch process;

  private long sampledNanos;

  /** Negative while the node has no data. */
  private long sampledIndex = -1;

  private boolean busy;
  private long lastBusyNanos;
  private long ledRecords;

  SuccessorWarmUp(Configuration configuration, ReplicaWatch process) {
    this.configuration = configuration;
    this.process = process;
  }

  /** Call it several times a second. */
  void sample(ShardState state, long appliedIndex, long nowNanos) {
    long elapsedNanos = nowNanos - sampledNanos;
    if (sampledIndex >= 0 && state.showsData() && elapsedNanos < SECOND_NANOS) {
      return;
    }
    long records = sampledIndex >= 0 && state.showsData() ? appliedIndex - sampledIndex : 0;
    long minRate =
        busy && process.request.isOpen() ? STILL_BUSY_RECORDS_PER_SECOND : BUSY_RECORDS_PER_SECOND;
    if (records > 0 && elapsedNanos / records <= SECOND_NANOS / minRate) {
      busy = true;
      lastBusyNanos = nowNanos;
    } else if (nowNanos - lastBusyNanos >= QUIET_AFTER_NANOS) {
      busy = false;
    }
    ledRecords += state.leads() ? records : 0;
    sampledIndex = state.showsData() ? appliedIndex : -1;
    sampledNanos = nowNanos;
  }

  private boolean pays() {
    return busy
        && sampledIndex >= WARM_RECORDS
        && ledRecords < WARM_RECORDS
        && configuration.flag(DIRECTIVE);
  }

  @Override
  public void request() {
    if (pays()) {
      process.request.make();
    }
  }

  @Override
  public boolean isPending() {
    return process.request.isOpen() && pays() && process.replica() != null;
  }

  @Override
  public boolean hasRehearsed() {
    return process.request.isFulfilled();
  }
}
