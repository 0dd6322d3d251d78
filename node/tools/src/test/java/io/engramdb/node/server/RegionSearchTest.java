package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.server.RegionClusters.Cluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search in a group of regions. */
@Tag("long")
class RegionSearchTest {
  @Test
  void searchIndexesFollowRemoteAndLateWrites(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster one = regions.start(1, 1);
      Cluster two = regions.start(2, 1);
      regions.link();
      for (Cluster cluster : List.of(one, two)) {
        assertEquals("+OK|", cluster.ask("FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC"));
      }
      one.ask("HSET d:a n 1; HSET d:b n 1; HSET d:c n 1");
      regions.await("FT.SEARCH i \"@n:[1 1]\" LIMIT 0 0", "*1|:3|");
      one.cut();
      two.cut();
      one.ask("HINCRBY d:a n 2; DEL d:b");
      two.ask("HINCRBY d:a n 4");
      one.heal();
      two.heal();
      regions.await("FT.SEARCH i \"@n:[7 7]\" NOCONTENT", "*2|:1|$3|d:a|");
      regions.await("FT.SEARCH i \"@n:[1 1]\" NOCONTENT", "*2|:1|$3|d:c|");
    }
  }
}
