package io.engramdb.node.checkpoint;

import io.engramdb.node.checkpoint.DiskBudget.Generation;
import io.engramdb.node.shard.Shard;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.TxLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how short of space a data node and its shard's log voters are. It has no effect while the
 * disks have room for the configured snapshot interval. Shard thread only.
 */
@NullMarked
final class DiskPressure {

  /** The framing of a log entry. It counts because lease renewals consist of little else. */
  private static final int ENTRY_BYTES = 64;

  /** The ticks whose log counts as recent: two seconds. */
  private static final int RECENT_TICKS = 20;

  private static final long REPORT_LIFE_MS = 5000;

  /** Keeps sums of sizes from overflowing. */
  private static final long MAX_BYTES = Long.MAX_VALUE / 8;

  private record Report(LogSpaceReport content, long untilMs) {}

  private final Shard shard;
  private final DiskSpace disk;
  private final SnapshotSizeEstimate estimate = new SnapshotSizeEstimate();
  private final Map<String, Report> reports = new HashMap<>();

  /** The value of {@link #loggedBytes} at the index of each snapshot, where that is known. */
  private final Map<Long, Long> loggedAtIndex = new HashMap<>();

  private List<SnapshotManifest> kept = List.of();
  private boolean compactsToNewest;
  private long loggedBytes;
  private long loggedAtTick;
  private long recentBytes;
  private long logFileBytes;
  private long memoryAtSnapshot;
  private boolean tight;
  private DiskBudget budget;
  private @Nullable LogSpaceReport voter;

  DiskPressure(Shard shard, DiskSpace disk) {
    this.shard = shard;
    this.disk = disk;
    budget = measure();
  }

  // --- inputs

  void committed(int sizeBytes) {
    loggedBytes += (long) sizeBytes + ENTRY_BYTES;
  }

  void reported(String member, LogSpaceReport report) {
    reports.put(member, new Report(report, shard.time().steadyMs() + REPORT_LIFE_MS));
  }

  /**
   * The node's snapshots have changed.
   *
   * @param snapshots the newest first
   * @param bytesSinceNewest the records after the first of them
   */
  void keep(List<SnapshotManifest> snapshots, long bytesSinceNewest) {
    compactsToNewest &= snapshots.equals(kept);
    kept = snapshots;
    List<Long> indexes = snapshots.stream().map(SnapshotManifest::index).toList();
    loggedAtIndex.keySet().retainAll(indexes);
    if (!indexes.isEmpty()) {
      loggedAtIndex.putIfAbsent(indexes.getFirst(), loggedBytes - bytesSinceNewest);
    }
  }

  /** The only snapshot has just been verified, so the log before it may go. */
  void compactToNewest() {
    compactsToNewest = kept.size() == 1;
  }

  void snapshotBegan() {
    memoryAtSnapshot = memoryBytes();
  }

  void snapshotTaken(long sizeBytes) {
    estimate.measured(sizeBytes, memoryAtSnapshot);
  }

  void snapshotLoaded(long sizeBytes) {
    estimate.measured(sizeBytes, memoryBytes());
  }

  void snapshotCopied(long sizeBytes) {
    estimate.copied(sizeBytes, memoryBytes());
  }

  void snapshotFailed(SpaceGuard guard) {
    if (guard.stoppedAtBytes() >= 0) {
      estimate.exceeded(guard.stoppedAtBytes(), memoryAtSnapshot);
    }
  }

  /** Draws the conclusions for this tick; an interval of 0 means that snapshots are off. */
  void update(long nowMs, long configuredIntervalBytes, TxLog log) {
    recentBytes += loggedBytes - loggedAtTick - Math.ceilDiv(recentBytes, RECENT_TICKS);
    loggedAtTick = loggedBytes;
    voter = null;
    reports.values().removeIf(each -> each.untilMs() < nowMs);
    for (Report each : reports.values()) {
      if (voter == null || each.content().limitBytes() < voter.limitBytes()) {
        voter = each.content();
      }
    }
    budget = measure();
    tight = configuredIntervalBytes > Math.max(0, budget.headroomBytes() / 2);
    if (tight || voter != null) {
      refresh(log);
    }
  }

  /** Measures the log too, which may read its directory. */
  DiskBudget refresh(TxLog log) {
    logFileBytes = log.status().sizeBytes();
    budget = measure();
    return budget;
  }

  private DiskBudget measure() {
    long sinceNewest = logAfter(0);
    long between = compactsToNewest ? 0 : Math.max(0, logAfter(1) - sinceNewest);
    long dataBytes = estimate.bytes(memoryBytes());
    return new DiskBudget(
        Math.min(MAX_BYTES, disk.freeBytes()),
        Math.min(MAX_BYTES / 2, disk.reserveBytes()),
        isLow(),
        dataBytes,
        spaceFor(dataBytes),
        new Generation(snapshotBytes(1), between),
        new Generation(snapshotBytes(0), sinceNewest),
        recentBytes);
  }

  /** The log after a snapshot; all of it if there is no such snapshot, or after a restart. */
  private long logAfter(int age) {
    Long loggedThen = age < kept.size() ? loggedAtIndex.get(kept.get(age).index()) : null;
    if (loggedThen != null) {
      return loggedBytes - loggedThen;
    }
    return kept.isEmpty() ? Math.max(logFileBytes, loggedBytes) : logFileBytes;
  }

  private long snapshotBytes(int age) {
    return age < kept.size() ? spaceFor(kept.get(age).sizeBytes()) : 0;
  }

  // --- conclusions

  /** What a snapshot of that size takes of the log's disk. */
  long spaceFor(long snapshotBytes) {
    return disk.holdsSnapshots() ? snapshotBytes : 0;
  }

  long memoryBytes() {
    return shard.keyspaces().totalBytes();
  }

  DiskBudget budget() {
    return budget;
  }

  SpaceGuard newGuard() {
    return new SpaceGuard(disk, isLow());
  }

  /** Whether the node has given up its older snapshot, and not yet taken a new one. */
  boolean compactsToNewest() {
    return compactsToNewest;
  }

  /** Whether this node's disk is too small for the configured interval. */
  boolean isTight() {
    return tight;
  }

  /** Whether the log is larger than the space that is left for it. */
  boolean isShort() {
    return hasLessThan(1);
  }

  /** Whether writes are refused or about to be, so that nothing else may retain the log. */
  boolean isCritical() {
    return hasLessThan(4);
  }

  private boolean hasLessThan(int partOfLog) {
    long logBytes = Math.max(logFileBytes, budget.logBytes());
    return isLow() || (tight && budget.freeBytes() - budget.reserveBytes() < logBytes / partOfLog);
  }

  private boolean isLow() {
    return shard.limits().logDiskLow;
  }

  /** Whether a log voter needs the floor raised now. */
  boolean isVoterShort() {
    return voter != null && voter.isUrgent();
  }

  /** Shortens a snapshot interval to what the disks allow. */
  long limitInterval(long intervalBytes) {
    long own = tight ? Math.min(intervalBytes, budget.intervalBytes()) : intervalBytes;
    return voter == null ? own : Math.min(own, voter.intervalBytes());
  }

  /** Whether a snapshot that is due by its interval may be taken or copied. */
  boolean allowsScheduledSnapshot() {
    return !tight || (!isLow() && budget.isSnapshotUseful() && budget.fits(budget.nextBytes()));
  }

  /** Whether this node must take a snapshot itself, whatever its role. */
  boolean needsSnapshot() {
    LogSpaceReport report = voter;
    boolean forVoter =
        report != null
            && report.isUrgent()
            && budget.logBytes() >= Math.max(DiskBudget.MIN_INTERVAL_BYTES, report.limitBytes() / 4)
            && budget.isSnapshotUseful();
    return forVoter || compactsToNewest || (tight && budget.isSnapshotUrgent());
  }
}
