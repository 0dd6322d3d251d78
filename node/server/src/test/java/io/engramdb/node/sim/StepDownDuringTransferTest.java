package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.sim.SimOptions;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The watchdog demotes a primary that is still draining for a leadership transfer. */
@NullMarked
class StepDownDuringTransferTest {
  @Test
  void aLateCommitSubmitsNoLeaseRelease() {
    SimOptions.Span quick = new SimOptions.Span(100_000, 1_000_000);
    SimOptions.Span afterWatchdog = new SimOptions.Span(4_000_000_000L, 6_000_000_000L);
    SimOptions options = new SimOptions(quick, quick, quick, afterWatchdog, 75_000_000, 64, true);
    SimWorld world =
        new SimWorld(7, SimWorld.Shape.plain(), options, (_, log) -> slowToStepDown(log));
    world.startAll();
    assertTrue(world.runUntil(() -> world.leading() != null, 20_000));
    SimNode primary = world.leading();
    TestClient client = new TestClient(world, primary);
    assertEquals("+OK", client.call("SET", "k", "1"));
    world.nodes().forEach(node -> world.log().stallDisk(node.name(), true));
    client.send("SET", "k", "2");
    world.runFor(20);
    assertTrue(primary.durable().handOver(null, 10_000, _ -> {}));
    assertTrue(world.runUntil(() -> primary.shard().state() == ShardState.RESOLVING, 3000));
    assertEquals(primary.name(), world.log().leader());

    long applied = primary.durable().appliedIndex();
    world.healAll();
    world.runFor(500);
    assertEquals(List.of(), world.violations());
    assertEquals(ShardState.FOLLOWING, primary.shard().state());
    assertEquals(applied + 1, primary.durable().log().status().commitIndex());
  }

  private static TxLog slowToStepDown(TxLog log) {
    return (TxLog)
        Proxy.newProxyInstance(
            TxLog.class.getClassLoader(),
            new Class<?>[] {TxLog.class},
            (_, method, arguments) ->
                method.getName().equals("transferLeadership")
                    ? new CompletableFuture<Void>()
                    : method.invoke(log, arguments));
  }
}
