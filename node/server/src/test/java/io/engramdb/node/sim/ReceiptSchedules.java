package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Fixed interleavings in which a client of the endpoint loses its link to a primary. */
@NullMarked
final class ReceiptSchedules {
  private static final String TRANSFER = "MULTI; INCR a; INCR b; EXEC";
  private static final String QUEUED = "+OK +QUEUED +QUEUED ";
  private static final String HEARD = "heard [[smessage, {a}news, x]]";

  /** Long enough for any request that does not wait. */
  private static final long STEP_MS = 60;

  private static final long LEASE_MS = 1_000;
  private static final long HEARTBEAT_MS = 1_100;

  /** The interleavings, each with the replies that its client must get. */
  enum Schedule {
    PRIMARY_DIES_AFTER_THE_COMMIT(ReceiptSchedules::primaryDiesAfterTheCommit, "1"),
    PRIMARY_DIES_BEFORE_THE_COMMIT(ReceiptSchedules::primaryDiesBeforeTheCommit, "1 2 3"),
    SUCCESSOR_DIES_WHILE_ASKED(ReceiptSchedules::successorDiesWhileAsked, "1"),
    POP_IS_WOKEN(each -> each.popIsWoken("BLPOP b 0", 1), "[b, x]"),
    POP_ON_ANOTHER_SHARD(each -> each.popIsWoken("BLPOP a b 0", 0), "[b, x]"),
    BLOCKED_POP_KEEPS_ITS_DEADLINE(ReceiptSchedules::blockedPopKeepsItsDeadline, "(nil)"),
    END_OF_PROMISE_IS_LOST(ReceiptSchedules::endOfPromiseIsLost, "1"),
    PROMISE_HAS_ENDED(each -> each.promiseChanges(false), "closed"),
    FEATURE_VERSION_IS_OLDER(each -> each.lose("INCR a"), "closed"),
    FEATURE_VERSION_RISES(ReceiptSchedules::featureVersionRises, "1"),
    PROMISE_IS_RENEWED(each -> each.promiseChanges(false, true), "1"),
    TRANSACTION_SELECTS(ReceiptSchedules::transactionSelects, QUEUED + "[1, +OK] (nil)"),
    READ_IS_PARKED(each -> each.lose("INCR a; GET a; DEL a"), "1 1 1"),
    READ_HAS_LEFT(each -> each.lose("GET a", "INCR a"), "-TRYAGAIN 1"),
    WATCH_PRECEDES_A_WRITE(
        each -> each.lose("WATCH a; INCR a; MULTI; INCR a; EXEC"), "+OK 1 +OK +QUEUED (nil)"),
    FAILED_TRANSACTION_IS_PARKED(
        each -> each.lose("MULTI; INCR a; INCR; EXEC; INCR a; INCR a"),
        "+OK +QUEUED -ERR -EXECABORT 1 2"),
    REPLY_HAS_A_SECRET(
        each -> each.lose("MULTI; INCR a; ACL GENPASS; EXEC; GET a"), QUEUED + "-REPLYLOST 1"),
    SECRET_CROSSES_SHARDS(each -> each.lose("MULTI; INCR a; INCR b; ACL GENPASS; EXEC"), "closed"),
    REPLY_NEEDS_NO_DATA(
        each -> each.lose("MULTI; INCR a; ACL WHOAMI; EXEC"), QUEUED + "[1, default]"),
    REPLY_FOLLOWS_THE_DECISION(
        each -> each.lose("MULTI; INCR a; INCR b; ACL WHOAMI; EXEC"),
        QUEUED + "+QUEUED [1, 1, default]"),
    DECISION_SELECTS(ReceiptSchedules::decisionSelects, QUEUED + "+QUEUED [1, 1, +OK] (nil)"),
    READ_PRECEDES_A_DECISION(ReceiptSchedules::readPrecedesADecision, "1 1 " + QUEUED + "[2, 1]"),
    MESSAGE_DIES_WITH_THE_PRIMARY(each -> each.publish("INCR a", true), HEARD),
    MESSAGE_DIES_WITH_THE_COORDINATOR(each -> each.publish("INCR a; INCR b", true), HEARD),
    MESSAGE_HAS_LEFT(each -> each.publish("INCR a; INCR b", false), HEARD),
    DUPLICATE_PRECEDES_THE_COMMIT(each -> each.duplicateWaits("INCR a"), "committed [+OK, 1]"),
    DUPLICATE_PRECEDES_THE_DECISION(
        each -> each.duplicateWaits("INCR a; INCR b"), "committed [+OK, 1, 1]"),
    REFUSED_DUPLICATE_IS_PARKED(
        ReceiptSchedules::refusedDuplicateIsParked, QUEUED + "-EXECABORT 2"),
    SLOT_HAS_MOVED(ReceiptSchedules::slotHasMoved, "1"),
    REQUEST_FOLLOWS_A_LOST_ONE(ReceiptSchedules::requestFollowsALostOne, "1 11"),
    REQUEST_ARRIVES_LATE(ReceiptSchedules::requestArrivesLate, "1 1"),
    OLDER_PRIMARY_IS_ASKED(ReceiptSchedules::olderPrimaryIsAsked, "+OK 1"),
    WRITE_COMMITS_LATE(ReceiptSchedules::writeCommitsLate, "1"),
    LOG_IS_COMPACTED(ReceiptSchedules::logIsCompacted, "closed"),
    IDLE_LINK_OUTLIVES_THE_LOG(ReceiptSchedules::idleLinkOutlivesTheLog, "1"),
    VOTE_ARRIVES_LATE(ReceiptSchedules::voteArrivesLate, QUEUED + "[1, 1]"),
    DECISION_PRECEDES_A_HEARTBEAT(each -> each.decisionWaits(false), QUEUED + "applied [1, 1]"),
    COORDINATOR_DIES_AFTER_DECIDING(each -> each.decisionWaits(true), QUEUED + "applied [1, 1]");

    final String expected;

    @SuppressWarnings("ImmutableEnumChecker") // It has no state.
    private final Consumer<ReceiptSchedules> steps;

    Schedule(Consumer<ReceiptSchedules> steps, String expected) {
      this.steps = steps;
      this.expected = expected;
    }

    /** The client's replies, followed by any violations. */
    String run() {
      boolean isOlder = this == FEATURE_VERSION_IS_OLDER || this == FEATURE_VERSION_RISES;
      ReceiptSchedules schedules =
          new ReceiptSchedules(isOlder ? FeatureVersion.CLOCK_STEPS : FeatureVersion.LATEST);
      try (EndpointCluster run = schedules.run) {
        List<String> replies = schedules.client.replies;
        schedules.client.send("GET a; GET b; GET c");
        run.cluster.await("the links", () -> replies.size() == 3);
        replies.clear();
        steps.accept(schedules);
        run.cluster.runFor(LEASE_MS);
        replies.addAll(run.cluster.violations());
        return String.join(" ", replies);
      }
    }
  }

  private final EndpointCluster run;
  private final SimCluster cluster;
  private final SimWorld shard;
  private final EndpointCluster.Client client;

  /** Only a schedule causes elections. */
  private ReceiptSchedules(FeatureVersion version) {
    run =
        new EndpointCluster(
            1,
            version,
            new SimWorld.Shape(
                3, false, new long[] {LEASE_MS, LEASE_MS, LEASE_MS}, new long[3], new int[3]),
            SimOptions.defaults()
                .withElectionTimeout(
                    new SimOptions.Span(3000 * SimCluster.MS, 4000 * SimCluster.MS)));

    cluster = run.cluster;
    shard = cluster.shard(0);
    client = run.connect();
  }

  private void send(String commands) {
    client.send(commands);
    cluster.runFor(STEP_MS);
  }

  private void sendAsAnother(String command) {
    EndpointCluster.Client other = run.connect();
    other.send(command);
    cluster.await(command, () -> !other.replies.isEmpty());
    cluster.runFor(STEP_MS);
  }

  /** The pipelines run on the first shard, one after the other, and no reply arrives. */
  private void lose(String... pipelines) {
    run.loseOutput(0);
    Stream.of(pipelines).forEach(this::send);
    run.cut(0);
  }

  private void failOver() {
    run.killPrimary(0);
    shard.log().forceElection("n2");
    cluster.await("a failover", () -> shard.leading() != null);
  }

  private SimLink sendWithoutArrival(String command) {
    SimLink link = run.links(0).getLast();
    link.holdRequests();
    send(command);
    link.cut();
    return link;
  }

  private void primaryDiesAfterTheCommit() {
    run.loseOutput(0);
    send("INCR a");
    failOver();
  }

  private void primaryDiesBeforeTheCommit() {
    run.loseOutput(0);
    send("INCR a");
    shard.log().isolate("n1");
    send("INCR a; INCR a");
    failOver();
  }

  private void successorDiesWhileAsked() {
    primaryDiesAfterTheCommit();
    shard.log().isolate("n2");
    cluster.runFor(3 * STEP_MS);
    assertEquals(List.of(), client.replies);
    run.killPrimary(0);
    shard.start(shard.node("n1"));
    shard.log().forceElection("n3");
    cluster.await("a second failover", () -> shard.leading() != null);
  }

  private void popIsWoken(String pop, int linkedShard) {
    send(pop);
    run.loseOutput(linkedShard);
    sendAsAnother("RPUSH b x y");
    cluster.runFor(STEP_MS);
    run.cut(linkedShard);
  }

  private void blockedPopKeepsItsDeadline() {
    send("BLPOP a 3");
    cluster.runFor(1_500);
    failOver();
    // The run ends after the first deadline, and before one that had started again.
    cluster.runFor(LEASE_MS);
  }

  private void endOfPromiseIsLost() {
    List.of(0, 1, 2).forEach(run::loseOutput);
    promiseChanges(false);
  }

  private void featureVersionRises() {
    shard.leading().shard().keyspaces().features().set(FeatureVersion.LATEST);
    cluster.runFor(HEARTBEAT_MS);
    lose("INCR a");
  }

  private void promiseChanges(boolean... values) {
    for (boolean value : values) {
      run.receipts = value;
      cluster.runFor(HEARTBEAT_MS);
    }
    lose("INCR a");
  }

  private void transactionSelects() {
    send("MULTI; INCR a; SELECT 1");
    lose("EXEC; GET a");
  }

  private void readPrecedesADecision() {
    List.of("n2", "n3").forEach(name -> shard.log().stallDisk(name, true));
    run.loseOutput(0);
    send("INCR a; GET a; " + TRANSFER);
    cluster.runFor(STEP_MS);
    shard.healAll();
    cluster.runFor(5 * STEP_MS);
    run.cut(0);
  }

  private void decisionSelects() {
    send("MULTI; INCR a; INCR b; SELECT 1");
    lose("EXEC; GET a");
  }

  /** Leaves what a subscriber gets after the link has ended, or at all if the primary survives. */
  private void publish(String writes, boolean primaryDies) {
    EndpointCluster.Client subscriber = run.connect();
    subscriber.send("SSUBSCRIBE {a}news");
    cluster.await("the subscription", () -> !subscriber.replies.isEmpty());
    cluster.runFor(STEP_MS);
    subscriber.replies.clear();
    run.links(0).getFirst().losesOutput = true;
    send("MULTI; " + writes + "; SPUBLISH {a}news x; EXEC");
    cluster.runFor(STEP_MS);
    if (primaryDies) {
      subscriber.replies.clear();
      failOver();
    } else {
      run.links(0).getFirst().cut();
    }
    cluster.await("the reply", () -> client.replies.toString().contains("[1, "));
    cluster.runFor(LEASE_MS);
    client.replies.clear();
    client.replies.add("heard " + subscriber.replies);
  }

  /** Another client has sent the transaction, whose commit is delayed. */
  private void duplicateWaits(String writes) {
    String transaction = "MULTI; ONCE {a}once 60; " + writes;
    send(transaction);
    client.replies.clear();
    EndpointCluster.Client first = run.connect();
    first.send("GET a; GET b");
    cluster.await("the links", () -> first.replies.size() == 2);
    List.of("n2", "n3").forEach(name -> shard.log().stallDisk(name, true));
    first.send(transaction + "; EXEC");
    cluster.runFor(2 * STEP_MS);
    send("EXEC");
    cluster.runFor(2 * STEP_MS);
    client.replies.add("committed");
    shard.healAll();
  }

  private void refusedDuplicateIsParked() {
    send("MULTI; ONCE {a}once 60; INCR a; EXEC");
    client.replies.clear();
    lose("MULTI; ONCE {a}once 60; DECR a; EXEC; INCR a");
  }

  private void slotHasMoved() {
    run.loseOutput(1);
    send("INCR b");
    run.move("b", 2);
    cluster.await("the move", () -> cluster.ownerOf("b") == 2);
    cluster.runFor(STEP_MS);
    run.cut(1);
  }

  private void requestFollowsALostOne() {
    sendWithoutArrival("INCR a");
    cluster.runFor(2);
    send("INCRBY a 10");
  }

  private void requestArrivesLate() {
    SimLink link = sendWithoutArrival("INCR a");
    cluster.runFor(STEP_MS);
    link.releaseRequests();
    cluster.runFor(STEP_MS);
    send("GET a");
  }

  /** The link leads to a node that waits out the lease, which still lets its predecessor answer. */
  private void olderPrimaryIsAsked() {
    send("SET {a}lease renewed");
    SimNode successor = shard.node("n2");
    shard.log().isolate("n1");
    shard.log().forceElection("n2");
    cluster.await("an election", () -> successor.shard().state() == ShardState.WAITING_OUT);
    run.calls.misroute(0, successor);
    cluster.runFor(3 * STEP_MS);
    SimLink link = sendWithoutArrival("INCR a");
    successor.scheduler().stall(true);
    run.calls.misroute(0, shard.node("n1"));
    cluster.runFor(3 * STEP_MS);
    successor.scheduler().stall(false);
    cluster.await("a failover", () -> successor.equals(shard.leading()));
    link.releaseRequests();
    cluster.runFor(STEP_MS);
    run.calls.misroute(0, null);
  }

  private void writeCommitsLate() {
    List.of("n2", "n3").forEach(name -> shard.log().stallDisk(name, true));
    lose("INCR a");
    cluster.runFor(STEP_MS);
    shard.healAll();
  }

  private void compact() {
    DurableShard primary = shard.leading().durable();
    primary.log().purge(primary.appliedIndex());
  }

  private void logIsCompacted() {
    run.loseOutput(0);
    send("INCR a");
    sendAsAnother("INCR {a}later");
    compact();
    run.cut(0);
  }

  private void idleLinkOutlivesTheLog() {
    cluster.runFor(HEARTBEAT_MS);
    sendAsAnother("INCR {a}earlier");
    sendAsAnother("INCR {a}earlier");
    cluster.runFor(4 * HEARTBEAT_MS);
    compact();
    lose("INCR a");
  }

  private void voteArrivesLate() {
    run.calls.hold((_, kind) -> kind == Kind.PREPARE);
    lose(TRANSFER);
    cluster.runFor(STEP_MS);
    run.calls.stopHolding().run();
  }

  private void decisionWaits(boolean coordinatorDies) {
    run.calls.hold((_, kind) -> kind == Kind.COMMIT || kind == Kind.GET_OUTCOME);
    send(TRANSFER);
    cluster.runFor(HEARTBEAT_MS);
    if (coordinatorDies) {
      failOver();
    } else {
      run.cut(0);
    }
    cluster.runFor(5 * STEP_MS);
    client.replies.add("applied");
    run.calls.stopHolding().run();
  }
}
