package io.engramdb.node.durability;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.ArchiveHold;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.LoadProgress;
import io.engramdb.node.checkpoint.LoadedSnapshot;
import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.checkpoint.ShardSeed;
import io.engramdb.node.checkpoint.ShardSnapshotter;
import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.checkpoint.SnapshotExchange;
import io.engramdb.node.checkpoint.SnapshotHead;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.command.LoadStatus;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardControl.Cancelled;
import io.engramdb.node.command.ShardControl.Reload;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.SnapshotTraffic;
import io.engramdb.node.durability.SuccessorChoice.Readiness;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.time.LogTime;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard with its log: hears what is committed and who leads, and keeps memory and log in step.
 * Shard thread only, but for {@link #start} and {@link #close}.
 */
public final class DurableShard {

  /** What a durable shard is made of. */
  public record Parts(
      Supplier<Keyspaces> emptyKeyspaces,
      TxLog log,
      ShardScheduler scheduler,
      Executor background,
      RandomGenerator random,
      Supplier<UUID> newIncarnation,
      NodeMetrics metrics,
      DurabilitySettings settings,
      @Nullable SnapshotSettings snapshots,
      Consumer<Throwable> onFatal,
      MemoryBudget budget) {}

  private static final Logger LOG = LoggerFactory.getLogger(DurableShard.class);
  private static final String NO_SNAPSHOTS = "this node keeps no snapshots";

  private final TxLog log;
  private final ShardScheduler scheduler;
  private final Shard shard;
  private final CommitFeed feed;
  private final LeadershipGate gate;
  private final HandOver handOver;
  private final Rebuilder rebuilder;
  private final MemoryReload reloader;
  private final LoadProgress loadProgress;
  private final @Nullable SnapshotSettings snapshots;
  private final @Nullable ShardSnapshotter snapshotter;
  private final @Nullable SnapshotExchange exchange;
  private final NodeMetrics metrics;
  private final StartupCatchUp catchUp = new StartupCatchUp();
  private final Events events = new Events();
  private final List<Runnable> appliedListeners = new ArrayList<>();
  private final List<Runnable> rollbackListeners = new ArrayList<>();
  private final List<Consumer<Boolean>> termListeners = new ArrayList<>();

  private @Nullable ArchiveHold archive;
  private long writtenLogTime;
  private long heardBytes;
  private long handOverCount;
  private Predicate<String> indexing = _ -> false;

  private @Nullable String leader;
  private long leaderTerm;
  private long appliedIndex = -1;

  /** Newest index heard in order: what the log gives back for a rebuild. */
  private long heardIndex = -1;

  /** Newest index of a record of ours that was settled before it was heard in order. */
  private long aheadIndex = -1;

  /** Term of the newest entry heard; read by the thread that stops the process, too. */
  private volatile long heardTerm;

  /** Oldest index that this run of the process heard; -1 if none was. */
  private long firstIndex = -1;

  /** Epoch of the last hand-over that this node began. */
  private volatile long wasLeadingAtHandOver;

  /** The owner has closed the log: what it refuses from now on is no failure. */
  private volatile boolean closing;

  private final Consumer<Throwable> onFatal;

  public DurableShard(Parts parts) {
    onFatal = parts.onFatal();
    log = parts.log();
    scheduler = parts.scheduler();
    shard =
        new Shard(
            new Shard.Parts(
                parts.emptyKeyspaces().get(),
                new TxLogEffectLog(log, parts.metrics()),
                scheduler,
                parts.random(),
                parts.metrics(),
                parts.settings().leaseDurationMs(),
                parts.budget()));
    feed = new CommitFeed(scheduler, events, this::fail, parts.budget(), shard.tier());
    gate =
        new LeadershipGate(
            shard,
            log,
            scheduler,
            parts.settings(),
            parts.newIncarnation(),
            this::rebuild,
            why -> fail(new IllegalStateException(why)),
            this::lagsBehind);
    handOver =
        new HandOver(shard, log, scheduler, parts.settings().otherDataMembers(), gate.successors);
    metrics = parts.metrics();
    snapshots = parts.snapshots();
    loadProgress = new LoadProgress(scheduler::wallMs);
    ReplayedMemory.Source disk =
        new ReplayedMemory.Source(
            log,
            shard::commandTable,
            parts.emptyKeyspaces(),
            snapshots == null ? null : snapshots.restorer(),
            loadProgress);
    rebuilder =
        new Rebuilder(
            shard,
            disk,
            scheduler,
            parts.background(),
            this::afterSnapshot,
            this::rebuilt,
            this::fail);
    reloader = new MemoryReload(shard.keyspaces(), disk);
    snapshotter =
        snapshots == null
            ? null
            : new ShardSnapshotter(
                shard,
                scheduler,
                snapshots,
                gate::genesis,
                () -> new LogPosition(heardTerm, appliedIndex),
                () -> heardIndex,
                rebuilder::isRunning);
    exchange = snapshots == null || snapshotter == null ? null : exchange(snapshots, snapshotter);
    shard.listen(events);
  }

  private SnapshotExchange exchange(SnapshotSettings settings, ShardSnapshotter maker) {
    return new SnapshotExchange(
        shard, scheduler, log, settings, gate::genesis, () -> leader, () -> heardIndex, maker);
  }

  /**
   * Loads this node's newest snapshot, if there is one, and starts the log behind it; notices
   * arrive on the shard's thread from now on. Not for the shard's thread. Call {@link Shard#start}
   * first.
   *
   * @throws IOException if the member's directory is not what it must be
   */
  public void start() throws IOException {
    LoadedSnapshot loaded =
        snapshots == null ? null : snapshots.restorer().newest(loadProgress, log::expectStart);
    loadProgress.beginLog(loaded == null ? -1 : loaded.head().index());
    if (loaded == null) {
      log.start(feed);
      return;
    }
    List<SnapshotManifest> kept =
        snapshots.directory().kept(loaded.head().genesis().incarnation(), ShardSnapshotter.KEPT);
    // Before the first notice: tasks of the shard's thread keep their order.
    scheduler.execute(() -> restore(loaded, kept));
    log.start(feed, loaded.head().index() < 0 ? LogPosition.NONE : loaded.position());
  }

  private void restore(LoadedSnapshot loaded, List<SnapshotManifest> kept) {
    SnapshotHead head = loaded.head();
    shard.restore(loaded.keyspaces(), head.runningChecksum(), head.logTime(), head.records());
    shard.replay().clock().restore(loaded.clock(), head.term(), head.logTime());
    if (head.index() == ShardSeed.INDEX) {
      gate.seeded(head.genesis());
    } else {
      gate.restored(head.genesis());
    }
    heardIndex = head.index();
    appliedIndex = head.index();
    heardTerm = head.term();
    if (snapshotter != null) {
      snapshotter.restored(head, kept.isEmpty() ? 0 : kept.getFirst().sizeBytes());
    }
    if (exchange != null) {
      exchange.restored(kept);
    }
  }

  /** Sets the check of promotions; before {@link #start}. */
  public void checkPromotions(PromotionCheck check) {
    gate.check = check;
  }

  /**
   * Adds a task that each new primary runs before its first command; before {@link #start}. Tasks
   * run in order of registration, after {@link PromotionCheck#promoted}.
   */
  public void onPromotion(Runnable task) {
    gate.promotionTasks.add(task);
  }

  /** The log is archived; before {@link #start}. */
  public void archive(ArchiveHold hold) {
    archive = hold;
    retain(hold);
  }

  /** Keeps the log for a reader until it closes the pin. Without snapshots nothing is compacted. */
  public void retain(RetentionPin pin) {
    if (snapshotter != null) {
      snapshotter.pins().add(pin);
    }
  }

  /**
   * Asks the primary how far it is: a member that has just come back may follow, and be far behind.
   *
   * @return number of the question, for {@link #hasWhatPrimaryHad}
   */
  public long askPrimary() {
    return exchange == null ? 0 : exchange.askPrimary();
  }

  /** Whether memory has what was committed when the primary answered that question. */
  public boolean hasWhatPrimaryHad(long question) {
    return exchange != null && exchange.hasWhatPrimaryHad(question);
  }

  /** Bytes of records heard as committed since this process began. */
  public long heardBytes() {
    return heardBytes;
  }

  /**
   * The progress of a start or a rebuild; null once the data are served.
   *
   * @param lastIndex the newest index in the log
   */
  public @Nullable LoadStatus loadStatus(long lastIndex) {
    return isLoaded() ? null : loadProgress.status(lastIndex);
  }

  private boolean isLoaded() {
    return shard.state().showsData() && !rebuilder.isRunning();
  }

  /** What is known of this node's snapshots. */
  public SnapshotStatus snapshotStatus() {
    return snapshotter == null ? SnapshotStatus.NONE : snapshotter.status();
  }

  /** What went between this node's snapshots and the others'. */
  public SnapshotTraffic snapshotTraffic() {
    return exchange == null
        ? SnapshotTraffic.NONE
        : new SnapshotTraffic(
            exchange.floor().index(),
            exchange.isFetching(),
            exchange.fetched(),
            exchange.fetchedBytes(),
            exchange.sentBytes());
  }

  /** Registers the handlers of other members' messages; before {@link #start}. */
  public void connect(MessageRouter members) {
    if (exchange != null) {
      exchange.connect(members);
    }
  }

  /**
   * Has this member compact its log up to an index, however short the log is: it takes snapshots
   * until both are that new, and a primary raises the floor. Pins still apply.
   *
   * @param index 0 withdraws the request
   * @param floorIndex a committed floor that this member may have missed, or -1
   */
  public void compactTo(long index, long floorIndex) {
    if (archive != null) {
      archive.hurry(index > 0);
    }
    if (exchange != null) {
      exchange.compactTo(index, floorIndex);
    }
  }

  /** Limits the members that may fetch this member's snapshots. */
  public void offerSnapshotsOnlyTo(Predicate<String> members) {
    Objects.requireNonNull(exchange, NO_SNAPSHOTS).offerOnlyTo(members);
  }

  /** Requests the keys of some slots. The caller must close the export. */
  public SlotExport exportSlots(SlotSet slots) {
    return Objects.requireNonNull(snapshotter, NO_SNAPSHOTS).exporter().request(slots);
  }

  /** Whether another shard is importing some of this one's slots. */
  public boolean exportsSlots() {
    return snapshotter != null && snapshotter.exporter().isFollowed();
  }

  /** Begins a snapshot; null, or why it can't. */
  public @Nullable String startSnapshot() {
    return snapshotter == null ? NO_SNAPSHOTS : snapshotter.start();
  }

  /** As {@link #startSnapshot}, but one that runs is followed by another. */
  public @Nullable String startNextSnapshot() {
    return snapshotter == null ? NO_SNAPSHOTS : snapshotter.startNext();
  }

  /** Keeps snapshots for compaction out of the way of one that must begin at a given moment. */
  public void deferSnapshots(long durationMs) {
    if (snapshotter != null) {
      snapshotter.defer(durationMs);
    }
  }

  public Cancelled cancelSnapshot() {
    return snapshotter == null ? Cancelled.NOTHING : snapshotter.cancel();
  }

  /**
   * Makes memory anew from the newest snapshot and the log behind it, once nothing is on its way.
   * The shard's thread does it all: nobody is served meanwhile, and afterwards everything is as
   * before unless the disk holds something else than memory.
   */
  public ShardControl.Reload reload() {
    boolean still =
        shard.state() == ShardState.LEADING
            && shard.isDrained()
            && appliedIndex == heardIndex
            && !snapshotStatus().running();
    return still ? reloader.run(Math.max(0, firstIndex), appliedIndex) : Reload.NOT_YET;
  }

  /**
   * Ends the log; any thread. The shard's thread may be in the middle of a turn: what it can't
   * append or read any more is no failure of the log, and nobody is told.
   */
  public void close() {
    closing = true;
    if (shard.tier() != null) {
      // Replay may wait for a full or failed tier, and the log for replay.
      feed.discard();
    }
    log.close();
  }

  private boolean isClosing() {
    return closing;
  }

  private void fail(Throwable cause) {
    if (isClosing()) {
      LOG.info("while the log was closed: {}", cause.toString());
    } else {
      onFatal.accept(cause);
    }
  }

  /** Whether memory lacks records that are committed, so that another member may serve sooner. */
  private boolean lagsBehind() {
    return rebuilder.isRunning()
        || feed.queuedBytes() > 0
        || log.status().commitIndex() > feed.heardIndex();
  }

  /**
   * Whether a later primary serves, or is about to, than this node was when it handed over: an
   * entry of its term is committed. Any thread.
   */
  public boolean successorLeads() {
    return heardTerm > wasLeadingAtHandOver;
  }

  /** Whether this node knows of a planned transfer whose successor has committed nothing yet. */
  public boolean expectsSuccessor() {
    return gate.followsRelease(heardIndex + 1) || (hasHandedOver() && !successorLeads());
  }

  /** Whether this node has begun to hand over; any thread. */
  public boolean hasHandedOver() {
    return wasLeadingAtHandOver > 0;
  }

  public Shard shard() {
    return shard;
  }

  public TxLog log() {
    return log;
  }

  /** Adds a listener for {@link #appliedIndex}. It runs mid-commit and may only schedule work. */
  public void onApplied(Runnable listener) {
    appliedListeners.add(listener);
  }

  /** Adds a listener for the start of a rollback's rebuild. */
  public void onRollback(Runnable listener) {
    rollbackListeners.add(listener);
  }

  /**
   * Adds a listener for the first committed entry of each term, which is told whether a planned
   * transfer preceded it. It runs mid-commit and may only schedule work.
   */
  public void onNewTerm(Consumer<Boolean> listener) {
    termListeners.add(listener);
  }

  /** Newest index whose effect memory holds. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Newest index that was heard in order: what the log gives back. */
  public long appliedInOrder() {
    return heardIndex;
  }

  /** Newest index that the log has told of. */
  public long heardIndex() {
    return feed.heardIndex();
  }

  /** Name of the member that leads as far as this node knows, or null. */
  public @Nullable String leader() {
    return leader;
  }

  /** Term of {@link #leader}. */
  public long leaderTerm() {
    return leaderTerm;
  }

  /** Random identity of this shard's history; null before its first record is committed. */
  public @Nullable Genesis genesis() {
    return gate.genesis();
  }

  public boolean isRebuilding() {
    return rebuilder.isRunning();
  }

  // --- hand-over

  /** Whether a planned hand-over runs. */
  public boolean isHandingOver() {
    return handOver.isRunning();
  }

  /** Whether it has reached the point of no return. */
  public boolean isTransferring() {
    return handOver.isTransferring();
  }

  /**
   * Hands leadership over.
   *
   * @param target member to lead, null for any
   * @param whenEnded told, on the shard's thread, whether this node leads no more
   * @return false if this node does not lead, or hands over already
   */
  public boolean handOver(@Nullable String target, long timeoutMs, Consumer<Boolean> whenEnded) {
    if (!shard.state().leads() || handOver.isRunning()) {
      return false;
    }
    handOverCount++;
    transferLeadership(target, timeoutMs, whenEnded);
    return true;
  }

  /**
   * Starts a transfer without counting it, so that spreading does not take it for an operator's.
   */
  void transferLeadership(@Nullable String target, long timeoutMs, Consumer<Boolean> whenEnded) {
    wasLeadingAtHandOver = shard.pipeline().epoch();
    handOver.start(target, timeoutMs, whenEnded);
  }

  /** Sets which replicas a transfer without a target chooses only as a last resort. */
  public void chooseSuccessorsBy(ReplicaProgress progress) {
    gate.successors.rankBy(
        member -> {
          if (progress.isLoading(member)) {
            return Readiness.LOADING;
          }
          if (progress.isLagging(member)) {
            return Readiness.LAGGING;
          }
          if (isIndexing(member)) {
            return Readiness.INDEXING;
          }
          return progress.isWarm(member) ? Readiness.WARM : Readiness.READY;
        });
  }

  /** Sets which other members rebuild their indexes. They are a second choice. */
  public void learnOfIndexing(Predicate<String> members) {
    indexing = members;
  }

  /** Whether another member rebuilds its indexes, so that it would hand leadership on. */
  public boolean isIndexing(String member) {
    return indexing.test(member);
  }

  /** How many hand-overs this node has begun. */
  public long handOverCount() {
    return handOverCount;
  }

  /** Gives a hand-over up; false if none runs or it is too late. */
  public boolean abortHandOver() {
    return handOver.abort();
  }

  // --- rebuild

  /** Starts the rebuild of a rollback once the log has delivered every earlier record. */
  private void rollBackIfDrained() {
    if (shard.state() == ShardState.ROLLING_BACK
        && !rebuilder.isRunning()
        && shard.isDrained()
        && appliedIndex == heardIndex) {
      // No record of this epoch is undecided, so the rebuilder need not wait for a later term.
      rebuilder.start(Math.max(0, firstIndex), heardIndex, heardTerm, -1);
      rollbackListeners.forEach(Runnable::run);
    }
  }

  private void rebuild() {
    if (rebuilder.isRunning()) {
      // Demoted during a rollback, whose rebuild follows the log from here on.
      return;
    }
    // What was settled ahead is heard once more, in order.
    appliedIndex = heardIndex;
    aheadIndex = -1;
    rebuilder.start(Math.max(0, firstIndex), heardIndex, heardTerm, shard.pipeline().epoch());
  }

  private void afterSnapshot(Runnable task) {
    if (snapshotter == null) {
      task.run();
    } else {
      snapshotter.afterLargeValues(task);
    }
  }

  private void rebuilt() {
    shard.replay().dropOpenRun(heardTerm);
    if (shard.state() == ShardState.ROLLING_BACK) {
      shard.rollback().finish(handOver.isRunning());
      return;
    }
    shard.enter(ShardState.FOLLOWING);
    gate.advance();
  }

  // --- events

  private final class Events implements CommitFeed.Handler, Shard.Listener {
    private long countedOwnBytes;

    /** The shard began with a file that this member does not have; it begins anew with it. */
    private boolean lacksFile;

    @Override
    public void committed(
        long term,
        long index,
        long epoch,
        RecordKind kind,
        byte @Nullable [] payload,
        boolean mine) {
      if (lacksFile || beganWithFile(kind, payload)) {
        // Without what the shard began with nothing of its log means anything.
        return;
      }
      boolean settledAhead = mine && index <= aheadIndex;
      if (settledAhead || shard.committed(term, index)) {
        heard(term, index);
        note(kind, term, index, payload);
        counted(0);
        afterResolution();
        return;
      }
      if (shard.contradictedBy(term, index)) {
        gate.recordLost();
      }
      gate.heardOther();
      // Only now: a rebuild that has just begun reads up to the entry before this one.
      heard(term, index);
      note(kind, term, index, payload);
      if (rebuilder.isRunning()) {
        rebuilder.heard(term, index, epoch, kind, payload);
      } else if (kind == RecordKind.DATA) {
        apply(epoch, index, payload);
      }
      counted(payload == null ? 0 : payload.length);
    }

    /** A member that started with an empty disk fetches the seed from another one. */
    private boolean beganWithFile(RecordKind kind, byte @Nullable [] payload) {
      if (kind == RecordKind.GENESIS
          && payload != null
          && exchange != null
          && gate.genesis() == null
          && Genesis.decode(payload).seeded()) {
        lacksFile = exchange.lacksFile();
      }
      return lacksFile;
    }

    /** Own records come without their bytes; what was appended since the last look is theirs. */
    private void counted(int sizeBytes) {
      if (snapshotter != null) {
        long own = metrics.bytesAppended - countedOwnBytes;
        countedOwnBytes += own;
        int bytes = sizeBytes + (int) Math.min(own, Integer.MAX_VALUE / 2);
        heardBytes += bytes;
        snapshotter.heard(bytes);
        if (exchange != null) {
          exchange.heard(bytes);
        }
      }
    }

    @Override
    public void committedAhead(long term, long index) {
      // In any other state the order of all notices decides what becomes of a record.
      while (shard.state().leads()) {
        long settled = shard.committedUpTo(term, index);
        if (settled < 0) {
          return;
        }
        noteAhead(settled);
      }
    }

    private void noteAhead(long settled) {
      aheadIndex = settled;
      appliedIndex = settled;
      appliedListeners.forEach(Runnable::run);
    }

    private void note(RecordKind kind, long term, long index, byte @Nullable [] payload) {
      if (kind == RecordKind.GENESIS) {
        gate.genesisCommitted(payload);
      } else if (kind == RecordKind.LEASE_RELEASED) {
        gate.releaseCommitted(index);
      } else if (exchange != null) {
        exchange.committed(term, index, kind, payload);
      }
    }

    private void apply(long epoch, long index, byte @Nullable [] payload) {
      if (payload == null) {
        throw new IllegalStateException("record " + index + " is ours but was not in flight");
      }
      shard.replay().apply(epoch, payload);
      loadProgress.replayed(index, payload.length);
      shard.serveBlocked();
      if (shard.state() == ShardState.FOLLOWING) {
        long aheadMs = scheduler.wallMs() - shard.replay().lastStampMs();
        gate.clock().compared(aheadMs, feed.queuedBytes() == 0);
      }
    }

    private void heard(long term, long index) {
      Invariant.check(
          heardIndex < 0 ? index <= 1 : index == heardIndex + 1,
          "index %d is heard behind %d: the log does not continue what memory holds",
          index,
          heardIndex);
      shard.replay().dropOpenRun(term);
      heardIndex = index;
      appliedIndex = Math.max(appliedIndex, index);
      appliedListeners.forEach(Runnable::run);
      if (term > heardTerm) {
        boolean planned = gate.followsRelease(index);
        termListeners.forEach(listener -> listener.accept(planned));
      }
      heardTerm = term;
      if (firstIndex < 0) {
        firstIndex = index;
      }
    }

    @Override
    public void internalEntry(long term, long index) {
      if (lacksFile) {
        return;
      }
      if (shard.contradictedBy(term, index)) {
        gate.recordLost();
      }
      heard(term, index);
      if (rebuilder.isRunning()) {
        rebuilder.heardNothing(term, index);
      }
      counted(0);
    }

    @Override
    public void tooFarBehind(long first) {
      if (exchange != null) {
        exchange.tooFarBehind(first);
      }
    }

    @Override
    public void truncated(long firstRemovedIndex) {
      if (shard.lostByTruncation(firstRemovedIndex)) {
        gate.recordLost();
      }
    }

    @Override
    public void elected(long term, long electedNanos) {
      // The log reports only other leaders, so the previous one would outlast this term.
      leader = null;
      writtenLogTime = 0;
      gate.elected(term, electedNanos);
    }

    @Override
    public void leaderReady(long term, long startIndex) {
      if (lacksFile) {
        gate.declineWithoutSeed(term);
      } else {
        gate.ready(term, startIndex);
      }
    }

    @Override
    public void leadershipLost(long term) {
      handOver.leadershipLost();
      gate.lost(term);
    }

    @Override
    public void leaderChanged(@Nullable String newLeader, long term) {
      if (newLeader != null && !newLeader.equals(leader)) {
        LOG.info("{} leads in term {}", newLeader, term);
      }
      leader = newLeader;
      leaderTerm = term;
    }

    @Override
    public void replayFailed(ColdReadException cause) {
      if (!rebuilder.isRunning()) {
        shard.taint();
      }
      fail(cause);
    }

    /** Everything in flight may be settled now. */
    private void afterResolution() {
      if (shard.state() == ShardState.FOLLOWING) {
        gate.advance();
      }
    }

    @Override
    public void appendRefused() {
      // Not inside the turn that noticed it: clients of this turn are told together with all
      // others.
      long epoch = shard.pipeline().epoch();
      scheduler.execute(
          () -> {
            if (!isClosing() && shard.pipeline().epoch() == epoch) {
              gate.abdicate("the log refused a record");
            }
          });
    }

    @Override
    public void tick(long nowMs) {
      gate.tick();
      log.allowSlowDelivery(isDeliveryUnobserved());
      rollBackIfDrained();
      if (snapshotter != null) {
        snapshotter.tick(nowMs);
      }
      if (exchange != null) {
        exchange.tick(nowMs);
      }
      writeTime();
      if (shard.state() == ShardState.LOADING) {
        followIfCaughtUp();
      } else if (isLoaded()) {
        loadProgress.end();
      }
    }

    /** A primary's clients depend on early commits; a replica's would see the lag. */
    private boolean isDeliveryUnobserved() {
      return shard.state() == ShardState.LEADING
          || (shard.state() == ShardState.FOLLOWING && metrics.connectedClients == 0);
    }

    /** An archive that hears nothing for long could not tell silence from a lag. */
    private void writeTime() {
      ArchiveHold hold = archive;
      if (hold != null && shard.state() == ShardState.LEADING) {
        // An idle primary with a fast clock has left its time only in the archive.
        if (hold.coveredLogTime() > shard.time().logTime() + LogTime.TOLERANCE_MS) {
          shard.time().advanceEra(LogTime.era(hold.coveredLogTime()) + 1);
        }
        long now = shard.time().logTime();
        if (now - Math.max(writtenLogTime, shard.replay().logTime()) >= hold.markEveryMs()) {
          writtenLogTime = now;
          shard.submitTime();
        }
      }
    }

    /**
     * A new leader may not know yet what earlier terms committed, so a restarted member needs both
     * an entry of the leader's own term and the leader's commit index.
     */
    private void followIfCaughtUp() {
      LogStatus status = log.status();
      if (leader != null
          && heardTerm == status.term()
          && heardTerm > 0
          && catchUp.isDone(
              heardTerm, log.leaderCommitIndex(), appliedIndex, scheduler.nanoTime())) {
        LOG.info("follows {} in term {}, at index {}", leader, leaderTerm, appliedIndex);
        shard.enter(ShardState.FOLLOWING);
      }
    }

    @Override
    public void progressed() {
      handOver.progressed();
    }

    @Override
    public boolean hasReplayBacklog() {
      return feed.queuedBytes() > 0;
    }

    @Override
    public boolean awaitsPromotion() {
      return gate.awaitsPromotion();
    }
  }
}
