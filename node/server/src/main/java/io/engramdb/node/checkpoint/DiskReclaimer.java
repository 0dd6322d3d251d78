package io.engramdb.node.checkpoint;

import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees disk space when {@link DiskPressure} calls for it, and decides when writes get {@code
 * -NOSPACE}. It replaces both snapshots, one after the other, so that the node keeps two (R24). It
 * deletes the older one first only if a third file does not fit. Shard thread only.
 */
@NullMarked
final class DiskReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReclaimer.class);

  private static final long ADVANCE_PAUSE_MS = 500;

  /** The time until a compaction shows in the free space. */
  private static final long SETTLE_MS = 500;

  private static final long FIRST_RETRY_MS = 1000;
  private static final long LAST_RETRY_MS = 60_000;
  private static final long SWEEP_PAUSE_MS = 5000;

  /** Writes resume when this share of the reserve is free in addition to it. */
  private static final int CLEARANCE_SHARE = 10;

  /** The node's part in the exchange of snapshots. */
  interface Host {
    /** The node's snapshots, the newest first. */
    List<SnapshotManifest> kept();

    void keep(List<SnapshotManifest> snapshots);

    boolean isFetching();

    /** Tries to stop the copy of another member's snapshot. */
    void cancelFetch();

    /** Whether the node needs another member's snapshot to continue. */
    boolean isBehind();

    long appliedIndex();

    /** Asks the primary to log any record, because each snapshot needs its own index. */
    void requestRecord();
  }

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final TxLog log;
  private final SnapshotSettings settings;
  private final ShardSnapshotter snapshotter;
  private final DiskPressure pressure;
  private final Host host;

  private boolean deleting;
  private boolean attempting;
  private long settledAtMs;
  private long nextAdvanceMs;
  private long nextSweepMs;

  /** Snapshots before this index are replaced whatever the free space; 0 if none are. */
  private long replacedBefore;

  /** The pause after the last failed attempt; 0 if the last one succeeded. */
  private long retryMs;

  private long retryAtMs;
  private long memoryAtFailure;

  DiskReclaimer(
      Shard shard,
      ShardScheduler scheduler,
      TxLog log,
      SnapshotSettings settings,
      ShardSnapshotter snapshotter,
      Host host) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.log = log;
    this.settings = settings;
    this.snapshotter = snapshotter;
    this.host = host;
    pressure = snapshotter.pressure();
  }

  void tick(long nowMs) {
    long intervalBytes = snapshotter.configuredIntervalBytes();
    pressure.update(nowMs, intervalBytes, log);
    if (attempting && !snapshotter.isBusy()) {
      attempting = false;
      if (snapshotter.status().lastFailed()) {
        backOff(nowMs);
      } else {
        retryMs = 0;
      }
    }
    if (intervalBytes > 0 && pressure.needsSnapshot() && isIdle() && mayAttempt(nowMs)) {
      reclaim(nowMs);
    }
    if (replacedBefore > 0 && isIdle() && mayAttempt(nowMs)) {
      replaceOld(nowMs);
    }
    if (pressure.isCritical() && nowMs >= nextSweepMs) {
      nextSweepMs = nowMs + SWEEP_PAUSE_MS;
      sweep();
    }
    if (deleting || snapshotter.isBusy() || host.isFetching()) {
      settledAtMs = nowMs + SETTLE_MS;
    }
    checkReserve(nowMs < settledAtMs);
  }

  void replaceBefore(long index) {
    replacedBefore = index;
  }

  private void replaceOld(long nowMs) {
    List<SnapshotManifest> kept = host.kept();
    if (host.appliedIndex() < replacedBefore) {
      advanceIndex(nowMs);
    } else if (kept.size() < ShardSnapshotter.KEPT || kept.getLast().index() < replacedBefore) {
      reclaim(nowMs);
    } else if (nowMs >= nextSweepMs) {
      nextSweepMs = nowMs + SWEEP_PAUSE_MS;
      sweep();
    }
  }

  private boolean isIdle() {
    ShardState state = shard.state();
    return (state == ShardState.LEADING || state == ShardState.FOLLOWING)
        && !deleting
        && !host.isBehind()
        && !snapshotter.isBusy()
        && !snapshotter.isRebuilding();
  }

  /** Deleting an eighth of the data makes earlier failures irrelevant. */
  private boolean mayAttempt(long nowMs) {
    if (retryMs > 0 && pressure.memoryBytes() < memoryAtFailure - memoryAtFailure / 8) {
      retryMs = 0;
    }
    return retryMs == 0 || nowMs >= retryAtMs;
  }

  private void backOff(long nowMs) {
    retryMs = Math.clamp(2 * retryMs, FIRST_RETRY_MS, LAST_RETRY_MS);
    retryAtMs = nowMs + retryMs;
    memoryAtFailure = pressure.memoryBytes();
  }

  private void reclaim(long nowMs) {
    if (host.isFetching()) {
      host.cancelFetch();
      return;
    }
    DiskBudget budget = pressure.budget();
    long sizeBytes = budget.nextBytes();
    if (budget.fits(sizeBytes)) {
      takeSnapshot(nowMs);
      return;
    }
    if (nowMs < settledAtMs) {
      // The last compaction may yet make room.
      return;
    }
    if (budget.hasGarbage() && budget.fitsWithoutOlder(sizeBytes) && hasOlder()) {
      deleteOlder();
    } else if (budget.low() && retryMs == 0 && budget.fits(sizeBytes / 4)) {
      // The estimate may be too high, so one attempt is worthwhile. Its guard protects the log.
      takeSnapshot(nowMs);
    }
  }

  private void takeSnapshot(long nowMs) {
    if (host.appliedIndex() > snapshotter.status().savedIndex()) {
      attempting = snapshotter.start() == null;
    } else {
      advanceIndex(nowMs);
    }
  }

  private void advanceIndex(long nowMs) {
    if (nowMs < nextAdvanceMs) {
      return;
    }
    nextAdvanceMs = nowMs + ADVANCE_PAUSE_MS;
    if (shard.state() == ShardState.LEADING) {
      shard.submitTime();
    } else {
      host.requestRecord();
    }
  }

  /** Whether the node may copy another member's snapshot instead of taking its own. */
  boolean allowsCopy(SnapshotManifest snapshot) {
    return !deleting
        && !attempting
        && pressure.allowsScheduledSnapshot()
        && pressure.budget().fits(pressure.spaceFor(snapshot.sizeBytes()));
  }

  /** Whether a snapshot that the node must fetch fits. If not, this tries to make room. */
  boolean hasRoomFor(SnapshotManifest snapshot) {
    DiskBudget budget = pressure.refresh(log);
    long sizeBytes = pressure.spaceFor(snapshot.sizeBytes());
    if (deleting || budget.fits(sizeBytes)) {
      return !deleting;
    }
    LOG.warn(
        "Snapshot {} needs {} MiB, but the disk has {} MiB free",
        snapshot.name(),
        sizeBytes >> 20,
        budget.freeBytes() >> 20);
    if (budget.fitsWithoutOlder(sizeBytes) && hasOlder()) {
      deleteOlder();
    }
    return false;
  }

  /** Whether there is a snapshot or log before the newest snapshot. */
  private boolean hasOlder() {
    return !host.kept().isEmpty() && !pressure.compactsToNewest();
  }

  /** A rebuild reads the log after the snapshot that was newest when it began. */
  private void deleteOlder() {
    if (host.isFetching() || snapshotter.isBusy() || snapshotter.isRebuilding()) {
      return;
    }
    deleting = true;
    SnapshotManifest newest = host.kept().getFirst();
    settings.writer().execute(() -> keepOnly(newest));
  }

  /** Runs on the snapshot thread. The snapshot will be the only one, so it is read again first. */
  private void keepOnly(SnapshotManifest newest) {
    SnapshotDirectory directory = settings.directory();
    try {
      boolean valid = isValid(newest);
      List<SnapshotManifest> kept =
          valid
              ? directory.retain(newest.incarnation(), 1)
              : directory.kept(newest.incarnation(), ShardSnapshotter.KEPT);
      scheduler.execute(() -> deleted(kept, valid));
    } catch (IOException e) {
      LOG.error("Cannot delete the snapshot before {}", newest.name(), e);
      scheduler.execute(() -> deleted(host.kept(), false));
    }
  }

  private boolean isValid(SnapshotManifest snapshot) {
    try {
      settings.directory().verifyChecksum(snapshot);
      return true;
    } catch (IOException e) {
      LOG.error("Snapshot {} is damaged, so the one before it stays", snapshot.name(), e);
      settings.directory().reject(snapshot);
      return false;
    }
  }

  private void deleted(List<SnapshotManifest> kept, boolean valid) {
    deleting = false;
    host.keep(kept);
    if (valid) {
      LOG.warn(
          "The disk has no room for a further snapshot: keeping one until the next is written");
      pressure.compactToNewest();
    } else {
      backOff(shard.time().steadyMs());
    }
  }

  /** Deletes superseded snapshots that a reader had pinned, or that a crash has left. */
  private void sweep() {
    if (host.kept().isEmpty()) {
      return;
    }
    UUID incarnation = host.kept().getFirst().incarnation();
    settings
        .writer()
        .execute(
            () -> {
              try {
                settings.directory().deleteRetired(incarnation, ShardSnapshotter.KEPT);
              } catch (IOException e) {
                LOG.warn("Cannot delete superseded snapshots: {}", e.toString());
              }
            });
  }

  /** While a snapshot or its compaction is in progress, writes may use half of the reserve. */
  private void checkReserve(boolean reclaiming) {
    DiskBudget budget = pressure.budget();
    long reserve = budget.reserveBytes();
    boolean low;
    if (budget.low()) {
      // The space of the deleted older snapshot is meant for the next one.
      low =
          budget.freeBytes() < reserve + reserve / CLEARANCE_SHARE
              || (reclaiming && reserve > 0 && (deleting || pressure.compactsToNewest()));
    } else {
      low = budget.freeBytes() < (reclaiming ? reserve / 2 : reserve);
    }
    if (low == budget.low()) {
      return;
    }
    shard.limits().logDiskLow = low;
    if (low) {
      LOG.warn(
          "the log's disk has {} MiB left, its reserve is {} MiB: writes that grow are refused",
          budget.freeBytes() >> 20,
          reserve >> 20);
    } else {
      LOG.info(
          "the log's disk has {} MiB free again: writes are accepted", budget.freeBytes() >> 20);
    }
  }
}
