package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.ColdStore;
import io.engramdb.node.engine.TierStats;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The simulator's runs with every value on flash after each command, and reads of random latency.
 */
@NullMarked
class FlashSimulationTest {

  @Test
  void nothingIsLostOrStale() {
    // Seed 8 changes members, and seed 10 moves slots.
    check(7, 4);
  }

  @Tag("long")
  @Tag("flash")
  @Test
  void manySeeds() {
    check(1, Integer.getInteger("sim.seeds", 112));
  }

  private static void check(int firstSeed, int count) {
    for (int seed = firstSeed; seed < firstSeed + count; seed++) {
      SimRun run = new SimRun(seed, 5_000, (_, log) -> log);
      run.world().spillAll();
      if (seed % 4 == 0) {
        run.changeMembers();
      }
      assertEquals(List.of(), run.run(), "seed " + seed);
      assertEquals(0, stats(run.world().leading()).memoryItems(), "seed " + seed);
      if (seed % 10 == 0) {
        MoveRun moves = new MoveRun(seed);
        moves.shard(0).spillAll();
        moves.shard(1).spillAll();
        assertEquals(List.of(), moves.run(), "slot moves, seed " + seed);
      }
    }
  }

  @Test
  void aReplicaWithAFullDiskLagsAndDeclinesToLead() {
    SimWorld world = startShard();
    SimNode full = world.node("n2");
    full.flash().space = ColdStore.Space.FULL;
    TestClient client = new TestClient(world, world.leading());
    for (int i = 0; i < 40; i++) {
      client.call("SETRANGE", "k" + i, "100000", "v");
    }
    world.runFor(300);
    assertTrue(full.shard().keyspaces().keyCount() < 30);

    world.log().forceElection("n2");
    assertTrue(world.runUntil(() -> full.durable().log().status().leading(), 1_000));
    world.runFor(2_000);
    assertEquals("40", new TestClient(world, world.leading()).call("DBSIZE"));
    full.flash().space = ColdStore.Space.AVAILABLE;
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
  }

  @Test
  void aReplicaPrefetchesForReplay() {
    SimWorld world = startShard();
    TestClient client = new TestClient(world, world.leading());
    client.call("MSET", "a", "1", "b", "1");
    world.runFor(300);
    client.send("INCR", "a");
    client.send("INCR", "b");
    world.runFor(300);
    TierStats replica = stats(world.node("n2"));
    assertEquals(2, replica.reads());
    assertEquals(0, replica.blockingReads());
  }

  private static SimWorld startShard() {
    SimWorld world =
        new SimWorld(1, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
    world.spillAll();
    world.node("n2").limitHeap(4 << 20);
    world.startAll();
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> world.leading() != null, 5_000));
    return world;
  }

  private static TierStats stats(SimNode node) {
    return node.shard().keyspaces().tier().stats();
  }
}
