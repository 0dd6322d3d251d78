package io.engramdb.node.sim;

import static io.engramdb.node.transaction.v1.Request.Kind.COMMIT;
import static io.engramdb.node.transaction.v1.Request.Kind.EXECUTE;
import static io.engramdb.node.transaction.v1.Request.Kind.GET_OUTCOME;
import static io.engramdb.node.transaction.v1.Request.Kind.PREPARE;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.History.Outcome;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Fixed interleavings in which a transaction goes wrong without one of the protocol's rules. The
 * keys a, b and c are on the shards 0, 1 and 2, and the first key's shard coordinates. The checks
 * of the random runs judge each history.
 */
@NullMarked
final class TransactionSchedules {
  /** The interleavings. */
  enum Schedule {
    PREPARE_IS_LOST(each -> each.primaryLosesItsRecord(1, 0)),
    DECISION_IS_LOST(each -> each.primaryLosesItsRecord(0, 0)),
    LOST_DECISION_IS_ASKED_FOR(each -> each.primaryLosesItsRecord(0, 400)),
    APPLIED_EFFECTS_ARE_LOST(TransactionSchedules::appliedEffectsAreLost),
    DUPLICATE_RECREATES_A_DRAFT(TransactionSchedules::duplicateRecreatesADraft),
    WRITE_MEETS_A_PREPARED_READ(TransactionSchedules::writeMeetsAPreparedRead),
    READ_MEETS_A_PREPARED_KEY(each -> each.readMeetsAPreparedKey(false)),
    REPLICA_READ_MEETS_A_PREPARED_KEY(each -> each.readMeetsAPreparedKey(true)),
    DEPOSED_PRIMARY_IS_ASKED(TransactionSchedules::deposedPrimaryIsAsked),
    DEPOSED_PRIMARY_IS_READ(TransactionSchedules::deposedPrimaryIsRead),
    READER_LOSES_ITS_LOCKS(TransactionSchedules::readerLosesItsLocks),
    KEY_CHANGES_DURING_A_READ(TransactionSchedules::keyChangesDuringARead),
    LOCKS_IN_OPPOSITE_ORDERS(TransactionSchedules::locksInOppositeOrders),
    PREPARED_KEY_IS_DUE(TransactionSchedules::preparedKeyIsDue),
    MEMORY_FILLS_BESIDE_A_PREPARED_KEY(TransactionSchedules::memoryFillsBesideAPreparedKey),
    PREPARED_KEY_MOVES(TransactionSchedules::preparedKeyMoves),
    DEPOSED_TARGET_SEES_A_RELEASE(TransactionSchedules::deposedTargetSeesARelease),
    LOCKED_KEY_IS_DUE(each -> new OneServerSchedules(each).lockedKeyIsDue()),
    READ_MEETS_A_DUE_LOCKED_KEY(each -> new OneServerSchedules(each).lockedKeyIsDue()),
    LEASE_WAITS_FOR_A_LOCK(each -> new OneServerSchedules(each).leaseWaitsForALock()),
    RESTARTED_DRAFT_HAS_WRITTEN(each -> new OneServerSchedules(each).leaseWaitsForALock()),
    LEASE_WAITS_FOR_A_BUSY_SHARD(each -> new OneServerSchedules(each).leaseWaitsForABusyShard()),
    READERS_OVERLAP(each -> new OneServerSchedules(each).readersOverlap()),
    READER_FOLLOWS_A_WAITING_WRITER(
        each -> new OneServerSchedules(each).readerFollowsAWaitingWriter()),
    LISTING_MEETS_A_PREPARED_KEY(each -> new OneServerSchedules(each).listingMeetsAPreparedKey()),
    WRITE_MEETS_A_LISTING(each -> new OneServerSchedules(each).writeMeetsAListing()),
    WRITE_MEETS_A_PREPARED_LISTING(
        each -> new OneServerSchedules(each).writeMeetsAPreparedListing()),
    SLOT_MOVES_DURING_A_LISTING(each -> new OneServerSchedules(each).slotMovesDuringAListing()),
    PARTICIPANT_PUBLISHES_NEXT(
        each -> new OneServerSchedules(each).publishInTurn("APPEND a #; APPEND b #", "APPEND b #")),
    PARTICIPANT_HAS_PUBLISHED(
        each -> new OneServerSchedules(each).publishInTurn("APPEND b #", "APPEND a #; APPEND b #")),
    VALUE_TRAVELS_AS_IT_EXPIRES(each -> new OneServerSchedules(each).valueTravelsAsItExpires()),
    SHARD_JOINS_LATE(each -> new OneServerSchedules(each).shardJoinsLate()),
    OTHER_SHARD_IS_FULL(each -> new OneServerSchedules(each).otherShardIsFull());

    @SuppressWarnings("ImmutableEnumChecker") // It has no state.
    private final Consumer<TransactionSchedules> steps;

    Schedule(Consumer<TransactionSchedules> steps) {
      this.steps = steps;
    }

    List<String> violations() {
      TransactionSchedules schedules = new TransactionSchedules();
      try (TransactionCluster run = schedules.run) {
        run.start();
        schedules.complete("MSET a # b # c #");
        run.awaitIdle();
        steps.accept(schedules);
        return run.finish();
      }
    }
  }

  private static final String TRANSFER = "APPEND a #; APPEND b #";

  /** Long enough for any request that does not wait. */
  private static final long STEP_MS = 40;

  final TransactionCluster run =
      new TransactionCluster(new Random(1), TransactionSchedules::addShard);
  private final SimCluster cluster = run.cluster;
  private final SimCalls calls = run.calls;

  /** An isolated primary keeps its role for seconds, unless a schedule promotes another node. */
  private static void addShard(SimCluster cluster, SlotSet slots) {
    SimOptions options =
        SimOptions.defaults()
            .withElectionTimeout(new SimOptions.Span(3000 * SimCluster.MS, 4000 * SimCluster.MS));
    SimWorld shard = new SimWorld(1, SimWorld.Shape.plain(), options, (_, log) -> log);
    cluster.add(shard, slots);
    shard.snapshots().on(new SimDisks(), Long.MAX_VALUE);
  }

  void await(String what, BooleanSupplier condition) {
    if (!cluster.runUntil(condition, 1000)) {
      cluster.violation("no progress: " + what);
    }
  }

  void awaitReply(SimRequest request) {
    await(request.toString(), () -> request.outcome == Outcome.DONE);
  }

  SimRequest complete(String text) {
    SimRequest request = run.send(text);
    awaitReply(request);
    return request;
  }

  SimRequest begin(String text) {
    SimRequest request = run.send(text);
    cluster.runFor(STEP_MS);
    return request;
  }

  /** Begins a request, whose calls of a kind do not reach a shard. Returns what delivers them. */
  Runnable beginWithout(Kind kind, int shard, String text) {
    calls.hold((to, each) -> to == shard && each == kind);
    begin(text);
    await("a call of " + text, calls::holdsAny);
    return calls.stopHolding();
  }

  /** Begins a request, whose participants do not learn the decision until {@link #release}. */
  void decide(String text) {
    calls.hold((_, kind) -> kind == COMMIT || kind == GET_OUTCOME);
    begin(text);
    await("the decision of " + text, calls::holdsAny);
  }

  void release() {
    calls.stopHolding().run();
  }

  private SimNode isolatePrimary(int shard) {
    SimNode primary = cluster.shard(shard).leading();
    cluster.shard(shard).log().isolate(primary.name());
    return primary;
  }

  private void promoteReplica(int shard) {
    SimNode replica = cluster.shard(shard).node("n2");
    cluster.shard(shard).log().forceElection(replica.name());
    await("a failover", () -> replica.shard().state() == ShardState.LEADING);
  }

  private void primaryLosesItsRecord(int shard, long failoverDelayMs) {
    isolatePrimary(shard);
    begin(TRANSFER);
    cluster.runFor(failoverDelayMs);
    promoteReplica(shard);
  }

  private void appliedEffectsAreLost() {
    decide(TRANSFER);
    isolatePrimary(1);
    release();
    // Long enough for the coordinator to remove a decision that it takes for applied.
    cluster.runFor(800);
    promoteReplica(1);
  }

  private void duplicateRecreatesADraft() {
    Runnable firstCall = beginWithout(EXECUTE, 1, TRANSFER);
    calls.hold((shard, _) -> shard == 1);
    firstCall.run();
    // This waits until the coordinator has been silent for so long that the draft is dropped.
    SimRequest write = run.send("APPEND b #");
    cluster.runFor(2_000);
    awaitReply(write);
    firstCall.run();
    cluster.runFor(STEP_MS);
    release();
  }

  private void writeMeetsAPreparedRead() {
    Runnable lastPrepare = beginWithout(PREPARE, 2, "APPEND a #; GET b; GET c");
    begin("APPEND b #");
    complete("GET a");
    lastPrepare.run();
  }

  private void readMeetsAPreparedKey(boolean onReplica) {
    decide(TRANSFER);
    complete("GET a");
    cluster.runFor(1);
    if (onReplica) {
      run.readOnReplica(run.newClient(), "b", () -> {});
    } else {
      run.send("GET b");
    }
    cluster.runFor(3 * STEP_MS);
    release();
  }

  private void deposedPrimaryIsAsked() {
    SimNode deposed = isolatePrimary(0);
    promoteReplica(0);
    Runnable decision = beginWithout(COMMIT, 1, TRANSFER);
    calls.misroute(0, deposed);
    cluster.runFor(400);
    calls.misroute(0, null);
    decision.run();
  }

  private void deposedPrimaryIsRead() {
    SimNode deposed = isolatePrimary(1);
    promoteReplica(1);
    complete("APPEND b #");
    cluster.runFor(1);
    calls.misroute(1, deposed);
    begin("MGET a b");
    calls.misroute(1, null);
  }

  private void readerLosesItsLocks() {
    Runnable readOfB = beginWithout(EXECUTE, 1, "GET c; GET a; GET b; DEL none");
    isolatePrimary(0);
    promoteReplica(0);
    complete(TRANSFER);
    readOfB.run();
  }

  private void keyChangesDuringARead() {
    Runnable readOfB = beginWithout(EXECUTE, 1, "MGET a b");
    complete(TRANSFER);
    readOfB.run();
  }

  private void locksInOppositeOrders() {
    calls.hold((_, kind) -> kind == EXECUTE);
    List<SimRequest> both = List.of(run.send(TRANSFER), run.send("APPEND b #; APPEND a #"));
    cluster.runFor(STEP_MS);
    release();
    both.forEach(this::awaitReply);
  }

  private void preparedKeyIsDue() {
    complete("APPEND temp{b} #; PEXPIRE temp{b} 100");
    decide("APPEND a #; APPEND temp{b} #");
    cluster.runFor(300);
    release();
  }

  private void memoryFillsBesideAPreparedKey() {
    complete("APPEND temp{b} #; PEXPIRE temp{b} 1000000");
    decide("APPEND a #; APPEND temp{b} #");
    TransactionCluster.evict(cluster.shard(1).leading(), 1);
    cluster.runFor(STEP_MS);
    release();
  }

  void moveB() {
    int slot = SimCluster.slotOf("b");
    cluster.move(SlotSet.of(slot, slot), 1, 2);
  }

  private void preparedKeyMoves() {
    decide(TRANSFER);
    moveB();
    cluster.runFor(800);
    release();
    await("the move", () -> cluster.ownerOf("b") == 2);
  }

  private void deposedTargetSeesARelease() {
    isolatePrimary(2);
    promoteReplica(2);
    moveB();
    await("the release", () -> cluster.ownerOf("b") != 1);
    // The takeover commits late, so the former primary has time to return the slot.
    isolatePrimary(2);
    cluster.runFor(400);
  }
}
