package io.engramdb.node.server;

import static io.engramdb.node.server.SearchReplies.cursor;
import static io.engramdb.node.server.SearchReplies.strings;
import static io.engramdb.node.server.SearchReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A streaming cursor returns each document once, although shards change between its pages. */
@NullMarked
@Tag("long")
class SearchCursorFaultsTest {
  /** More than a cursor computes at once. */
  private static final int DOCUMENTS = 1100;

  @Test
  void aCursorOutlivesSlotMovesAndFailovers(@TempDir Path root) throws Exception {
    try (SearchCluster cluster = new SearchCluster(root)) {
      cluster.start();
      cluster.nodes.await(0, "INFO catalog", "feature_version:" + FeatureVersion.LATEST.number());
      SearchCluster.Client client = cluster.new Client(1);
      client.read(words("FT.CREATE", "i", "SCHEMA", "n", "NUMERIC"));
      List<String> keys = IntStream.range(0, DOCUMENTS).mapToObj(n -> "d:" + n).sorted().toList();
      for (String key : keys) {
        client.write(words("HSET", key, "n", 1));
      }
      String page =
          cluster.nodes.direct(0).ask("FT.AGGREGATE i * LOAD 1 __key WITHCURSOR COUNT 201");
      List<String> found = new ArrayList<>(strings(page));
      Random faults = new Random(1);
      for (int read = 0; cursor(page) != 0; read++) {
        switch (read) {
          case 0, 3 -> cluster.moveSlots(faults);
          case 1 -> cluster.kill(1);
          case 2 -> cluster.handOver(0);
          default -> {}
        }
        page = client.read(words("FT.CURSOR", "READ", "i", cursor(page)));
        found.addAll(strings(page));
      }
      found.removeIf("__key"::equals);
      assertEquals(keys, found);
    }
  }

  @Test
  void aForwardedReadWaitsAsLongAsItsTimeout(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      cluster.startShards("0-8191", "8192-16383", "\"\"");
      RespSocket owner = cluster.endpoint(0);
      cluster.await(0, "INFO catalog", "feature_version:" + FeatureVersion.LATEST.number());
      assertEquals("+OK|", owner.ask("FT.CREATE i SCHEMA n NUMERIC"));
      for (int n = 0; n < DOCUMENTS; n++) {
        assertEquals(":1|", owner.ask("HSET d:" + n + " n 1"));
      }
      long id = cursor(cluster.direct(0).ask("FT.AGGREGATE i * WITHCURSOR COUNT 1 TIMEOUT 14000"));
      RespSocket forwarder = cluster.direct(2);

      Semaphore resume = cluster.node(1).stall();
      try {
        forwarder.send("FT.CURSOR READ i " + id + " COUNT 9\r\n");
        long dueNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(11);
        Eventually.holds("the shard has been away for long", () -> System.nanoTime() - dueNs > 0);
      } finally {
        resume.release();
      }
      assertEquals(id, cursor(forwarder.reply()));
    }
  }
}
