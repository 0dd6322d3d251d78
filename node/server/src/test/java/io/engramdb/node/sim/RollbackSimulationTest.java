package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Random runs in which scripts overwrite the checked keys and are then aborted. */
@NullMarked
class RollbackSimulationTest {
  private static final int SEEDS = Integer.getInteger("sim.rollback.seeds", 8);
  private static final long SPAN_MS = 5_000;
  private static final long MS = 1_000_000;
  private static final String SCRIPT =
      "redis.call('mset', 'r0', 'aborted:', 'r1', 'aborted:', 'p1', 'aborted')"
          + " return string.rep('v', 2e9)";

  private int transfers;

  @Test
  void nothingAbortedIsReadAndNothingAcknowledgedIsLost() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimRun run = new SimRun(seed, SPAN_MS, (_, log) -> log);
      SimWorld world = run.world();
      Random random = new Random(seed);
      if (seed % 4 == 0) {
        world.spillAll();
      }
      // Rebuilds end before, during and after the transfer.
      world.nodes().forEach(node -> node.slowRebuilds(400 + random.nextInt(500)));
      for (long atMs = 0; atMs < SPAN_MS; atMs += 10) {
        boolean aborts = random.nextInt(40) == 0;
        world.log().schedule(atMs * MS, () -> step(world, aborts));
      }
      assertEquals(List.of(), run.run(), "seed " + seed);
    }
    assertTrue(transfers > 0, "no run transferred leadership during a rollback");
  }

  private void step(SimWorld world, boolean aborts) {
    SimNode primary = world.leading();
    if (aborts && primary != null) {
      new TestClient(world, primary).send("EVAL", SCRIPT, "0");
    }
    for (SimNode node : world.nodes()) {
      if (node.shard().state() == ShardState.ROLLING_BACK && node.durable().isHandingOver()) {
        transfers++;
      }
    }
  }
}
