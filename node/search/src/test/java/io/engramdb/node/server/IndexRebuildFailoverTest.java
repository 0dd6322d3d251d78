package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.shard.IndexRebuilds;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who leads while members rebuild their indexes. The test decides how long a rebuild lasts. */
@NullMarked
@Tag("long")
class IndexRebuildFailoverTest {
  private final Set<String> rebuilding = ConcurrentHashMap.newKeySet();

  @Test
  void aMemberWithItsIndexesLeadsIfThereIsOne(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.features = Features.installed().with(new SlowIndexes());
      List<TestNode> shard = cluster.startReplicatedShard();
      int first = cluster.primary();
      int second = (first + 1) % 3;
      int third = (first + 2) % 3;
      rebuilding.addAll(List.of("n" + second, "n" + third));
      cluster.await(second, "ENGRAM STATUS", "indexing");
      cluster.await(third, "ENGRAM STATUS", "indexing");
      rebuilding.add("n" + first);
      shard.get(first).run("SET k v");
      assertEquals(first, cluster.primary());

      rebuilding.remove("n" + third);
      cluster.await(third, "INFO raft", "raft_state:leading");

      // An election knows nothing of indexes.
      rebuilding.remove("n" + first);
      long term = termOf(shard.get(third));
      shard.get(third).depose("n" + second);
      Eventually.holds(
          "the elected member hands over",
          () -> shard.get(second).isInState("following") && termOf(shard.get(second)) >= term + 2);
      assertNotEquals(second, cluster.primary());
    }
  }

  private static long termOf(TestNode node) {
    return SearchReplies.number(node.ask("INFO raft"), "raft_term:(\\d+)");
  }

  private final class SlowIndexes implements ServerFeature {
    @Override
    public List<CommandFamily> install(Host host) {
      host.shard()
          .indexRebuilds()
          .add(
              new IndexRebuilds.Source() {
                @Override
                public boolean isRebuilding() {
                  return rebuilding.contains(host.status().self().name());
                }

                @Override
                public long readBytes() {
                  return 0;
                }
              });
      return List.of();
    }
  }
}
