package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.operations.Recorder;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.InternalWrites;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard's part in a group of regions. It journals the shard's own writes, applies those of
 * other regions, and in the background refreshes, settles and logs the time. Shard thread only.
 */
public final class RegionJournal {

  /** The outcome of {@link #apply}. Only {@link #DONE} has changed anything. */
  public enum Applied {
    DONE,
    /** See {@link #isReady}. */
    NOT_READY,
    /** The shard's clock has not passed the mark yet. */
    TOO_EARLY,
    /** The shard does not own all of the slots. */
    NOT_OWNED,
    /** Earlier operations are missing. */
    GAP,
    /** Neither the heap nor the disk can take the operations now. */
    NO_ROOM
  }

  private static final long TICK_MS = 100;
  private static final long IDLE_HEARTBEAT_MS = 1000;

  /** The journals or operations that one background slice handles; about two milliseconds. */
  private static final int SLICE = 4096;

  private static final long SLICE_PAUSE_MS = 1;

  /** Refreshing may cost this much per applied operation, beyond one slice. */
  private static final int REFRESH_SHARE = 8;

  private static final Provenance REFRESH = new Provenance(Provenance.Cause.REPLICATION, "region");
  private static final Provenance COPY = Provenance.slotMove("region");

  private final FeatureShard shard;
  private final JournalState state;
  private final InternalWrites writes;
  private final Backlog backlog;
  private final SharedGroups groups;
  private final JournalWriter writer;
  private final Settler settler;
  private final Refresher refresher;
  private final RemoteOperations remote;
  private final Spiller spiller;
  private final PeerProgress progress;
  private final PagedBacklog pagedBacklog;
  private final RoomCheck room;

  /** Tests lower it, so that short histories take the paths of long ones. */
  int slice = SLICE;

  private @Nullable Recorder recorder;

  /** The shard has left its group, and has yet to drop its journals. */
  private boolean leaving;

  private boolean ticking;
  private boolean slicePending;
  private int generation;
  private long heartbeatMs;
  private long operationsAtHeartbeat;
  private Stamp committedStable = Stamp.ZERO;
  private long acknowledgedTime;
  private long lostKeys;

  private RegionJournal(FeatureShard shard, JournalState state) {
    this.shard = shard;
    this.state = state;
    writes = shard.newWrites();
    backlog = new Backlog(shard, state);
    groups = new SharedGroups(shard, state, backlog, writes, this::stableTime);
    progress = new PeerProgress(state);
    room = new RoomCheck(shard, state, backlog);
    ConflictDetector conflicts = new ConflictDetector(shard, state, backlog, this::peers);
    writer =
        new JournalWriter(shard, state, backlog, progress, writes.effects(), groups, conflicts);
    pagedBacklog = new PagedBacklog(state, backlog, writer);
    settler = new Settler(backlog, writer, progress);
    refresher = new Refresher(shard, state, backlog, writer, writes, room);
    remote = new RemoteOperations(shard, state, writer, writes, room);
    spiller = new Spiller(shard, state, backlog, writer, writes, this::peers);
    shard.time().beforeStep(_ -> endEra());
  }

  private void endEra() {
    if (isOn()) {
      updateGeneration();
      EraEnd end = new EraEnd(shard, state, backlog, writer, spiller::stableTime);
      writes.batch(REFRESH, end::confirmExpiries);
    }
  }

  /** Returns the shard's only instance. */
  public static RegionJournal of(FeatureShard shard) {
    JournalState state =
        (JournalState) Objects.requireNonNull(shard.keyspaces().states().find(JournalState.NAME));
    if (state.facade == null) {
      state.facade = new RegionJournal(shard, state);
    }
    return state.facade;
  }

  // --- membership

  /**
   * Starts to journal, or changes the regions whose marks the stable time waits for. It logs
   * nothing, so every member of the shard must be told.
   */
  public void switchOn(int ownId, Set<Integer> newPeers) {
    if (ownId < 0 || newPeers.contains(ownId)) {
      throw new IllegalArgumentException("region " + ownId + " with the peers " + newPeers);
    }
    if (ownId != state.ownId) {
      state.ownId = ownId;
      recorder = new Recorder(shard, ownId, writer);
      groups.progress = recorder.groups();
      shard.recordOperations(recorder);
      shard.changes().subscribe(writer);
      // A tombstone may be larger than its key, so each eviction would cause the next.
      shard.keyspaces().evictOnlyIf(() -> !state.pager.isBlocked());
      backlog.clear();
    }
    if (!peers().containsAll(newPeers)) {
      committedStable = Stamp.ZERO;
    }
    progress.follow(newPeers);
    leaving = false;
    startTicking();
  }

  /** Leaves the group. The primary merges what it can, and then drops journals and marks. */
  public void switchOff() {
    progress.follow(Set.of());
    leaving = true;
    if (state.isEmpty()) {
      detach();
    } else {
      startTicking();
    }
  }

  /** Stays off, but keeps what {@link #importRows} adds, also if it has just left another group. */
  public void awaitCopy() {
    progress.follow(Set.of());
    detach();
  }

  /** Passes the slot of each operation that this primary logs to an observer; null ends that. */
  public void observeOperations(@Nullable IntConsumer slots) {
    writer.observer = slots;
  }

  private void detach() {
    writer.conflicts.finish();
    if (recorder != null) {
      recorder = null;
      groups.progress = null;
      shard.recordOperations(null);
      state.keyspaces.onAccess(null);
      shard.changes().unsubscribe(writer);
    }
    state.ownId = JournalState.NO_REGION;
    leaving = false;
    backlog.clear();
  }

  public boolean isOn() {
    return recorder != null && !leaving;
  }

  /** Negative outside a group. */
  public int ownId() {
    return state.ownId;
  }

  public Set<Integer> peers() {
    return progress.peers();
  }

  /**
   * Takes what a link has learned of its peer.
   *
   * @param peerAcknowledgedTime the lowest {@link #acknowledgedTime} of the peer's shards
   */
  public void notePeer(int peer, int featureVersion, long peerAcknowledgedTime) {
    progress.report(peer, featureVersion, peerAcknowledgedTime);
  }

  // --- marks

  /** The stamp up to which the shard has all operations of that origin in the slot. */
  public Stamp mark(int origin, int slot) {
    return state.marks.at(origin, slot);
  }

  /** The origin's lowest mark in the slots that the shard owns. */
  public Stamp lowestMark(int origin) {
    return lowestMark(origin, state.keyspaces.slots().visible());
  }

  /** {@link Stamp#ZERO} if a slot has no mark yet, and {@link Stamp#MAX} if there are no slots. */
  public Stamp lowestMark(int origin, SlotSet slots) {
    return state.marks.lowest(origin, slots);
  }

  /** A stamp that no own operation so far is after, and that every later one is after. */
  public Stamp ownMark() {
    return state.ownMark();
  }

  /** No operation up to this stamp can arrive any more. It may rest on uncommitted marks. */
  public Stamp stableTime() {
    Stamp stable = new Stamp(shard.time().logTime(), 0, 0);
    for (int peer : peers()) {
      stable = Stamp.min(stable, lowestMark(peer));
    }
    return stable;
  }

  /** A stable time that survives a failover; zero unless a heartbeat of this primary committed. */
  public Stamp committedStableTime() {
    if (!shard.state().leads()) {
      return Stamp.ZERO;
    }
    updateGeneration();
    return committedStable;
  }

  /** The log time up to which this shard keeps every expiry, even if its clock is set back. */
  public long acknowledgedTime() {
    return committedStableTime().equals(Stamp.ZERO) ? 0 : acknowledgedTime;
  }

  public Spiller spiller() {
    return spiller;
  }

  /** The writes that this node has found lost while it was a primary. */
  public ConflictLog conflicts() {
    return writer.conflicts.log;
  }

  public JournalStats stats() {
    JournalTable journals = state.journals;
    return new JournalStats(
        journals.size(),
        journals.sizeOnDisk(),
        room.isPostponing(),
        journals.bytes(),
        journals.countedBytes(),
        journals.operationBytes(),
        staleKeys(0),
        refresher.completed(),
        remote.late(),
        remote.applied());
  }

  /** Notes how many of the keys that wait for a {@link Reread} need a log that is gone. */
  public void noteLostKeys(long count) {
    lostKeys = count;
  }

  /** The keys that lack a late operation, and cannot get it. */
  public long lostKeys() {
    return shard.state().leads() ? Math.min(lostKeys, spiller.waitingKeys()) : 0;
  }

  /** The keys that lack a late operation, and will get it. */
  public long mergingKeys() {
    return staleKeys(lostKeys());
  }

  private long staleKeys(long ignored) {
    if (recorder == null || !shard.state().leads()) {
      return 0;
    }
    updateGeneration();
    boolean unknown = isScanning() && state.journals.size() > 0;
    long known = backlog.staleCount() + (refresher.isRunning() ? 1 : 0);
    return Math.max(unknown ? 1 : 0, known - ignored);
  }

  private boolean isScanning() {
    return backlog.isScanning() || pagedBacklog.isScanning();
  }

  // --- other regions' operations

  /** Whether {@link #apply} can run: on a primary that is not paused and whose log keeps up. */
  public boolean isReady() {
    return isOn() && writes.mayChangeData();
  }

  /**
   * Applies operations and raises the marks, as one atomic batch. Memory limits do not refuse it.
   *
   * @param after the operations are all that the origin has in these slots above this stamp
   * @param operations in order for each slot. Repetitions and those of other slots are skipped
   * @param mark the operations are complete up to this stamp
   * @throws IllegalArgumentException if the mark does not cover an operation, or its database does
   *     not exist. Nothing has changed then
   */
  public Applied apply(
      int origin, SlotSet slots, Stamp after, List<Operation> operations, Stamp mark) {
    if (origin == state.ownId || (mark.region() != origin && mark.isAfter(Stamp.ZERO))) {
      throw new IllegalArgumentException("the mark " + mark + " from region " + origin);
    }
    shard.time().advanceEra(mark.era());
    if (!isReady()) {
      return Applied.NOT_READY;
    }
    shard.updateTime();
    updateGeneration();
    if (!slots.minus(backlog.owned()).isEmpty()) {
      return Applied.NOT_OWNED;
    }
    Stamp lowest = lowestMark(origin, slots);
    if (after.isAfter(lowest)) {
      return Applied.GAP;
    }
    if (mark.logTime() >= shard.time().logTime()) {
      return Applied.TOO_EARLY;
    }
    List<Operation> selected = remote.selectNew(origin, slots, operations, mark);
    if (!mark.isAfter(lowest)) {
      return Applied.DONE;
    }
    if (room.refuses(selected)) {
      return Applied.NO_ROOM;
    }
    Provenance provenance = new Provenance(Provenance.Cause.REPLICATION, "region " + origin);
    if (!writes.batch(provenance, () -> applyNew(slots, selected, mark))) {
      return Applied.NOT_READY;
    }
    spiller.run();
    state.pager.run();
    shard.evictSoon();
    continueSoon();
    return Applied.DONE;
  }

  private void applyNew(SlotSet slots, List<Operation> operations, Stamp mark) {
    List<Journal> stale = remote.apply(operations);
    writer.raise(slots, mark);
    refresher.refreshNow(stale, slice + (long) REFRESH_SHARE * operations.size());
    groups.applyDue();
    // A returning region's operations are stable at once, and must not pile up.
    settler.settleDue(stableTime(), slice + 2L * operations.size());
  }

  /**
   * Adds rows of another region's slot export, as far as they concern these slots.
   *
   * @param rows values of {@link JournalEffects#AUX_FIELD}
   * @return false if the shard is not the primary
   * @throws IllegalArgumentException if a row is damaged. Nothing has changed then
   */
  public boolean importRows(SlotSet slots, List<byte[]> rows) {
    List<byte[]> selected = JournalRows.select(rows, slots, state.keyspaces);
    return shard.state() == ShardState.LEADING
        && writes.batch(
            COPY,
            () -> {
              selected.forEach(writer::addRow);
              state.pager.run();
              writes.advanceClockPast(state.latestLogTime());
            });
  }

  /** Drops the journals and marks of these slots. Returns false if this is not the primary. */
  public boolean resetSlots(SlotSet slots) {
    return importRows(slots, List.of(JournalRows.ofReset(slots)));
  }

  // --- the background

  private void updateGeneration() {
    int current = backlog.update();
    if (current != generation) {
      generation = current;
      refresher.abandon();
      groups.update();
      committedStable = Stamp.ZERO;
      heartbeatMs = 0;
    }
  }

  private void startTicking() {
    if (!ticking) {
      ticking = true;
      writes.scheduler().execute(this::tick);
    }
  }

  private void tick() {
    if (leaving && state.isEmpty() && shard.state().showsData()) {
      detach();
    }
    ticking = (recorder != null || leaving) && !writes.isStopped();
    if (!ticking) {
      return;
    }
    writes.scheduler().schedule(this::tick, TICK_MS);
    boolean hints = isOn() && shard.state().leads() && writer.hints.isWanted();
    state.keyspaces.onAccess(hints ? writer.hints : null);
    state.pager.run();
    writer.conflicts.tick(this::stableTime);
    if (!shard.state().leads()) {
      refresher.abandon();
      backlog.clear();
      return;
    }
    writer.conflicts.update();
    spiller.run();
    runSlice();
    if (isOn() && shard.state() == ShardState.LEADING && shard.hasBudget()) {
      sendHeartbeatIfDue();
    }
  }

  /** Lets the peers' stable time advance although this shard writes nothing. */
  private void sendHeartbeatIfDue() {
    shard.updateTime();
    updateGeneration();
    boolean isDue =
        writer.hints.update(shard.time().steadyMs())
            || writer.operationCount() != operationsAtHeartbeat
            || shard.time().steadyMs() - heartbeatMs >= IDLE_HEARTBEAT_MS;
    if (isDue && !backlog.owned().isEmpty()) {
      writes.batch(Provenance.METADATA, this::sendHeartbeat);
    }
  }

  private void sendHeartbeat() {
    Stamp stable = stableTime();
    boolean isOfThisEra = stable.era() == shard.time().era();
    groups.publish();
    writer.hints.publish();
    writer.raise(backlog.owned(), writer.nextStamp());
    writer.logPeerVersions();
    heartbeatMs = shard.time().steadyMs();
    operationsAtHeartbeat = writer.operationCount();
    int sentIn = generation;
    Set<Integer> sentWith = peers();
    writes.whenCommitted(
        () -> {
          if (generation == sentIn && sentWith.containsAll(peers())) {
            committedStable = stable;
            // EraEnd has confirmed the expiries of an earlier era as far as it ever will.
            acknowledgedTime = isOfThisEra ? stable.logTime() : 0;
          }
        });
  }

  private void runSlice() {
    if (!writes.mayChangeData() || (recorder == null && !leaving) || writes.isStopped()) {
      return;
    }
    if (room.isRetryDue() && !hasWork()) {
      backlog.clear();
    }
    updateGeneration();
    if (leaving && mergingKeys() == 0) {
      if (resetSlots(SlotSet.ALL)) {
        detach();
      }
    } else if (hasWork()) {
      writes.batch(REFRESH, this::work);
      state.pager.run();
      continueSoon();
    }
  }

  private boolean hasWork() {
    Stamp stable = stableTime();
    return backlog.isScanning()
        || backlog.hasAwaiting()
        || refresher.isRunning()
        || settler.hasDue(stable)
        || pagedBacklog.hasWork(settler.finalTime(stable));
  }

  private void work() {
    Stamp stable = stableTime();
    Stamp endOfEra = Stamp.endOf(shard.time().era());
    writer.settle(backlog.scan(slice), endOfEra);
    pagedBacklog.step(slice, stable, settler.finalTime(stable), endOfEra);
    refresher.runSlice(slice, journal -> settler.settle(journal, stable));
    settler.settleDue(stable, slice);
  }

  private void continueSoon() {
    if (!slicePending && hasWork()) {
      slicePending = true;
      writes
          .scheduler()
          .schedule(
              () -> {
                slicePending = false;
                runSlice();
              },
              SLICE_PAUSE_MS);
    }
  }
}
