package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.ShardControl.Cancelled;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.shard.MemoryPosition;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.time.LogTime;
import io.engramdb.txlog.api.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes snapshots of a shard at exactly one log index while commands go on, and keeps the newest
 * two.
 *
 * <p>The shard's thread encodes, a few entries at a time, what {@link
 * io.engramdb.node.engine.SnapshotWalk} shows; another thread writes, forces, reads back and
 * compares. What a replica begins with is committed. A primary begins at a moment at which all that
 * it has executed stands in appended records, and its snapshot exists only once the newest of those
 * is committed in the same epoch; if it is deposed before, the snapshot is thrown away.
 *
 * <p>By itself it begins on a snapshotter, on a replica if there is none, or where no other member
 * holds data. Otherwise only if asked, or if for long nobody had a snapshot that this member could
 * copy; the primary last of all. Shard thread only.
 */
public final class ShardSnapshotter {

  private static final Logger LOG = LoggerFactory.getLogger(ShardSnapshotter.class);

  private static final int LOG_PER_DATA = 16;
  private static final int MAX_SHORTENING = 8;
  private static final long MIN_SMALL_SHARD_BYTES = 32L << 20;

  /** Why none is begun: to be waited for. */
  public static final String IN_PROGRESS = "Background save already in progress";

  private static final long NANOS_PER_MS = 1_000_000;

  /** Snapshots kept: the newest, and the one before in case the newest is damaged. */
  public static final int KEPT = 2;

  /**
   * A member that copies and finds nobody to copy from makes one itself after so many sizes between
   * two snapshots.
   */
  private static final long PATIENCE_SIZES = 2;

  /** A primary beside replicas that have that patience: one of them is to lose it first. */
  private static final long LAST_PATIENCE_SIZES = 3;

  /** And for so long: where much is written, sizes are no time for a replica to make one in. */
  private static final long LAST_PATIENCE_MS = 30_000;

  /** Members measure the same writes differently, so their patience in time is this much longer. */
  private static final long REPLAY_PATIENCE_FACTOR = 2;

  /** Marks of the log within one size between two snapshots. */
  private static final long MARKS_PER_SIZE = 128;

  /** After a failure nothing is begun by itself for so long. */
  private static final long RETRY_MS = 60_000;

  /** How long one that was asked for on a primary waits for the moment to begin. */
  private static final long MOMENT_MS = 10_000;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final SnapshotSettings settings;
  private final SnapshotPeers peers;
  private final Supplier<@Nullable Genesis> genesis;
  private final Supplier<LogPosition> applied;
  private final LongSupplier heardIndex;
  private final BooleanSupplier rebuilding;

  private Consumer<List<SnapshotManifest>> onKept = snapshots -> {};
  private BooleanSupplier copying = () -> false;
  private BooleanSupplier snapshottersAway = () -> false;
  private final RetentionPins pins = new RetentionPins();
  private final SlotExporter exporter;
  private final DiskPressure pressure;
  private @Nullable SnapshotRun run;

  /** All entries were met; the file ends once everything that it contains is committed. */
  private boolean walked;

  /** A primary waits for the moment to begin, until then; 0 if not. */
  private long wantedUntilMs;

  /** One more was asked for, to begin when none runs. */
  private boolean another;

  private final HeardMarks marks = new HeardMarks();
  private long markEveryBytes = 1;
  private long bytesSince;
  private final ReplayDebt replayDebt;

  /** Since when the replay time has exceeded the patience of a member that copies; -1: not. */
  private long overdueSinceMs = -1;

  /** Since when a primary has lacked one for longer than the others have patience; -1: not. */
  private long leftSinceMs = -1;

  private long deferredUntilMs = Long.MIN_VALUE;
  private long failedMs = -RETRY_MS;
  private boolean lastFailed;
  private long lastSavedMs;
  private long lastTookMs = -1;
  private long saves;
  private long savedChanges;
  private long savedIndex = -1;
  private long savedSizeBytes;

  public ShardSnapshotter(
      Shard shard,
      ShardScheduler scheduler,
      SnapshotSettings settings,
      Supplier<@Nullable Genesis> genesis,
      Supplier<LogPosition> applied,
      LongSupplier heardIndex,
      BooleanSupplier rebuilding) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.settings = settings;
    peers = settings.peers();
    this.genesis = genesis;
    this.applied = applied;
    this.heardIndex = heardIndex;
    this.rebuilding = rebuilding;
    SnapshotRun.track(shard.memory().budget(), () -> run);
    exporter = new SlotExporter(shard, scheduler, settings.writer(), pins, new ForExports());
    pressure = new DiskPressure(shard, settings.disk());
    replayDebt = new ReplayDebt(() -> settings.writeNanos().applyAsLong(shard));
    lastSavedMs = scheduler.wallMs();
  }

  /**
   * Somebody who wants to know.
   *
   * @param whenMade hears which snapshots there are, the newest first
   * @param isCopying whether one of another member is on its way
   * @param areAway whether no snapshotter answers just now
   */
  void listen(
      Consumer<List<SnapshotManifest>> whenMade,
      BooleanSupplier isCopying,
      BooleanSupplier areAway) {
    onKept = whenMade;
    copying = isCopying;
    snapshottersAway = areAway;
  }

  DiskPressure pressure() {
    return pressure;
  }

  /** The configured interval, or less if a disk is too small for it. */
  long intervalBytes() {
    return pressure.limitInterval(configuredIntervalBytes());
  }

  /**
   * Bytes of records between two snapshots: the setting, but at least as much as the next one will
   * be large, so that a shard never writes more for snapshots than for its log, and less for a
   * small shard. 0: none by itself.
   */
  long configuredIntervalBytes() {
    return intervalBytes(
        settings.logSizeBytes().getAsLong(),
        shard.limits().logDiskLow,
        savedSizeBytes,
        shard.keyspaces().totalBytes());
  }

  /**
   * The next snapshot is as large as the newest, or smaller if that is more than memory holds now:
   * after FLUSHALL the old size would mean a long log to read at each start. While the log's disk
   * is low, the snapshot's size does not count, since only a snapshot lets the log be cut.
   */
  static long intervalBytes(
      long settingBytes, boolean logDiskLow, long savedSizeBytes, long usedBytes) {
    long usualBytes = Math.min(settingBytes, smallShardBytes(settingBytes, usedBytes));
    return settingBytes == 0 || logDiskLow
        ? usualBytes
        : Math.max(usualBytes, Math.min(savedSizeBytes, usedBytes));
  }

  /** A start reads the whole retained log, so a shard with little data keeps a shorter one. */
  private static long smallShardBytes(long settingBytes, long usedBytes) {
    long leastBytes = Math.max(MIN_SMALL_SHARD_BYTES, settingBytes / MAX_SHORTENING);
    return Math.max(leastBytes, LOG_PER_DATA * usedBytes);
  }

  /** Bytes of records since the last snapshot. */
  long bytesSince() {
    return bytesSince;
  }

  /** Whether the log since the last snapshot takes so long to replay that another one is due. */
  boolean isReplayLong() {
    return exceedsReplayLimit(1);
  }

  private boolean exceedsReplayLimit(long times) {
    long settingBytes = settings.logSizeBytes().getAsLong();
    Keyspaces data = shard.keyspaces();
    return settingBytes > 0
        && bytesSince > 0
        && replayDebt.nanos() / times
            >= ReplayDebt.limitNanos(settingBytes, data.keyCount(), data.totalBytes());
  }

  /** One of another member was copied instead; it may be an old one. */
  void copied(SnapshotManifest copy) {
    long bytesBefore = Math.max(1, bytesSince);
    bytesSince = Math.min(bytesSince, marks.bytesBehind(copy.index()));
    replayDebt.reduceTo((double) bytesSince / bytesBefore);
    savedIndex = copy.index();
    savedSizeBytes = copy.sizeBytes();
    pressure.snapshotCopied(copy.sizeBytes());
    lastSavedMs = scheduler.wallMs();
    savedChanges = shard.keyspaces().writes().total();
  }

  /**
   * The shard goes on behind a snapshot.
   *
   * @param newestSizeBytes of the newest one that is kept; 0 if none is
   */
  public void restored(SnapshotHead head, long newestSizeBytes) {
    marks.begin(head.index());
    savedIndex = head.index();
    savedSizeBytes = newestSizeBytes;
    pressure.snapshotLoaded(newestSizeBytes);
    savedChanges = shard.keyspaces().writes().total();
    lastSavedMs = LogTime.ms(head.logTime());
  }

  /** Whether a snapshot runs or is about to begin. */
  boolean isBusy() {
    return run != null || wantedUntilMs > 0 || another;
  }

  boolean isRebuilding() {
    return rebuilding.getAsBoolean();
  }

  public SnapshotStatus status() {
    SnapshotRun running = run;
    return new SnapshotStatus(
        isBusy(),
        running == null ? 0 : running.startedMs,
        running == null ? 0 : running.shownKeys(),
        running == null ? 0 : running.totalKeys,
        lastSavedMs,
        lastFailed,
        lastTookMs,
        saves,
        savedChanges,
        savedIndex,
        savedSizeBytes);
  }

  // --- when

  /** A record of that size was heard as committed. */
  public void heard(int sizeBytes) {
    pressure.committed(sizeBytes);
    marks.heard(heardIndex.getAsLong(), sizeBytes, markEveryBytes);
    // A primary may begin with records in the snapshot that it has not heard in order yet.
    boolean within = run != null && heardIndex.getAsLong() <= run.head.index();
    bytesSince = within ? 0 : bytesSince + sizeBytes;
    endIfCommitted();
  }

  public void tick(long nowMs) {
    SnapshotRun running = run;
    boolean leads = shard.state() == ShardState.LEADING;
    if (running != null && running.epoch != 0 && !isStill(running.epoch)) {
      running.abandon("the primary was deposed");
      endIfCommitted();
    }
    if (wantedUntilMs > 0 && (!leads || nowMs >= wantedUntilMs)) {
      wantedUntilMs = 0;
      noted("no moment to begin was found");
    }
    if (another && running == null && wantedUntilMs == 0) {
      String refusal = start();
      if (refusal != null) {
        noted(refusal);
      }
    }
    long limit = intervalBytes();
    // Expensive writes make a snapshot due long before the limit.
    markEveryBytes = Math.max(1, Math.min(limit, bytesSince) / MARKS_PER_SIZE);
    leftSinceMs = leads ? leftSinceMs : -1;
    boolean itsTurn =
        leads
            ? peers.dataMembers().isEmpty() || isLeftToPrimary(limit, nowMs)
            : shard.state() == ShardState.FOLLOWING && (!peers.copiesAsReplica() || isLeft(limit));
    boolean dueByTime = isDueByReplayTime(leads, nowMs);
    if ((dueByTime || (limit > 0 && bytesSince >= limit && itsTurn))
        && pressure.allowsScheduledSnapshot()
        && (nowMs >= deferredUntilMs || shard.limits().logDiskLow)
        && run == null
        && wantedUntilMs == 0
        && nowMs - failedMs >= RETRY_MS) {
      start();
    }
  }

  /** Begins no snapshot by itself for so long, unless the log's disk is low. */
  public void defer(long durationMs) {
    deferredUntilMs = shard.time().steadyMs() + durationMs;
  }

  private boolean isDueByReplayTime(boolean leads, long nowMs) {
    boolean follows = shard.state() == ShardState.FOLLOWING;
    if (leads ? peers.dataMembers().isEmpty() : follows && !peers.copiesAsReplica()) {
      return isReplayLong();
    }
    long patience = REPLAY_PATIENCE_FACTOR * patienceSizes(leads, peers.replicasCopy(), false);
    boolean overdue = (leads || follows) && exceedsReplayLimit(patience);
    overdueSinceMs = !overdue ? -1 : overdueSinceMs < 0 ? nowMs : overdueSinceMs;
    return overdue && nowMs - overdueSinceMs >= LAST_PATIENCE_MS && !copying.getAsBoolean();
  }

  private boolean isLeft(long limit) {
    return bytesSince
            >= patienceSizes(false, peers.replicasCopy(), snapshottersAway.getAsBoolean()) * limit
        && !copying.getAsBoolean();
  }

  private boolean isLeftToPrimary(long limit, long nowMs) {
    boolean replicasCopy = peers.replicasCopy();
    boolean away = peers.copiesAsReplica() && snapshottersAway.getAsBoolean();
    boolean left = bytesSince >= patienceSizes(true, replicasCopy, away) * limit;
    leftSinceMs = !left ? -1 : leftSinceMs < 0 ? nowMs : leftSinceMs;
    return left
        && !copying.getAsBoolean()
        && (!replicasCopy || shard.limits().logDiskLow || nowMs - leftSinceMs >= LAST_PATIENCE_MS);
  }

  /**
   * How many sizes between two snapshots a member that copies waits for one to copy. Members beside
   * a snapshotter do not lose their patience all at once, and have none with one that is away.
   *
   * @param replicasCopy whether there are a snapshotter and replicas
   * @param away whether there is a snapshotter that does not answer
   */
  static long patienceSizes(boolean leads, boolean replicasCopy, boolean away) {
    if (leads && replicasCopy) {
      return LAST_PATIENCE_SIZES;
    }
    return away ? 1 : PATIENCE_SIZES;
  }

  private boolean isStill(long epoch) {
    return shard.state().leads() && shard.pipeline().epoch() == epoch;
  }

  /** Begins one if it can be; returns null, or why not. */
  public @Nullable String start() {
    if (run != null || wantedUntilMs > 0) {
      return IN_PROGRESS;
    }
    another = exporter.isBusy();
    if (another) {
      // A later tick begins it.
      return null;
    }
    ShardState state = shard.state();
    if (!state.showsData() || rebuilding.getAsBoolean() || genesis.get() == null) {
      return "A snapshot can't be made just now, the shard is " + state;
    }
    if (state == ShardState.LEADING) {
      wantedUntilMs = shard.time().steadyMs() + MOMENT_MS;
      shard.beginTurn();
      shard.whenSent(this::beginWanted);
      return null;
    }
    return MemoryPosition.of(shard) == null
        ? "A snapshot can't be made inside a transaction"
        : begin();
  }

  /** As {@link #start}, but one that runs is followed by another, with what is written by then. */
  public @Nullable String startNext() {
    if (run != null || wantedUntilMs > 0) {
      another = true;
      return null;
    }
    return start();
  }

  /** A cancelled snapshot counts as failed, because a backup or SAVE may be waiting for it. */
  public Cancelled cancel() {
    String why = "it was cancelled";
    if (run != null) {
      run.cancel(why);
      endIfCommitted();
      return Cancelled.RUNNING;
    }
    if (wantedUntilMs > 0) {
      wantedUntilMs = 0;
      noted(why);
      return Cancelled.RUNNING;
    }
    if (another) {
      another = false;
      noted(why);
      return Cancelled.SCHEDULED;
    }
    return Cancelled.NOTHING;
  }

  private void beginWanted() {
    if (wantedUntilMs > 0) {
      wantedUntilMs = 0;
      begin();
    }
  }

  private @Nullable String begin() {
    SnapshotHead head = currentHead();
    if (head == null) {
      noted("the shard is " + shard.state());
      return "A snapshot can't be made just now";
    }
    bytesSince = 0;
    replayDebt.reduceTo(0);
    if (head.index() == savedIndex) {
      // There is one of exactly this state.
      lastFailed = false;
      lastSavedMs = scheduler.wallMs();
      return null;
    }
    SnapshotRun begun = newRun(head, null);
    run = begun;
    pressure.snapshotBegan();
    LogPosition at = new LogPosition(head.term(), head.index());
    LOG.info("snapshot at {} begins, {} keys", at, shard.keyspaces().keyCount());
    scheduler.execute(() -> begun.walk(scheduler, this::walkEnded));
    return null;
  }

  private @Nullable SnapshotHead currentHead() {
    MemoryPosition standing = MemoryPosition.of(shard);
    Genesis born = genesis.get();
    if (standing == null || born == null) {
      return null;
    }
    LogPosition own = new LogPosition(standing.term(), standing.index());
    LogPosition heard = applied.get();
    LogPosition at = standing.inFlight() || own.index() > heard.index() ? own : heard;
    return new SnapshotHead(
        born, at.term(), at.index(), standing.logTime(), standing.records(), standing.checksum());
  }

  private SnapshotRun newRun(SnapshotHead head, @Nullable SlotSet slots) {
    try {
      return new SnapshotRun(head, slots, shard, settings, scheduler);
    } catch (IOException e) {
      throw new IllegalStateException("the head of a snapshot goes to memory", e);
    }
  }

  /** Runs a task now, or when the snapshot thread has finished with the large values it holds. */
  public void afterLargeValues(Runnable task) {
    if (run != null && run.holdsLargeValues()) {
      settings.writer().execute(() -> scheduler.execute(task));
    } else {
      task.run();
    }
  }

  public SlotExporter exporter() {
    return exporter;
  }

  public RetentionPins pins() {
    return pins;
  }

  private final class ForExports implements SlotExporter.Snapshots {
    @Override
    public boolean isBusy() {
      return run != null || wantedUntilMs > 0;
    }

    @Override
    public @Nullable SnapshotRun begin(SlotSet slots) {
      SnapshotHead head = currentHead();
      return head == null ? null : newRun(head, slots);
    }

    @Override
    public long deliveredIndex() {
      return heardIndex.getAsLong();
    }
  }

  // --- how

  private void walkEnded() {
    walked = true;
    endIfCommitted();
  }

  /**
   * A snapshot ends once the newest record in it is committed: before that it must not exist, and
   * the states that change at commit are not those of its index.
   */
  private void endIfCommitted() {
    SnapshotRun complete = run;
    if (complete == null || !walked) {
      return;
    }
    complete.prepareEnd();
    String broken = complete.broken();
    // Heard in order, too: a rebuild goes on from what was heard, and may begin with this snapshot.
    if (broken == null && heardIndex.getAsLong() < complete.head.index()) {
      return;
    }
    walked = false;
    if (broken == null && complete.epoch != 0 && !isStill(complete.epoch)) {
      broken = "the primary was deposed";
    }
    if (broken != null) {
      drop(complete, broken);
      return;
    }
    complete.end();
    long nowMs = shard.time().currentMs();
    settings.writer().execute(() -> publish(complete, nowMs));
  }

  private void drop(SnapshotRun dropped, String why) {
    run = null;
    walked = false;
    dropped.release();
    pressure.snapshotFailed(dropped.guard);
    noted(why);
    settings.writer().execute(dropped::discard);
  }

  private void noted(String why) {
    lastFailed = true;
    failedMs = shard.time().steadyMs();
    LOG.warn("no snapshot: {}", why);
  }

  /** On the thread of snapshots. */
  private void publish(SnapshotRun complete, long nowMs) {
    try {
      SnapshotManifest manifest = complete.publish(settings.shard(), nowMs);
      List<SnapshotManifest> kept = settings.directory().retain(manifest.incarnation(), KEPT);
      scheduler.execute(() -> published(complete, manifest, kept));
    } catch (IOException | RuntimeException e) {
      if (!(e instanceof CancellationException) && complete.guard.stoppedAtBytes() < 0) {
        LOG.error("a snapshot could not be written, or did not hold", e);
      }
      scheduler.execute(() -> drop(complete, String.valueOf(e.getMessage())));
    }
  }

  private void published(
      SnapshotRun complete, SnapshotManifest manifest, List<SnapshotManifest> kept) {
    run = null;
    complete.release();
    lastFailed = false;
    saves++;
    savedIndex = manifest.index();
    savedChanges = complete.changeCount;
    savedSizeBytes = manifest.sizeBytes();
    pressure.snapshotTaken(manifest.sizeBytes());
    lastSavedMs = scheduler.wallMs();
    lastTookMs = (scheduler.nanoTime() - complete.startedNanos) / NANOS_PER_MS;
    LOG.info(
        "snapshot {}: {} keys, {} bytes, {} ms",
        manifest.name(),
        manifest.keys(),
        manifest.sizeBytes(),
        lastTookMs);
    onKept.accept(kept);
  }
}
