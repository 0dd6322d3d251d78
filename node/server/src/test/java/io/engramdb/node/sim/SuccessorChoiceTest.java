package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both replicas have the whole log on disk, but only one applies it. */
class SuccessorChoiceTest {
  @ParameterizedTest
  @CsvSource({"n2, n3", "n3, n2"})
  void aTransferAvoidsTheBusyReplica(String busy, String idle) {
    SimWorld world = SimWorld.plain(7);
    SimNode primary = world.node("n1");
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> primary.shard().state() == ShardState.LEADING, 20_000));
    world.runFor(500);
    world.log().stallApply(busy, true);
    assertEquals("+OK", new TestClient(world, primary).call("SET", "k", "v"));
    for (int i = 0; i < 6; i++) {
      primary.refreshReplicaProgress();
      world.runFor(100);
    }

    assertTrue(primary.durable().handOver(null, 10_000, _ -> {}));

    assertTrue(world.runUntil(() -> world.node(idle).shard().state() == ShardState.LEADING, 200));
    assertEquals(List.of(), world.violations());
  }

  @ParameterizedTest
  @CsvSource({"n2", "n3"})
  void aTransferPrefersAReplicaThatHasLed(String former) {
    SimWorld world = SimWorld.plain(7);
    world.nodes().forEach(node -> node.shard().keyspaces().features().set(FeatureVersion.LATEST));
    for (String name : List.of(former, "n1")) {
      SimNode node = world.node(name);
      world.log().forceElection(name);
      assertTrue(world.runUntil(() -> node.shard().state() == ShardState.LEADING, 20_000));
      world.runFor(500);
      node.refreshReplicaProgress();
      world.runFor(100);
    }

    assertTrue(world.node("n1").durable().handOver(null, 10_000, _ -> {}));

    assertTrue(world.runUntil(() -> world.node(former).shard().state() == ShardState.LEADING, 200));
    assertEquals(List.of(), world.violations());
  }
}
