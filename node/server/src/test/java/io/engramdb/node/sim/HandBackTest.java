package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.clock.ClockMonitor;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.sim.SimOptions;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that cannot lead gives way to one that becomes ready later. */
class HandBackTest {
  private final SimWorld world = newWorld();
  private int transfersToRefuse;

  private SimWorld newWorld() {
    SimOptions.Span quick = new SimOptions.Span(100_000, 1_000_000);
    SimOptions.Span election = new SimOptions.Span(300_000_000, 600_000_000);
    SimOptions options = new SimOptions(quick, quick, quick, election, 75_000_000, 64, true);
    return new SimWorld(7, SimWorld.Shape.plain(), options, (_, log) -> refusingTransfers(log));
  }

  private TxLog refusingTransfers(TxLog log) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("transferLeadership") && transfersToRefuse > 0) {
            transfersToRefuse--;
            return CompletableFuture.failedFuture(new IOException("the leader is not ready"));
          }
          return method.invoke(log, arguments);
        };
    return (TxLog)
        Proxy.newProxyInstance(TxLog.class.getClassLoader(), new Class<?>[] {TxLog.class}, handler);
  }

  @ParameterizedTest
  @CsvSource({"1, 2000", "4, 9000"})
  void nodeThatCannotLeadRepeatsATransferThatFailed(int failures, long withinMs) {
    world.startAll();
    assertTrue(world.runUntil(() -> world.leading() != null, 20_000));
    SimNode primary = world.leading();
    SimNode lagging = world.nodes().stream().filter(node -> node != primary).findFirst().get();
    world.log().stallApply(lagging.name(), true);
    assertEquals("+OK", new TestClient(world, primary).call("SET", "k", "1"));
    transfersToRefuse = failures;

    world.log().forceElection(lagging.name());
    assertTrue(world.runUntil(() -> world.leading() == null, 1_000));

    assertTrue(world.runUntil(() -> world.leading() != null, withinMs), world::states);
    assertEquals(0, transfersToRefuse);
    assertEquals(List.of(), world.violations());
  }

  @Test
  void nodeThatHasLaggedLeadsAtOnceIfAQuorumConfirmsItsClock() {
    world.startAll();
    assertTrue(world.runUntil(() -> world.leading() != null, 20_000));
    world.nodes().forEach(this::monitorClock);
    SimNode primary = world.leading();
    SimNode replica = world.nodes().stream().filter(node -> node != primary).findFirst().get();
    replica.scheduler().stall(true);
    assertEquals("+OK", new TestClient(world, primary).call("SET", "k", "1"));
    primary.scheduler().stall(true);
    world.runFor(8_000);
    replica.scheduler().stall(false);
    world.runFor(1_200);

    world.log().forceElection(replica.name());

    assertTrue(world.runUntil(() -> replica.shard().state().leads(), 1_000), world::states);
  }

  @Test
  void nodeThatLagsKeepsItsElectionWhileTheOthersLoad() {
    world.startAll();
    assertTrue(world.runUntil(() -> world.leading() != null, 20_000));
    SimNode primary = world.leading();
    List<SimNode> replicas = world.nodes().stream().filter(node -> node != primary).toList();
    SimNode lagging = replicas.get(0);
    SimNode loading = replicas.get(1);
    loading.crash();
    world.log().stallApply(lagging.name(), true);
    assertEquals("+OK", new TestClient(world, primary).call("SET", "k", "1"));
    world.start(loading);
    world.log().stallApply(loading.name(), true);
    world.runFor(500);
    assertEquals(ShardState.LOADING, loading.shard().state());
    primary.crash();

    world.log().forceElection(lagging.name());
    assertTrue(world.runUntil(() -> lagging.durable().log().status().leading(), 1_000));
    long term = lagging.durable().log().status().term();
    for (int i = 0; i < 30; i++) {
      lagging.refreshReplicaProgress();
      world.runFor(100);
    }
    assertEquals(term, lagging.durable().log().status().term(), world::states);

    world.log().stallApply(loading.name(), false);
    for (int i = 0; i < 15; i++) {
      lagging.refreshReplicaProgress();
      world.runFor(100);
    }
    assertEquals(loading, world.leading(), world::states);
    assertEquals(List.of(), world.violations());
  }

  private void monitorClock(SimNode node) {
    List<String> voters = world.nodes().stream().map(SimNode::name).toList();
    ClockMonitor monitor =
        new ClockMonitor(node.shard(), node.scheduler(), node.router(), node.name(), () -> voters);
    node.durable().checkPromotions(monitor);
    poll(node, monitor);
  }

  private static void poll(SimNode node, ClockMonitor monitor) {
    monitor.poll();
    node.scheduler().schedule(() -> poll(node, monitor), 100);
  }

  @Test
  void nodeThatIsReadyLeadsAfterTheFirstTransfersWereInVain() {
    world.startAll();
    assertTrue(world.runUntil(() -> world.leading() != null, 20_000));
    SimNode primary = world.leading();
    List<String> others =
        world.nodes().stream().filter(node -> node != primary).map(SimNode::name).toList();
    for (String name : others) {
      assertTrue(
          world.runUntil(() -> world.node(name).shard().state() == ShardState.FOLLOWING, 1_000));
      world.log().stallApply(name, true);
    }
    assertEquals("+OK", new TestClient(world, primary).call("SET", "k", "1"));
    primary.crash();
    world.runFor(16_000);
    assertNull(world.leading());

    for (SimNode node : world.nodes()) {
      if (node != primary && node.shard().state() == ShardState.FOLLOWING) {
        world.log().stallApply(node.name(), false);
      }
    }

    // The ready node has heard only old records, so it first doubts its clock and declines thrice.
    assertTrue(world.runUntil(() -> world.leading() != null, 30_000), world::states);
    assertEquals(List.of(), world.violations());
  }
}
