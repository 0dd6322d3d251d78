package io.engramdb.node.changes;

import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.extension.ServerFeature;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Counts the readers for which a scale-in waits before it removes this shard: those that still read
 * its log, unless the archive will serve them or they have had enough time. Shard thread only.
 */
final class DrainWait implements IntSupplier {
  private static final long LIMIT_NS = TimeUnit.MINUTES.toNanos(1);

  private final ServerFeature.Host host;
  private final ReaderPins pins;
  private long slotsVersion = -1;
  private long drainedNs;

  DrainWait(ServerFeature.Host host, ReaderPins pins) {
    this.host = host;
    this.pins = pins;
  }

  /** The time counts from the first call after the last slot has left. */
  @Override
  public int getAsInt() {
    ShardSlots slots = host.shard().keyspaces().slots();
    if (!slots.kept().isEmpty() || host.status().archive().configured()) {
      return 0;
    }
    long nowNs = host.scheduler().nanoTime();
    if (slots.version() != slotsVersion) {
      slotsVersion = slots.version();
      drainedNs = nowNs;
    }
    return nowNs - drainedNs < LIMIT_NS ? pins.size() : 0;
  }
}
