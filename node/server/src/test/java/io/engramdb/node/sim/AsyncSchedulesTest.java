package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Fixed interleavings with async connections. Each begins with a fresh lease. */
class AsyncSchedulesTest {
  private static final long MAX_LAG_MS = 100;

  /** Enough for a reply that waits for nothing. */
  private static final long MOMENT_MS = 15;

  private final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  private final SimNode primary = world.node("n1");
  private final SimNode second = world.node("n2");

  AsyncSchedulesTest() {
    world.allowAsync(MAX_LAG_MS);
    world.startAll();
    world.promote(primary);
    renewLease();
  }

  private void renewLease() {
    assertEquals("+OK", sync().call("SET", "x", "committed"));
  }

  private TestClient sync() {
    return new TestClient(world, primary);
  }

  private TestClient async() {
    TestClient client = sync();
    assertEquals("+OK", client.call("CLIENT", "DURABILITY", "ASYNC"));
    client.replies().clear();
    return client;
  }

  private void stallCommits(boolean stalled) {
    world.log().stallDisk("n2", stalled);
    world.log().stallDisk("n3", stalled);
  }

  /** Sends a pipeline, in which a comma separates commands, and returns the replies so far. */
  private List<Object> send(TestClient client, String pipeline) {
    for (String command : pipeline.split(", ", -1)) {
      client.send(command.split(" ", -1));
    }
    world.runFor(MOMENT_MS);
    return client.replies();
  }

  private void awaitCommits() {
    stallCommits(false);
    assertTrue(world.runUntil(primary.shard()::isDrained, 1_000));
    world.runFor(MOMENT_MS);
    assertEquals(List.of(), world.violations());
  }

  private void awaitFollowing(SimNode node) {
    assertTrue(world.runUntil(() -> node.shard().state() == ShardState.FOLLOWING, 8_000));
    world.runFor(MOMENT_MS);
  }

  @Test
  void onlyAsyncConnectionsSeeUncommittedWrites() {
    TestClient writer = async();
    TestClient asyncReader = async();
    TestClient syncReader = sync();
    stallCommits(true);
    assertEquals(List.of("+OK", "early"), send(writer, "SET k early, GET k"));
    assertEquals(List.of("early"), send(asyncReader, "GET k"));
    assertEquals(List.of("committed"), send(syncReader, "GET x, GET k"));
    assertEquals(SimReply.NIL, new TestClient(world, second).call("GET", "k"));
    awaitCommits();
    assertEquals(List.of("committed", "early"), syncReader.replies());
  }

  @Test
  void transactionsAndScriptsAreAnsweredEarly() {
    TestClient client = async();
    stallCommits(true);
    assertEquals(
        List.of("+OK", "+QUEUED", List.of("1"), "2"),
        send(client, "MULTI, INCR n, EXEC, EVAL return(redis.call('incr','n')) 0"));
  }

  @Test
  void aBlockedClientIsAnsweredAtItsOwnLevel() {
    TestClient asyncTaker = async();
    TestClient syncTaker = sync();
    send(asyncTaker, "BLPOP jobs 0");
    send(syncTaker, "BLPOP jobs 0");
    stallCommits(true);
    assertEquals(List.of("2"), send(async(), "RPUSH jobs a b"));
    assertEquals(List.of(List.of("jobs", "a")), asyncTaker.replies());
    assertEquals(List.of(), syncTaker.replies());
    awaitCommits();
    assertEquals(List.of(List.of("jobs", "b")), syncTaker.replies());
  }

  @Test
  void eachRequestOfAPipelineKeepsItsLevel() {
    TestClient client = async();
    stallCommits(true);
    String pipeline = "INCR n, CLIENT DURABILITY SYNC, INCR n, CLIENT DURABILITY ASYNC, INCR n";
    assertEquals(List.of("1", "+OK"), send(client, pipeline));
    awaitCommits();
    assertEquals(List.of("1", "+OK", "2", "+OK", "3"), client.replies());
  }

  @Test
  void repliesWaitForTheirCommitBeyondTheMaximumLag() {
    TestClient client = async();
    stallCommits(true);
    // The oldest effect is another connection's.
    send(sync(), "SET old 1");
    assertEquals(List.of("1"), send(client, "INCR n"));
    world.runFor(MAX_LAG_MS - 2 * MOMENT_MS + 1);
    assertEquals(List.of("1"), send(client, "INCR n"));
    assertTrue(primary.shard().lease().isValid(primary.scheduler().nanoTime()));
    awaitCommits();
    assertEquals(List.of("1", "2"), client.replies());
  }

  @Test
  void aDeposedPrimaryAcknowledgesNothing() {
    TestClient client = async();
    world.log().isolate("n1");
    world.promote(second);
    assertEquals(ShardState.LEADING, primary.shard().state());
    assertEquals(List.of(), send(client, "SET x lost, GET x"));
  }

  @Test
  void aDemotionClosesOnlyConnectionsThatMayHaveLostSomething() {
    TestClient confirmed = async();
    TestClient writer = async();
    TestClient reader = async();
    assertEquals("+OK", confirmed.call("SET", "kept", "1"));
    assertEquals("0", confirmed.call("WAIT", "0", "0"));
    world.log().isolate("n1");
    assertEquals(List.of("+OK", "+OK"), send(writer, "SET x lost, CLIENT DURABILITY SYNC"));
    assertEquals(List.of("lost"), send(reader, "GET x"));
    world.promote(second);
    world.log().heal();
    awaitFollowing(primary);
    assertTrue(writer.isDisconnected());
    assertTrue(reader.isDisconnected());
    assertEquals("committed", confirmed.call("GET", "x"));
    assertEquals("1", confirmed.call("GET", "kept"));
  }

  @Test
  void everyFormOfWaitAnswersAfterTheCommit() {
    requireCommitBefore("WAIT 0 0");
    requireCommitBefore("WAIT 1 1");
    requireCommitBefore("WAITAOF 0 0 0");
    requireCommitBefore("WAITAOF 1 1 1");
    requireCommitBefore("CLIENT DURABILITY SYNC, WAIT 0 0");
    requireCommitBefore("MULTI, WAIT 0 0, EXEC");
    requireCommitBefore("EVAL return(redis.call('wait',0,0)) 0");
  }

  @Test
  void usersFunctionsAndMigratedKeysAreAlwaysSync() {
    requireCommitBefore("ACL SETUSER bob on");
    requireCommitBefore("SCRIPT LOAD return");
    requireCommitBefore("FUNCTION FLUSH");
    requireCommitBefore("MULTI, SET k v, SCRIPT FLUSH, EXEC");
    requireCommitBefore("RESTORE k 0 damaged");
  }

  /** After an early reply, the last command of the pipeline is answered only after the commit. */
  private void requireCommitBefore(String pipeline) {
    renewLease();
    TestClient client = async();
    int commands = pipeline.split(", ", -1).length;
    stallCommits(true);
    assertEquals(List.of("+OK"), send(client, "SET early 1"));
    assertEquals(commands, send(client, pipeline).size(), pipeline);
    awaitCommits();
    assertEquals(commands + 1, client.replies().size(), pipeline);
  }

  @Test
  void aPauseIsConfirmedWhenTheWritesOfAllConnectionsAreCommitted() {
    TestClient writer = async();
    TestClient manager = sync();
    stallCommits(true);
    assertEquals(List.of("+OK"), send(writer, "SET early 1"));
    assertEquals(List.of(), send(manager, "CLIENT PAUSE 1000 WRITE"));
    awaitCommits();
    assertEquals(List.of("+OK"), manager.replies());
  }

  @Test
  void aPlannedFailoverLosesNothing() {
    TestClient client = async();
    assertEquals("+OK", client.call("SET", "x", "early"));
    assertFalse(primary.shard().isDrained());
    assertTrue(primary.durable().handOver("n2", 1_000, _ -> {}));
    awaitFollowing(primary);
    assertEquals("early", new TestClient(world, second).call("GET", "x"));
    assertFalse(client.isDisconnected());
  }

  @Test
  void aStopWaitsForEarlyRepliesAndSendsNoMore() {
    TestClient client = async();
    AtomicBoolean settled = new AtomicBoolean();
    stallCommits(true);
    assertEquals(List.of("1"), send(client, "INCR n"));
    primary.shard().lossWindow().close(() -> settled.set(true));
    assertEquals(List.of("1"), send(client, "INCR n"));
    assertFalse(settled.get());
    awaitCommits();
    assertTrue(settled.get());
  }

  @Test
  void oneAppendCarriesManyWritesOfAnUnpipelinedClient() {
    TestClient client = async();
    long before = primary.shard().metrics().recordsAppended;
    for (int i = 1; i <= 200; i++) {
      assertEquals(Integer.toString(i), client.call("INCR", "n"));
    }
    long records = primary.shard().metrics().recordsAppended - before;
    assertTrue(records < 30, records + " records");
    // Nobody waits for the last one.
    awaitCommits();
  }

  @Test
  void aRecordThatSomebodyWaitsForIsNotDelayed() {
    for (String request : List.of("GET n", "SET other 1")) {
      awaitCommits();
      assertEquals("+OK", async().call("SET", "n", "1"));
      long before = primary.shard().metrics().recordsAppended;
      sync().send(request.split(" ", -1));
      assertTrue(world.runUntil(() -> primary.shard().metrics().recordsAppended > before, 2));
    }
  }

  @Test
  void aSnapshotBeginsAmidAsyncWrites() {
    TestClient client = async();
    AtomicBoolean sent = new AtomicBoolean();
    client.call("INCR", "n");
    primary.shard().whenSent(() -> sent.set(true));
    client.call("INCR", "n");
    assertTrue(sent.get());
  }
}
