package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;

import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Key b is on shard 0, a is on shard 1, and shard 2 has no slots. */
@Tag("cluster")
class SearchEndpointTest {
  @Test
  void searchCoversAllShardsFromAnyNode(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      cluster.startShards("0-8191", "8192-16383", "\"\"");
      RespSocket client = cluster.endpoint(0);
      RespSocket withoutSlots = cluster.direct(2);
      for (int node = 0; node < 3; node++) {
        cluster.await(node, "MODULE LIST", "search");
      }
      check(client, "FT.CREATE i SCHEMA n NUMERIC; HSET a n 1; HSET b n 2", "+OK|:1|:1|");
      cluster.awaitLatestVersion();
      // The script's first run changes the documents of shard 0, and is undone.
      String script =
          "redis.call('del', 'b') redis.call('hset', '{b}new', 'n', 3) redis.call('flushall')";
      checkContains(client, "EVAL \"" + script + "\" 1 b", "-CROSSSLOT");
      String search = "FT.SEARCH i * NOCONTENT SORTBY n DESC";
      for (RespSocket any : List.of(client, cluster.direct(1), withoutSlots)) {
        check(any, search, "*3|:2|$1|b|$1|a|");
        checkContains(any, "FT.INFO i", "+num_docs|:2|");
        checkContains(any, "MULTI; " + search + "; EXEC", "-CROSSSLOT");
      }
      String page = withoutSlots.ask("FT.AGGREGATE i * SORTBY 1 @n WITHCURSOR COUNT 1");
      checkContains(client, "FT.CURSOR READ i " + SearchReplies.cursor(page), "*2|$1|n|$1|2|");
      check(withoutSlots, "FT.DROPINDEX i DD", "+OK|");
      check(client, "DBSIZE; FT.INFO i", ":0|-Unknown index name|");
    }
  }
}
