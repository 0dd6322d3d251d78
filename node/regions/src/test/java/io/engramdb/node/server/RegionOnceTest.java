package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.server.RegionClusters.Cluster;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes through an endpoint: the other region gets their marker, and nothing of their receipts.
 */
@NullMarked
@Tag("cluster")
class RegionOnceTest {
  private static final String ONCE = "MULTI; ONCE {n}m 600; INCR n; EXEC";
  private static final String REPLIES = "+OK|+QUEUED|+QUEUED|*2|+OK|:2|";

  @Test
  void aMarkerHoldsInItsRegionAndInTheOtherOnceItHasArrived(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster first = regions.start(1, 1);
      Cluster second = regions.start(1, 1);
      regions.link();
      regions.awaitStable();
      assertEquals("$-1|:1|", first.ask("GET n; INCR n"));
      assertEquals(REPLIES, first.ask(ONCE));
      assertEquals(REPLIES, first.ask(ONCE));
      regions.await("EXISTS {n}m", ":1|");
      assertEquals(REPLIES, second.ask(ONCE));
      regions.awaitStable();
      regions.await("GET n; DBSIZE", "$1|2|:2|");
      assertEquals(first.ask("PEXPIRETIME {n}m"), second.ask("PEXPIRETIME {n}m"));
    }
  }
}
