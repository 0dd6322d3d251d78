package io.engramdb.node.changes;

import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.shard.ShardScheduler;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log for readers that have called recently, so that a compaction does not overtake them.
 * Shard thread only.
 */
final class ReaderPins {
  static final long LEASE_MS = 30_000;

  /** Time to repeat the last read of a shard, in case its reply is lost. */
  private static final long LAST_READ_MS = 2000;

  private static final long LOG_LIMIT_BYTES = 1L << 30;
  private static final long SWEEP_MS = 500;

  /** Beyond it, the reader that has been silent for longest loses its lease. */
  private static final int MAX_READERS = 4096;

  private record Lease(long index, long endNs) {}

  private final ShardScheduler scheduler;
  private final Consumer<RetentionPin> retain;
  private final LinkedHashMap<Long, Lease> leases = new LinkedHashMap<>();
  private @Nullable RetentionPin pin;

  ReaderPins(ShardScheduler scheduler, Consumer<RetentionPin> retain) {
    this.scheduler = scheduler;
    this.retain = retain;
  }

  /** A reader needs the log from this index on. */
  void renew(long reader, long index) {
    lease(reader, index, LEASE_MS);
  }

  /** A reader has been sent everything that it needs of this shard. */
  void finish(long reader, long index) {
    lease(reader, index, LAST_READ_MS);
  }

  private void lease(long reader, long index, long durationMs) {
    long endNs = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
    leases.putLast(reader, new Lease(index, endNs));
    if (leases.size() > MAX_READERS) {
      leases.pollFirstEntry();
    }
    if (pin == null) {
      RetentionPin created = new RetentionPin(index - 1, LOG_LIMIT_BYTES);
      pin = created;
      retain.accept(created);
      scheduler.schedule(() -> sweep(created), SWEEP_MS);
    } else {
      pin.moveTo(Math.min(pin.index(), index - 1));
    }
  }

  private void sweep(RetentionPin open) {
    long nowNs = scheduler.nanoTime();
    leases.values().removeIf(lease -> nowNs - lease.endNs() >= 0);
    if (leases.isEmpty()) {
      open.close();
      pin = null;
    } else {
      open.moveTo(oldestIndex().orElseThrow() - 1);
      scheduler.schedule(() -> sweep(open), SWEEP_MS);
    }
  }

  int size() {
    return leases.size();
  }

  OptionalLong oldestIndex() {
    return leases.values().stream().mapToLong(Lease::index).min();
  }
}
