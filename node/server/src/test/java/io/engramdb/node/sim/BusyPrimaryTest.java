package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class BusyPrimaryTest {
  @Test
  void aCommitThatWaitsBehindASlowCommandDoesNotDeposeIt() {
    SimWorld world =
        new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
    SimNode primary = world.node("n1");
    world.startAll();
    world.promote(primary);
    List<String> replicas = List.of("n2", "n3");
    replicas.forEach(name -> world.log().stallDisk(name, true));
    TestClient client = new TestClient(world, primary);
    client.send("SET", "x", "1");
    world.runFor(10);

    // The next tick queues ahead of the notice of the commit.
    primary.scheduler().stall(true);
    world.runFor(150);
    replicas.forEach(name -> world.log().stallDisk(name, false));
    world.runFor(3000);
    primary.scheduler().stall(false);
    world.runFor(10);

    assertEquals(ShardState.LEADING, primary.shard().state());
    assertEquals(List.of("+OK"), client.replies());
  }
}
