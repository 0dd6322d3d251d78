package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three regions is away, while the others take more writes than their memory could hold. */
@NullMarked
@Tag("long")
class RegionOutageTest {
  private static final String[] SMALL = {"maxmemory 12mb", "maxmemory-policy noeviction"};
  private static final int KEYS = 500;

  private final OutageLoad load = new OutageLoad(KEYS);

  @Test
  void itConvergesAcrossSlotMovesFailoversAndRestarts(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster sharded = regions.start(2, 1, SMALL);
      Cluster replicated = regions.start(1, 3, SMALL);
      Cluster absent = regions.start(1, 1, SMALL);
      regions.link();
      regions.awaitStable();
      absent.cut();
      load.run(port(absent, 0), 60);
      absent.stop(0);

      writeInBoth(port(sharded, 0), port(replicated, 0), 120);
      int primary = replicated.primary(0);
      assertNotEquals("0", replicated.info(primary).get("history_spilled_keys"));
      awaitEqual(port(sharded, 0), port(replicated, 0));

      sharded.move(new SlotSet.Range(0, 5000), 1);
      replicated.stop(primary);
      int successor = replicated.primary(0);
      writeInBoth(port(sharded, 0), port(replicated, successor), 40);
      sharded.restart(1);
      replicated.start(primary);
      awaitEqual(port(sharded, 0), port(replicated, successor));

      absent.start(0);
      absent.heal();
      until(
          "keys wait for the log",
          () -> sharded.info(1).get("history_waiting_keys"),
          count -> !"0".equals(count));
      sharded.move(new SlotSet.Range(3000, 4000), 0);
      load.run(port(sharded, 0), 20);
      regions.awaitStable();
      load.check(port(sharded, 0), port(replicated, successor), port(absent, 0));
      assertEquals("0", sharded.info(1).get("history_spilled_keys"));
    }
  }

  private static int port(Cluster cluster, int node) {
    return cluster.nodes.endpointPort(node);
  }

  private void writeInBoth(int firstPort, int secondPort, int rounds) throws Exception {
    FutureTask<Boolean> other = new FutureTask<>(() -> write(secondPort, rounds));
    Thread.ofPlatform().start(other);
    write(firstPort, rounds);
    other.get();
  }

  private boolean write(int port, int rounds) throws IOException {
    load.run(port, rounds);
    return true;
  }

  private void awaitEqual(int firstPort, int secondPort) throws Exception {
    until(
        "the present regions agree",
        () -> load.read(firstPort).equals(load.read(secondPort)),
        equal -> equal);
  }
}
