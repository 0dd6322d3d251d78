package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.server.RegionClusters.Cluster;
import java.nio.file.Path;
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
      String create = "FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC";
      assertEquals(
          "+OK|+QUEUED|+QUEUED|+QUEUED|*3|+OK|:1|*1|:1|",
          one.ask("MULTI; " + create + "; HSET d:a n 1; FT.SEARCH i * LIMIT 0 0; EXEC"));
      regions.await("EXISTS d:a", ":1|");
      assertEquals("+OK|", two.ask(create));
      one.ask("FT.SUGADD s a 1 PAYLOAD p; FT.SUGADD s a 1 INCR; FT.SUGADD s b 1");
      regions.await("FT.SUGGET s \"\" WITHPAYLOADS", "*4|$1|a|$1|p|$1|b|$-1|");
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
