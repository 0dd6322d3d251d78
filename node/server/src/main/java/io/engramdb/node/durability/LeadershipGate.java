package io.engramdb.node.durability;

import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.shard.ShardTier;
import io.engramdb.txlog.api.TxLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node may act as primary and what its memory is worth when it no longer may.
 * Shard thread only.
 *
 * <p>Promotion: elected → everything committed before is applied (ready) → the wait for older
 * leases is over → LEADING. Demotion: executed effects in no record → TAINTED; records in flight →
 * RESOLVING until each is committed or contradicted; none → FOLLOWING.
 */
final class LeadershipGate {

  private static final Logger LOG = LoggerFactory.getLogger(LeadershipGate.class);
  private static final long NANOS_PER_MS = 1_000_000;

  /** A clock that runs ahead of the records it hears by more than this must not lead. */
  private static final long MAX_CLOCK_AHEAD_MS = 5000;

  /** Elections in a row that are handed back while nobody else takes the lead. */
  private static final int MAX_HAND_BACKS = 3;

  /** The pause before each further one, since another node may have become ready. */
  private static final long HAND_BACK_PAUSE_MS = 2000;

  /** How long a handing back may take before this node tries to lead after all. */
  private static final long HAND_BACK_TIMEOUT_MS = 1000;

  private static final long LATE_TICK_MS = 300;
  private static final long MAX_CHECK_NANOS = 1000 * NANOS_PER_MS;
  private static final long CHECK_AGAIN_NANOS = 10 * NANOS_PER_MS;

  PromotionCheck check = PromotionCheck.NONE;
  final List<Runnable> promotionTasks = new ArrayList<>();

  final SuccessorChoice successors = new SuccessorChoice();

  private final Shard shard;
  private final TxLog log;
  private final ShardScheduler scheduler;
  private final DurabilitySettings settings;
  private final Supplier<UUID> newIncarnation;
  private final Runnable onTainted;
  private final Consumer<String> onFatal;
  private final BooleanSupplier lagsBehind;

  private @Nullable Genesis genesis;
  private @Nullable Genesis proposedGenesis;

  /** The first record is committed, or a snapshot contains it. */
  private boolean genesisLogged;

  private long electedTerm;
  private long electedNanos;

  /** No older lease rests on a record that was submitted later (R14). */
  private long leasesBeganNanos;

  private long readyTerm;
  private boolean skipsWait;
  private long seedlessTerm;
  private long handedBackTerm;
  private int handBacks;

  /** Term that is being handed back just now: nothing may be submitted in it. */
  private long transferTerm;

  private boolean wasLoading;
  private long releasedIndex = -2;
  private final ClockSkew clock = new ClockSkew();
  private boolean stuckReported;
  private long tickNanos;

  /** The submission time of the overdue record that has been given one more tick. */
  private long excusedNanos;

  LeadershipGate(
      Shard shard,
      TxLog log,
      ShardScheduler scheduler,
      DurabilitySettings settings,
      Supplier<UUID> newIncarnation,
      Runnable onTainted,
      Consumer<String> onFatal,
      BooleanSupplier lagsBehind) {
    this.lagsBehind = lagsBehind;
    this.shard = shard;
    this.log = log;
    this.scheduler = scheduler;
    this.settings = settings;
    this.newIncarnation = newIncarnation;
    this.onTainted = onTainted;
    this.onFatal = onFatal;
  }

  /** The shard's genesis record; null until it is committed. */
  @Nullable Genesis genesis() {
    return genesis;
  }

  // --- what records tell

  void genesisCommitted(byte @Nullable [] payload) {
    Genesis committed = payload == null ? proposedGenesis : Genesis.decode(payload);
    if (committed == null) {
      throw new IllegalStateException("a genesis record of ours that was never proposed");
    }
    Genesis known = genesis;
    if (known != null && !known.incarnation().equals(committed.incarnation())) {
      throw new IllegalStateException(
          "the log is of history " + committed.incarnation() + ", the snapshot of another one");
    }
    if (committed.seeded() && known == null) {
      throw new IllegalStateException("the shard began with a file that this node does not hold");
    }
    genesis = committed;
    genesisLogged = true;
    shard.lease().setDurationMs(committed.leaseDurationMs());
  }

  /** The shard begins with a file, of which its first record has yet to tell. */
  void seeded(Genesis known) {
    genesis = new Genesis(known.incarnation(), known.leaseDurationMs(), true);
    shard.lease().setDurationMs(known.leaseDurationMs());
  }

  /** The shard goes on behind a snapshot, which knows what the first record said. */
  void restored(Genesis known) {
    genesis = known;
    genesisLogged = true;
    shard.lease().setDurationMs(known.leaseDurationMs());
  }

  void releaseCommitted(long index) {
    releasedIndex = index;
  }

  /** Whether the entry before this index released a lease. */
  boolean followsRelease(long index) {
    return releasedIndex == index - 1;
  }

  /** What is known of this node's clock. */
  ClockSkew clock() {
    return clock;
  }

  /** Another member has led: what this one hands back, somebody takes. */
  void heardOther() {
    handBacks = 0;
  }

  // --- becoming the primary

  void elected(long term, long nanos) {
    if (shard.state().elected()) {
      lost(electedTerm);
    }
    electedTerm = term;
    electedNanos = nanos;
    // The log is asked first, so that a pause between the two readings lengthens the wait.
    long quietNanos = log.nanosSinceLastAppend();
    long nowNanos = scheduler.nanoTime();
    leasesBeganNanos = nowNanos - Math.max(quietNanos, nowNanos - nanos);
    readyTerm = 0;
    skipsWait = false;
    wasLoading = shard.state() == ShardState.LOADING;
    if (wasLoading || shard.state() == ShardState.FOLLOWING) {
      shard.enter(ShardState.CATCHING_UP);
    }
    LOG.info("elected in term {}, state {}", term, shard.state());
    scheduler.schedule(() -> handBackIfNotLeading(term), settings.readyWithinMs());
  }

  /** Asks the log as well, because the notice of an election follows the records before it. */
  boolean awaitsPromotion() {
    ShardState state = shard.state();
    return state == ShardState.FOLLOWING
        ? log.status().leading()
        : state.elected() && !state.leads();
  }

  /** Everything committed before that term has been handed to the shard. */
  void ready(long term, long startIndex) {
    if (term != electedTerm) {
      return;
    }
    readyTerm = term;
    // Only a release right before this term's first entry proves that nobody holds a lease.
    skipsWait = releasedIndex == startIndex - 1;
    LOG.info("ready in term {}, lease wait {}", term, skipsWait ? "skipped" : "runs");
    advance();
  }

  /** Replaces {@link #ready} on a member that has the whole log but not the data before it. */
  void declineWithoutSeed(long term) {
    if (term == electedTerm) {
      seedlessTerm = term;
      handBack(term, "it is still fetching the shard's initial data");
    }
  }

  /** Goes on with a promotion whose conditions may be met now. */
  void advance() {
    if (electedTerm == 0 || readyTerm != electedTerm || transferTerm == electedTerm) {
      return;
    }
    ShardState state = shard.state();
    if (state == ShardState.FOLLOWING || state == ShardState.LOADING) {
      shard.enter(ShardState.CATCHING_UP);
      state = ShardState.CATCHING_UP;
    }
    if (state != ShardState.CATCHING_UP) {
      return;
    }
    // A node that has applied the last records late seems to be ahead by that delay.
    if (clock.aheadMs() > MAX_CLOCK_AHEAD_MS
        && !check.confirmsClock()
        && handBack(electedTerm, "its clock is ahead")) {
      return;
    }
    shard.enter(ShardState.WAITING_OUT);
    long left = waitNanos();
    if (left <= 0) {
      lead();
      return;
    }
    long term = electedTerm;
    scheduler.schedule(
        () -> {
          if (electedTerm == term && shard.state() == ShardState.WAITING_OUT) {
            advanceWait();
          }
        },
        left / NANOS_PER_MS + 1);
  }

  /** How long the promotion still waits, for older leases and then for its check. */
  private long waitNanos() {
    long nowNanos = scheduler.nanoTime();
    long left = skipsWait ? 0 : shard.lease().waitOutNanos() - (nowNanos - leasesBeganNanos);
    return left <= 0 && nowNanos - electedNanos < MAX_CHECK_NANOS && check.delaysPromotion()
        ? CHECK_AGAIN_NANOS
        : left;
  }

  private void advanceWait() {
    long left = waitNanos();
    if (left > 0) {
      scheduler.schedule(this::leadIfWaited, left / NANOS_PER_MS + 1);
    } else {
      lead();
    }
  }

  private void leadIfWaited() {
    if (electedTerm != 0 && shard.state() == ShardState.WAITING_OUT) {
      advanceWait();
    }
  }

  private void lead() {
    byte[] first = null;
    if (!genesisLogged) {
      Genesis seed = genesis;
      Genesis born =
          seed != null ? seed : new Genesis(newIncarnation.get(), settings.leaseDurationMs());
      proposedGenesis = born;
      first = born.encode();
    }
    stuckReported = false;
    LOG.info("primary of epoch {}", electedTerm);
    shard.lead(electedTerm, first);
    check.promoted();
    promotionTasks.forEach(Runnable::run);
  }

  private void handBackIfNotLeading(long term) {
    ShardState state = shard.state();
    // A wait for older leases ends by itself, and so does one for the other members' disks; handing
    // back would only begin another one. What another node can do better is to have the data.
    boolean waitsForOthers =
        state == ShardState.WAITING_OUT
            || (state == ShardState.CATCHING_UP
                && !lagsBehind.getAsBoolean()
                && seedlessTerm != term);
    if (electedTerm != term || state.leads()) {
      return;
    }
    if (waitsForOthers || allOthersLoad()) {
      scheduler.schedule(() -> handBackIfNotLeading(term), settings.readyWithinMs());
    } else if (handBacks == MAX_HAND_BACKS) {
      scheduler.schedule(() -> allowAnotherHandBack(term), HAND_BACK_PAUSE_MS);
    } else {
      handBack(term, "it is not ready, state " + shard.state());
    }
  }

  private boolean allOthersLoad() {
    return successors.areAllLoading(log.status(), settings.otherDataMembers().get());
  }

  private void allowAnotherHandBack(long term) {
    if (electedTerm == term) {
      handBacks = Math.min(handBacks, MAX_HAND_BACKS - 1);
      handBackIfNotLeading(term);
    }
  }

  /**
   * One attempt at a time, and few in a row that nobody else takes, so that nodes never play
   * ping-pong.
   */
  private boolean handBack(long term, String why) {
    if (settings.otherDataMembers().get().isEmpty()
        || handedBackTerm == term
        || handBacks == MAX_HAND_BACKS) {
      return false;
    }
    handedBackTerm = term;
    handBacks++;
    LOG.info("elected in term {} but {}: handing leadership over", term, why);
    transferTerm = term;
    String target = successors.best(log.status(), settings.otherDataMembers().get());
    log.transferLeadership(target, HAND_BACK_TIMEOUT_MS)
        .whenComplete((unused, failure) -> scheduler.execute(() -> handBackEnded(term)));
    return true;
  }

  /** A stalled replay also holds back the notice of an election, so this asks the log. */
  private void handBackIfReplayIsStalled() {
    if (transferTerm == 0
        && shard.tier() instanceof ShardTier tier
        && tier.stallsReplay()
        && lagsBehind.getAsBoolean()
        && log.status().leading()) {
      // This node cannot lead at all, so the limits on attempts do not apply.
      handBacks = 0;
      handedBackTerm = 0;
      handBack(log.status().term(), "the disk of its flash tier is full");
    }
  }

  private void handBackEnded(long term) {
    if (transferTerm == term) {
      transferTerm = 0;
      advance();
      scheduler.schedule(() -> repeatFailedHandBack(term), settings.readyWithinMs());
    }
  }

  /**
   * A transfer fails if this node has yet to commit in its term, or the successor's disk is slow.
   */
  private void repeatFailedHandBack(long term) {
    if (electedTerm == term && transferTerm != term) {
      handedBackTerm = 0;
      handBackIfNotLeading(term);
    }
  }

  // --- no longer the primary

  void lost(long term) {
    if (term >= electedTerm) {
      electedTerm = 0;
      readyTerm = 0;
    }
    ShardState before = shard.state();
    if (before.leads()) {
      demote("leadership of epoch " + term + " is lost");
    } else if (before.elected()) {
      // A restarted member that has not caught up must not show less than it showed before.
      boolean behind = wasLoading && before == ShardState.CATCHING_UP;
      shard.enter(behind ? ShardState.LOADING : ShardState.FOLLOWING);
    }
  }

  private void demote(String why) {
    int inFlight = shard.pipeline().inFlightCount();
    ShardState now = shard.demote();
    LOG.info("{}: {} records in flight, state {}", why, inFlight, now);
    if (now == ShardState.TAINTED) {
      onTainted.run();
    }
  }

  /** A record of ours was cut off the log or contradicted. */
  void recordLost() {
    if (shard.state().leads()) {
      // The log took the record back before it told of the lost role.
      demote("a record of ours is lost");
    }
    if (shard.state() != ShardState.TAINTED) {
      LOG.info("a record in flight is lost");
      shard.taint();
      onTainted.run();
    }
  }

  /** Gives the role up although nobody has taken it: what is parked has an unknown outcome. */
  void abdicate(String why) {
    if (!shard.state().leads()) {
      return;
    }
    long term = shard.pipeline().epoch();
    electedTerm = 0;
    readyTerm = 0;
    demote(why);
    log.transferLeadership(null, settings.stepDownWithinMs());
    new StepDownWatch(
            scheduler,
            () -> logLeads(term),
            () -> onFatal.accept("gave up leadership of term " + term + " but still holds it"))
        .start(settings.stepDownWithinMs());
  }

  private boolean logLeads(long term) {
    var status = log.status();
    return status.leading() && status.term() == term;
  }

  // --- watchdog

  void tick() {
    long sinceTickMs = (scheduler.nanoTime() - tickNanos) / NANOS_PER_MS;
    tickNanos = scheduler.nanoTime();
    if (!shard.state().leads()) {
      handBackIfReplayIsStalled();
      return;
    }
    long oldest = shard.pipeline().oldestSubmittedNanos();
    long ageMs = oldest == 0 ? 0 : (scheduler.nanoTime() - oldest) / NANOS_PER_MS;
    if (ageMs <= settings.watchdogMs()) {
      return;
    }
    if (sinceTickMs > LATE_TICK_MS && oldest != excusedNanos) {
      // A slow command or a pause has held up this thread, and perhaps the notice of the commit.
      excusedNanos = oldest;
      return;
    }
    if (settings.soleVoter().getAsBoolean()) {
      if (!stuckReported) {
        stuckReported = true;
        LOG.warn("the log has not committed anything for {} ms", ageMs);
      }
      return;
    }
    abdicate("nothing was committed for " + ageMs + " ms");
  }
}
