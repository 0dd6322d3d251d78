package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.durability.ReadBarriers;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.ProgressQuery;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A shard lets its log deliver slowly only while nothing waits for the deliveries. */
@NullMarked
class SlowDeliveryPolicyTest {
  private final SimWorld world =
      new SimWorld(
          7,
          new SimWorld.Shape(3, false, new long[] {250, 250, 250}, new long[3], new int[3]),
          SimOptions.defaults(),
          (_, log) -> log);

  @BeforeEach
  void start() {
    world.startAll();
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> world.node("n1").shard().state() == ShardState.LEADING, 5000));
    world.runFor(500);
  }

  private WatchedTxLog log(String name) {
    return (WatchedTxLog) world.node(name).durable().log();
  }

  @Test
  void onlyAReplicaWithClientsForbidsIt() {
    world.node("n1").shard().metrics().connectedClients = 1;
    world.node("n2").shard().metrics().connectedClients = 1;
    world.runFor(200);
    assertTrue(log("n1").slowDeliveryAllowed);
    assertFalse(log("n2").slowDeliveryAllowed);
    assertTrue(log("n3").slowDeliveryAllowed);
  }

  @Test
  void aReadBarrierExpedites() {
    SimNode replica = world.node("n2");
    ReadBarriers barriers =
        new ReadBarriers(replica.durable(), replica.scheduler(), replica.router(), () -> 2000);
    assertEquals(0, log("n2").expediteCount);
    var _ = barriers.request();
    world.runFor(10);
    assertTrue(log("n2").expediteCount > 0);
  }

  @Test
  void theQueryOfAWaitExpedites() {
    long next = world.node("n2").durable().appliedIndex() + 1;
    ProgressQuery query = ProgressQuery.newBuilder().setIndex(next).build();
    world.node("n1").router().send("n2", ShardMessages.PROGRESS_QUERY, query);
    world.runFor(50);
    assertTrue(log("n2").expediteCount > 0);
    assertEquals(0, log("n3").expediteCount);
  }
}
