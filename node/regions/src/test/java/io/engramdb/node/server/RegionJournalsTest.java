package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Journals on real nodes. All keys are in slot 3300. */
@NullMarked
@Tag("long")
class RegionJournalsTest {
  private static final String READ =
      "GETRANGE {b}large 4000000 -1; HMGET {b}hash f g; JSON.GET {b}json; EXISTS {b}deleted;"
          + " DBSIZE";

  @Test
  void journalsSurviveSnapshotsAndASlotMove(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster moving = regions.start(2, 1);
      Cluster earlier = regions.start(1, 1);
      regions.link();
      earlier.ask("SETRANGE {b}large 4000000 x; HSET {b}hash f 1 g 2; JSON.SET {b}json $ [1]");
      regions.await(READ, "$1|x|*2|$1|1|$1|2|$3|[1]|:0|:3|");
      moving.cut();
      earlier.cut();
      moving.awaitInfo(0, "peer_2_state", "down");
      earlier.ask(
          "APPEND {b}large a; HSET {b}hash f 10; JSON.ARRAPPEND {b}json $ 2; INCR {b}deleted");
      long writtenMs = System.currentTimeMillis();
      RegionClusters.until("time passes", System::currentTimeMillis, now -> now > writtenMs + 10);
      moving.ask(
          "APPEND {b}large b; HINCRBY {b}hash f 1; JSON.ARRAPPEND {b}json $ 3; DEL {b}deleted");

      restartFromSnapshot(moving, 0);
      moving.move(new SlotSet.Range(3000, 4000), 1);
      moving.awaitInfo(0, "journals", "0");
      restartFromSnapshot(moving, 1);
      moving.heal();
      earlier.heal();
      regions.await(READ, "$3|xab|*2|$2|11|$1|2|$7|[1,2,3]|:0|:3|");
      regions.awaitStable();
    }
  }

  private static void restartFromSnapshot(Cluster cluster, int node) throws Exception {
    assertEquals("+OK|", cluster.direct(node, "SAVE"));
    cluster.restart(node);
    cluster.primary(node);
    cluster.awaitInfo(node, "journals", "4");
  }
}
