package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica restarts within one term, so its own log looks complete. */
class RestartedReplicaTest {
  @Test
  void itIsLoadingUntilItHasWhatTheLeaderHadCommitted() {
    SimOptions.Span quick = new SimOptions.Span(100_000, 1_000_000);
    SimOptions.Span slow = new SimOptions.Span(10_000_000, 20_000_000);
    // Appends of one entry over a slow network make the catch-up take many ticks.
    SimOptions options =
        new SimOptions(
            slow, quick, quick, SimOptions.defaults().electionTimeout(), 75_000_000, 1, false);
    SimWorld world = new SimWorld(3, SimWorld.Shape.plain(), options, (_, log) -> log);
    world.startAll();
    assertTrue(world.runUntil(() -> world.leading() != null, 20_000));
    SimNode primary = world.leading();
    SimNode replica = world.nodes().get(world.nodes().getFirst().equals(primary) ? 1 : 0);
    TestClient client = new TestClient(world, primary);
    assertEquals("+OK", client.call("SET", "version", "old"));
    world.runFor(500);
    replica.crash();
    for (int i = 0; i < 300; i++) {
      assertEquals("+OK", client.call("SET", "version", "new" + i));
    }
    long committed = primary.durable().appliedIndex();

    world.start(replica);

    assertTrue(world.runUntil(() -> replica.shard().state() != ShardState.LOADING, 60_000));
    assertEquals(ShardState.FOLLOWING, replica.shard().state());
    assertEquals(committed, replica.durable().appliedIndex());
    assertEquals(List.of(), world.violations());
  }
}
