package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.regions.LostWrites;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists the conflicts of real clusters in this JVM. */
@NullMarked
@Tag("long")
class RegionConflictsTest {
  private final RegionAdmin admin = new RegionAdmin(Duration.ofSeconds(30), _ -> {});

  private LostWrites conflicts(int limit, Cluster... clusters) throws IOException {
    return admin.conflicts(Stream.of(clusters).map(RegionConflictsTest::describe).toList(), limit);
  }

  private static RegionCluster describe(Cluster cluster) {
    int port = cluster.nodes.node(0).port;
    ServerAddress address = new ServerAddress("127.0.0.1", port, false, null, null, null);
    return new RegionCluster("region-" + cluster.id, List.of(address), List.of());
  }

  private static List<String> rows(LostWrites found) {
    return found.conflicts().stream()
        .map(
            each ->
                String.join(
                    " ",
                    new String(each.keyPrefix().array(), US_ASCII),
                    each.lost().command(),
                    each.lost().region(),
                    each.winner().region()))
        .sorted()
        .toList();
  }

  @Test
  void allShardsAreListedAndMissingOnesNamed(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster one = regions.start(1, 1);
      Cluster two = regions.start(2, 1);
      IOException refusal = assertThrows(IOException.class, () -> conflicts(10, one));
      assertTrue(String.valueOf(refusal.getMessage()).endsWith("is no region"), "" + refusal);
      regions.link();
      regions.awaitStable();

      one.cut();
      two.cut();
      one.ask("SET a 1; HSET b f 1; INCR n");
      long writtenMs = System.currentTimeMillis();
      until("time passes", System::currentTimeMillis, nowMs -> nowMs > writtenMs + 200);
      two.ask("SET a 2; HSET b f 2; INCR n");
      one.heal();
      two.heal();
      regions.awaitStable();

      LostWrites all = until("both", () -> conflicts(10, one, two), found -> found.total() == 2);
      assertEquals(List.of("a SET region-1 region-2", "b HSET region-1 region-2"), rows(all));
      assertEquals(List.of(), all.problems());
      assertEquals("1", two.info(0).get("conflicts"));
      assertEquals("0", one.info(0).get("conflicts"));
      assertEquals(1, conflicts(1, one, two).conflicts().size());
      assertEquals(List.of("region-2"), conflicts(10, one).notQueried());

      two.stop(1);
      one.stop(0);
      LostWrites part = conflicts(10, one, two);
      assertEquals(List.of("b HSET region-1 region-2"), rows(part));
      assertTrue(part.problems().getFirst().startsWith("region-1"), part::toString);
      assertTrue(part.problems().getLast().contains("slots 8192-16383 are"), part::toString);
    }
  }
}
