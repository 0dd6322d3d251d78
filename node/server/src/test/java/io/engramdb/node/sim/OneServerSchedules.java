package io.engramdb.node.sim;

import io.engramdb.node.transaction.v1.Request.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The {@link TransactionSchedules} for time, shared locks, listings, messages and memory. */
@NullMarked
final class OneServerSchedules {
  private static final String LEASE = "APPEND temp{c} #; PEXPIRE temp{c} 500; APPEND b #";

  /** A listing makes a read take shared locks. */
  private static final String LOCKING_READ = "KEYS {a}none; GET a; GET ";

  private final TransactionSchedules steps;
  private final TransactionCluster run;
  private final SimCluster cluster;

  OneServerSchedules(TransactionSchedules steps) {
    this.steps = steps;
    run = steps.run;
    cluster = run.cluster;
  }

  private void require(boolean condition, String violation) {
    if (!condition) {
      cluster.violation(violation + ": " + run.requests);
    }
  }

  private String lastReplyOf(SimRequest request) {
    steps.awaitReply(request);
    return request.results.isEmpty() ? "" : request.results.getLast().reply().toString();
  }

  void lockedKeyIsDue() {
    steps.complete("APPEND temp{a} #; PEXPIRE temp{a} 100");
    Runnable vote = steps.beginWithout(Kind.PREPARE, 1, "APPEND a #; APPEND b #; EXISTS temp{a}");
    SimRequest transaction = run.requests.getLast();
    cluster.runFor(300);
    SimRequest read = steps.begin("EXISTS temp{a}");
    vote.run();
    require(lastReplyOf(transaction).equals("1"), "an expiry has dropped a draft");
    require(lastReplyOf(read).equals("0"), "a read has seen an expired key");
  }

  void leaseWaitsForALock() {
    steps.decide("APPEND a #; APPEND b #");
    steps.begin(LEASE);
    checkLeaseAfter(steps::release);
  }

  void leaseWaitsForABusyShard() {
    checkLeaseAfter(steps.beginWithout(Kind.EXECUTE, 1, LEASE));
  }

  private void checkLeaseAfter(Runnable endOfWait) {
    SimRequest lease = run.requests.getLast();
    cluster.runFor(300);
    endOfWait.run();
    steps.awaitReply(lease);
    String value = lastReplyOf(run.send("GET temp{c}"));
    String ttl = lastReplyOf(run.send("PTTL temp{c}"));
    require(value.equals(lease.token), "a write has run twice");
    require(ttl.matches("4[0-9][0-9]"), "a TTL counts a wait");
  }

  void readersOverlap() {
    Runnable first = steps.beginWithout(Kind.EXECUTE, 1, LOCKING_READ + "b");
    steps.complete(LOCKING_READ + "c");
    first.run();
  }

  void readerFollowsAWaitingWriter() {
    Runnable first = steps.beginWithout(Kind.EXECUTE, 1, LOCKING_READ + "b");
    SimRequest write = steps.begin("APPEND a #");
    SimRequest second = steps.begin("MGET a c");
    first.run();
    require(lastReplyOf(second).contains(write.token), "a reader has passed a waiting writer");
  }

  void listingMeetsAPreparedKey() {
    steps.decide("SET new{a} 1; SET new{b} 1");
    SimRequest listing = steps.begin("GET c; DBSIZE");
    steps.release();
    require(lastReplyOf(listing).equals("5"), "a wrong listing");
  }

  void writeMeetsAListing() {
    Runnable rest = steps.beginWithout(Kind.EXECUTE, 1, "GET c; DBSIZE");
    SimRequest listing = run.requests.getLast();
    steps.begin("SET new{a} 1; SET new{b} 1");
    rest.run();
    require(lastReplyOf(listing).equals("3"), "a wrong listing");
  }

  void writeMeetsAPreparedListing() {
    Runnable lastVote = steps.beginWithout(Kind.PREPARE, 2, "APPEND a #; KEYS new*");
    steps.complete("APPEND b #");
    // Otherwise a read of a could follow this write, and yet precede the listing that lacks it.
    require(steps.begin("SET new{b} 1").outcome == History.Outcome.OPEN, "a wrong listing");
    lastVote.run();
  }

  void slotMovesDuringAListing() {
    steps.complete("SET new{b} 1");
    Runnable late = steps.beginWithout(Kind.EXECUTE, 1, "GET a; KEYS new*");
    SimRequest listing = run.requests.getLast();
    steps.moveB();
    steps.await("the move", () -> cluster.ownerOf("b") == 2);
    late.run();
    require(lastReplyOf(listing).equals("[new{b}]"), "a wrong listing");
  }

  void publishInTurn(String first, String second) {
    List<String> tokens =
        Stream.of(first, second)
            .map(text -> steps.complete(text + "; PUBLISH bus #").token)
            .toList();
    require(run.calls.messages.orders().equals(Set.of(tokens)), "messages are out of order");
  }

  void otherShardIsFull() {
    TransactionCluster.evict(cluster.shard(1).leading(), 200);
    cluster.runFor(1);
    require(steps.begin("APPEND a #; APPEND b #").error.contains("OOM"), "a full shard has grown");

    cluster.runFor(200);
  }

  void valueTravelsAsItExpires() {
    Runnable late =
        steps.beginWithout(Kind.EXECUTE, 1, "SET x{a} 1 PX 1; RENAME x{a} x{b}; EXISTS x{b}");
    late.run();
    require(lastReplyOf(run.requests.getLast()).equals("1"), "time has moved");
  }

  void shardJoinsLate() {
    Runnable late =
        steps.beginWithout(
            Kind.EXECUTE, 1, "SET x{a} 1 PX 900; RENAME x{a} x{b}; RENAME x{b} x{c}; PTTL x{c}");
    cluster.runFor(40);
    late.run();
    require(Long.parseLong(lastReplyOf(run.requests.getLast())) > 890, "time has moved");
  }
}
