package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A current replica takes over while a long rollback runs. All times are virtual. */
@NullMarked
class RollbackFailoverTest {
  private static final long REBUILD_MS = 6000;
  private static final long TAKEOVER_MS = 1000;
  private static final String EXCEEDS_EFFECT_LIMIT =
      "redis.call('set', 'x', 'aborted')"
          + " for i = 1, 20 do redis.pcall('set', 'big', string.rep('v', 100000)) end";
  private static final String EXCEEDS_LUA_MEMORY =
      "redis.call('set', 'x', 'aborted') return string.rep('v', 2e9)";

  private final SimWorld world = SimWorld.plain(7);
  private final SimNode first = world.node("n1");

  @BeforeEach
  void start() {
    world.nodes().forEach(node -> node.slowRebuilds(REBUILD_MS));
    world.log().forceElection("n1");
    await(() -> first.shard().state() == ShardState.LEADING);
    assertEquals("+OK", client(first).call("SET", "x", "before"));
  }

  @AfterEach
  void noNodeKeepsAnAbortedWrite() {
    world.healAll();
    await(
        () ->
            world.leading() != null
                && world.nodes().stream().allMatch(node -> node.shard().state().showsData()));
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
    world.nodes().forEach(node -> assertEquals("before", client(node).call("GET", "x")));
  }

  @ParameterizedTest
  @ValueSource(strings = {EXCEEDS_EFFECT_LIMIT, EXCEEDS_LUA_MEMORY})
  void replicaTakesOverAfterAScript(String script) {
    TestClient worker = client(first);
    worker.send("BLPOP", "jobs", "0");
    worker.send("SET", "x", "pipelined");
    world.runFor(10);
    assertTrue(String.valueOf(client(first).call("EVAL", script, "0")).startsWith("-OOM"));
    TestClient reader = client(first);
    reader.send("GET", "x");

    SimNode successor = awaitTakeover(first);
    assertEquals("+OK", client(successor).call("SET", "y", "after"));
    assertEquals(ShardState.TAINTED, first.shard().state());
    assertTrue(reader.replies().toString().startsWith("[-LOADING") && reader.isDisconnected());
    assertTrue(worker.replies().isEmpty() && worker.isDisconnected());
    assertEquals(0, first.durable().handOverCount());
  }

  @Test
  void replicaTakesOverAfterATransaction() {
    TestClient client = client(first);
    client.call("MULTI");
    client.call("SET", "queued", "1");
    client.call("EVAL", EXCEEDS_EFFECT_LIMIT, "0");
    assertTrue(String.valueOf(client.call("EXEC")).startsWith("-EXECABORT"));
    assertEquals("1", client(awaitTakeover(first)).call("DBSIZE"));
  }

  @Test
  void earlierWritesAreAcknowledgedFirst() {
    List.of("n2", "n3").forEach(name -> world.log().stallDisk(name, true));
    TestClient writer = client(first);
    // Only some parts of the first are in the log, and the second shares the script's record.
    writer.send("SET", "split", "v".repeat(1_500_000));
    writer.send("SET", "small", "v");
    world.runFor(10);
    abortScript(first);
    world.runFor(50);
    assertEquals(List.of(), writer.replies());
    List.of("n2", "n3").forEach(name -> world.log().stallDisk(name, false));

    TestClient reader = client(awaitTakeover(first));
    assertEquals(List.of("+OK", "+OK"), writer.replies());
    assertEquals("1500000", reader.call("STRLEN", "split"));
    assertEquals("v", reader.call("GET", "small"));
  }

  @Test
  void shortRebuildsKeepThePrimaryEvenInARow() {
    first.slowRebuilds(200);
    long epoch = first.shard().pipeline().epoch();
    for (int i = 0; i < 6; i++) {
      abortScript(first);
    }
    awaitRebuildInPlace(epoch);
  }

  @Test
  void replicasThatStoreButDoNotApplyAreNotChosen() {
    long epoch = first.shard().pipeline().epoch();
    List.of("n2", "n3").forEach(name -> world.log().stallApply(name, true));
    client(first).call("SET", "unapplied", "1");
    abortScript(first);
    awaitRebuildInPlace(epoch);
  }

  @Test
  void aReplicaTakesOverOnceItHasCaughtUp() {
    List.of("n2", "n3").forEach(name -> world.log().stallApply(name, true));
    client(first).call("SET", "unapplied", "1");
    abortScript(first);
    world.runFor(2000);
    world.log().stallApply("n3", false);
    assertSame(world.node("n3"), awaitTakeover(first));
  }

  @Test
  void aStoppedReplicaIsNotChosen() {
    world.runFor(500);
    world.node("n2").crash();
    abortScript(first);
    assertSame(world.node("n3"), awaitTakeover(first));
  }

  @Test
  void repeatedAbortsUseUpTheReplicasAndThenWaitForTheFirstRebuild() {
    abortScript(first);
    SimNode second = awaitTakeover(first);
    abortScript(second);
    SimNode third = awaitTakeover(second);
    assertNotSame(first, third);
    abortScript(third);
    await(() -> world.leading() != null);
    assertSame(first, world.leading());
  }

  @Test
  void theOtherReplicaIsTriedAfterAFailedTransfer() {
    abortScript(first);
    await(() -> first.durable().isHandingOver());
    world.node("n2").crash();
    world.node("n3").crash();
    world.start(world.node("n3"));
    await(() -> world.leading() != null);
    assertSame(world.node("n3"), world.leading());
  }

  @ParameterizedTest
  @ValueSource(longs = {1000, REBUILD_MS})
  void theRebuildContinuesInPlaceAfterAFailedTransfer(long rebuildMs) {
    first.slowRebuilds(rebuildMs);
    long epoch = first.shard().pipeline().epoch();
    world.log().stallApply("n3", true);
    client(first).call("SET", "unapplied", "1");
    TestClient worker = client(first);
    worker.send("BLPOP", "jobs", "0");
    abortScript(first);
    await(() -> first.durable().isHandingOver());
    world.node("n2").crash();
    // Held until the transfer has failed, even if the rebuild ends before that.
    TestClient writer = client(first);
    writer.send("RPUSH", "jobs", "job");

    awaitRebuildInPlace(epoch);
    world.runFor(100);
    assertEquals(List.of("1"), writer.replies());
    assertEquals(List.of(List.of("jobs", "job")), worker.replies());
  }

  @Test
  void anOperatorCanTransferLeadershipDuringARollback() {
    abortScript(first);
    assertTrue(first.durable().handOver("n3", 1000, _ -> {}));
    assertFalse(first.durable().handOver("n2", 1000, _ -> {}));
    assertSame(world.node("n3"), awaitTakeover(first));
  }

  private void abortScript(SimNode node) {
    String reply = String.valueOf(client(node).call("EVAL", EXCEEDS_EFFECT_LIMIT, "0"));
    assertTrue(reply.startsWith("-OOM"), reply);
    assertEquals(ShardState.ROLLING_BACK, node.shard().state());
  }

  private SimNode awaitTakeover(SimNode former) {
    assertTrue(world.runUntil(() -> world.leading() != null, TAKEOVER_MS), world::states);
    assertTrue(former.durable().isRebuilding() || former.shard().state().leads());
    return Objects.requireNonNull(world.leading());
  }

  private void awaitRebuildInPlace(long epoch) {
    await(() -> world.leading() != null);
    assertSame(first, world.leading());
    assertEquals(epoch, first.shard().pipeline().epoch());
  }

  private void await(BooleanSupplier condition) {
    assertTrue(
        world.runUntil(condition, 4 * REBUILD_MS), () -> world.states() + world.violations());
  }

  private TestClient client(SimNode node) {
    return new TestClient(world, node);
  }
}
