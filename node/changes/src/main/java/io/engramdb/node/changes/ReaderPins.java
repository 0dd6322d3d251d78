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

  private record Lease(long readIndex, long retainedIndex, long endNs) {}

  private final ShardScheduler scheduler;
  private final Consumer<RetentionPin> retain;
  private final LinkedHashMap<Long, Lease> leases = new LinkedHashMap<>();
  private @Nullable RetentionPin pin;

  ReaderPins(ShardScheduler scheduler, Consumer<RetentionPin> retain) {
    this.scheduler = scheduler;
    this.retain = retain;
  }

  /** A reader reads at one index, and needs the log from the other on if it has to repeat that. */
  void renew(long reader, long readIndex, long retainedIndex) {
    lease(reader, readIndex, retainedIndex, LEASE_MS);
  }

  /** A reader has been sent everything that it needs of this shard. */
  void finish(long reader, long readIndex, long retainedIndex) {
    lease(reader, readIndex, retainedIndex, LAST_READ_MS);
  }

  private void lease(long reader, long readIndex, long retainedIndex, long durationMs) {
    long endNs = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
    leases.putLast(reader, new Lease(readIndex, retainedIndex, endNs));
    if (leases.size() > MAX_READERS) {
      leases.pollFirstEntry();
    }
    if (pin == null) {
      RetentionPin created = new RetentionPin(retainedIndex - 1, LOG_LIMIT_BYTES);
      pin = created;
      retain.accept(created);
      scheduler.schedule(() -> sweep(created), SWEEP_MS);
    } else {
      pin.moveTo(Math.min(pin.index(), retainedIndex - 1));
    }
  }

  private void sweep(RetentionPin open) {
    long nowNs = scheduler.nanoTime();
    leases.values().removeIf(lease -> nowNs - lease.endNs() >= 0);
    if (leases.isEmpty()) {
      open.close();
      pin = null;
    } else {
      open.moveTo(leases.values().stream().mapToLong(Lease::retainedIndex).min().orElseThrow() - 1);
      scheduler.schedule(() -> sweep(open), SWEEP_MS);
    }
  }

  int size() {
    return leases.size();
  }

  OptionalLong oldestReadIndex() {
    return leases.values().stream().mapToLong(Lease::readIndex).min();
  }
}
