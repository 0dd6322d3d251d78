package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.durability.ReadBarriers;
import io.engramdb.node.peer.LaneFormat;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.session.ReplicaReads;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Interleavings in which a replica read is stale or premature without a part of the barrier. */
@NullMarked
@ParameterizedClass
@CsvSource({"CATALOG, CATALOG", "EXTENSIONS, EXTENSIONS", "EXTENSIONS, CATALOG"})
class ReplicaReadsTest {

  /** The clock of n2 is ahead of the primary's, and that of n3 lags. */
  private final SimWorld world =
      new SimWorld(
          7,
          new SimWorld.Shape(
              3, false, new long[] {250, 250, 250}, new long[] {0, 3000, -3000}, new int[3]),
          SimOptions.defaults(),
          (_, log) -> log);

  private final Map<String, MessageRouter> routers = new HashMap<>();
  private final FeatureVersion ofPrimary;
  private final FeatureVersion ofReplicas;
  private int queries;

  /** The versions decide the form of the messages. Replicas learn of a rise later. */
  ReplicaReadsTest(FeatureVersion ofPrimary, FeatureVersion ofReplicas) {
    this.ofPrimary = ofPrimary;
    this.ofReplicas = ofReplicas;
  }

  @BeforeEach
  void start() {
    world.startAll();
    for (SimNode node : world.nodes()) {
      LaneFormat format =
          new LaneFormat.Members(() -> node.name().equals("n1") ? ofPrimary : ofReplicas);
      MessageRouter router =
          MessageRouter.attach(world.log().messages(node.name()), format, node.scheduler());
      routers.put(node.name(), router);
      ReadBarriers own = new ReadBarriers(node.durable(), node.scheduler(), router, () -> 2000);
      node.sessions().serveReplicaReads(new ReplicaReads(own::request, () -> true));
      intercept(node.name(), Runnable::run);
    }
    promote("n1");
    assertEquals("+OK", client("n1").call("SET", "x", "old"));
    world.runFor(300);
  }

  @AfterEach
  void noInvariantWasViolated() {
    assertEquals(List.of(), world.violations());
  }

  /** Passes the delivery of each barrier message for this node to the consumer. */
  private void intercept(String name, Consumer<Runnable> delivery) {
    MessageRouter target = Objects.requireNonNull(routers.get(name));
    world
        .log()
        .messages(name)
        .receive(
            (from, message, done) -> {
              queries += name.equals("n1") ? 1 : 0;
              delivery.accept(() -> target.received(from, message, done));
            });
  }

  private void promote(String name) {
    world.log().forceElection(name);
    assertTrue(world.runUntil(() -> world.node(name).shard().state() == ShardState.LEADING, 5000));
  }

  private TestClient client(String name) {
    return new TestClient(world, world.node(name));
  }

  private TestClient send(String name, String script) {
    TestClient client = client(name);
    for (String command : script.split(";", -1)) {
      client.send(command.split(" ", -1));
    }
    world.runFor(30);
    return client;
  }

  private static void assertRefused(Object reply) {
    assertTrue(reply.toString().startsWith("-TRYAGAIN Linearizable read"), reply.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "GET x|[new]",
        "KEYS y*|[[y]]",
        "MULTI;GET x;EXEC|[+OK, +QUEUED, [new]]",
        "WATCH x;MULTI;GET x;EXEC|[+OK, +OK, +QUEUED, [new]]",
        "EVAL return(redis.call('get','x')) 0|[new]",
        "EVAL_RO return(redis.call('get','x')) 0|[new]"
      })
  void laggingReplicaWaitsForAcknowledgedWrites(String commands, String expected) {
    world.log().stallApply("n2", true);
    assertEquals("+OK", client("n1").call("MSET", "x", "new", "y", "1"));
    TestClient reader = send("n2", commands);
    world.log().stallApply("n2", false);
    world.runFor(200);
    assertEquals(expected, reader.replies().toString());
  }

  @Test
  void barrierIncludesWritesInFlightEvenWithLease() {
    assertEquals("old", client("n1").call("GET", "x"));
    stallReplicaDisks();
    send("n1", "SET x new");
    assertReadWaitsForCommit("new");
  }

  @Test
  void primaryWithoutLeaseOrCommitConfirmsNothing() {
    stallReplicaDisks();
    assertReadWaitsForCommit("old");
  }

  private void stallReplicaDisks() {
    world.log().stallDisk("n2", true);
    world.log().stallDisk("n3", true);
  }

  private void assertReadWaitsForCommit(String value) {
    TestClient reader = send("n2", "GET x");
    assertEquals(List.of(), reader.replies());
    world.healAll();
    world.runFor(200);
    assertEquals(List.of(value), reader.replies());
  }

  @Test
  void lateAnswerDoesNotCoverLaterReads() {
    List<Runnable> answers = new ArrayList<>();
    intercept("n2", answers::add);
    TestClient early = send("n2", "GET x");
    world.runFor(100);
    world.log().stallApply("n2", true);
    assertEquals("+OK", client("n1").call("SET", "x", "new"));
    TestClient late = send("n2", "GET x");
    answers.getFirst().run();
    world.runFor(30);
    assertEquals(List.of("old"), early.replies());
    assertEquals(List.of(), late.replies());
  }

  @Test
  void isolatedReplicaFailsReadsAndDiscardsTransactions() {
    world.log().isolate("n2");
    TestClient reader = send("n2", "MULTI;GET x");
    assertRefused(reader.call("EXEC"));
    assertRefused(reader.call("GET", "x"));
    world.log().heal();
    assertEquals("old", reader.call("GET", "x"));
  }

  @Test
  void primaryThatIgnoresQueriesCausesAnError() {
    intercept("n1", _ -> {});
    assertRefused(client("n2").call("GET", "x"));
  }

  @Test
  void readsWaitThroughFailover() {
    world.node("n1").crash();
    TestClient onSuccessor = send("n2", "GET x");
    TestClient onReplica = send("n3", "GET x");
    promote("n2");
    world.runFor(300);
    assertEquals(List.of("old"), onSuccessor.replies());
    assertEquals(List.of("old"), onReplica.replies());
  }

  @Test
  void expiryFollowsThePrimarysClockAndIsLogged() {
    world.node("n1").shard().limits().backgroundExpiry = false;
    assertEquals("+OK", client("n1").call("SET", "x", "brief", "PX", "1000"));
    assertEquals("brief", client("n2").call("GET", "x"));
    world.runFor(1000);
    assertEquals(SimReply.NIL, client("n3").call("GET", "x"));
    assertEquals(0, world.node("n3").shard().keyspaces().database(0).size());
  }

  @Test
  void unloggedExpiryIsNeverReported() {
    world.node("n1").shard().limits().dataStill = true;
    send("n1", "SET k v PX 100;HSET h f 1 g 2;HPEXPIRE h 100 FIELDS 1 f");
    world.runFor(200);
    assertRefused(client("n2").call("GET", "k"));
    assertRefused(client("n2").call("HGET", "h", "f"));
    assertRefused(client("n2").call("KEYS", "*"));
    assertEquals("old", client("n2").call("GET", "x"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n2", "n3"})
  void blockingTimeoutIgnoresClockSkew(String replica) {
    TestClient reader = send(replica, "XREAD BLOCK 500 STREAMS s 0");
    world.runFor(400);
    assertEquals(0, reader.replies().size());
    world.runFor(300);
    assertEquals(1, reader.replies().size());
  }

  @Test
  void concurrentReadsShareQueries() {
    List<TestClient> readers = Stream.generate(() -> client("n2")).limit(200).toList();
    readers.forEach(reader -> reader.send("GET", "x"));
    world.runFor(200);
    readers.forEach(reader -> assertEquals(List.of("old"), reader.replies()));
    assertTrue(queries <= 3, queries + " queries");
  }
}
