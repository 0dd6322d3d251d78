package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An aborted batch leaves no trace on any node, and other clients lose nothing. */
class RollbackTest {

  private static final String EXCEEDS_EFFECT_LIMIT =
      "redis.call('set', 'x', 'half') redis.call('rpush', 'jobs', 'half')"
          + " for i = 1, 20 do redis.pcall('set', 'big', string.rep('v', 100000)) end";

  private final SimWorld world = SimWorld.plain(7);
  private final SimNode primary = world.node("n1");

  @BeforeEach
  void start() {
    world.log().forceElection("n1");
    await(primary, ShardState.LEADING);
    assertEquals("+OK", client().call("SET", "x", "before"));
  }

  @AfterEach
  void replicasAgree() {
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
  }

  @Test
  void uncommittedWritesOfOtherClientsCommitInTheSameEpoch() {
    long epoch = primary.shard().pipeline().epoch();
    TestClient worker = client();
    worker.send("BLPOP", "jobs", "0");
    stallReplicas(true);
    TestClient writer = client();
    for (int i = 0; i < 6; i++) {
      // The last two find no place in flight and share the open record with the script.
      writer.send("SET", "k" + i, i < 4 ? "v".repeat(140_000) : "v");
      world.runFor(5);
    }
    abortScript();
    stallReplicas(false);

    assertEquals("before", client().call("GET", "x"));
    assertEquals("v", client().call("GET", "k5"));
    assertEquals(List.of("+OK", "+OK", "+OK", "+OK", "+OK", "+OK"), writer.replies());
    assertEquals(epoch, primary.shard().pipeline().epoch());
    assertEquals(List.of(), worker.replies());
    assertFalse(worker.isDisconnected());
    client().call("RPUSH", "jobs", "whole");
    world.runFor(50);
    assertEquals(List.of(List.of("jobs", "whole")), worker.replies());
  }

  @Test
  void theWholeTransactionIsDiscarded() {
    TestClient client = client();
    client.call("MULTI");
    client.call("SET", "first", "1");
    client.call("EVAL", EXCEEDS_EFFECT_LIMIT, "0");
    client.call("SET", "last", "1");
    String reply = client.call("EXEC").toString();

    assertTrue(reply.startsWith("-EXECABORT Transaction discarded because of: OOM"), reply);
    assertEquals("before", client.call("GET", "x"));
    assertEquals(1, primary.shard().keyspaces().keyCount());
  }

  @Test
  void demotionBeforeTheRebuildStarts() {
    stallReplicas(true);
    client().send("SET", "undecided", "v");
    world.runFor(5);
    abortScript();
    world.log().isolate("n1");
    stallReplicas(false);
    failOver();
  }

  @Test
  void demotionWhileTheRebuildRuns() {
    abortScript();
    assertTrue(world.runUntil(() -> primary.durable().isRebuilding(), 1_000));
    failOver();
  }

  private void failOver() {
    SimNode successor = world.node("n2");
    world.log().forceElection("n2");
    await(successor, ShardState.LEADING);
    new TestClient(world, successor).call("APPEND", "x", "+after");
    world.log().heal();
    await(primary, ShardState.FOLLOWING);
    world.runFor(1_000);
    assertEquals("before+after", client().call("GET", "x"));
  }

  private void abortScript() {
    String reply = client().call("EVAL", EXCEEDS_EFFECT_LIMIT, "0").toString();
    assertTrue(reply.startsWith("-OOM"), reply);
    assertEquals(ShardState.ROLLING_BACK, primary.shard().state());
  }

  private void stallReplicas(boolean stalled) {
    world.log().stallDisk("n2", stalled);
    world.log().stallDisk("n3", stalled);
  }

  private void await(SimNode node, ShardState state) {
    assertTrue(world.runUntil(() -> node.shard().state() == state, 8_000), world::states);
  }

  private TestClient client() {
    return new TestClient(world, primary);
  }
}
