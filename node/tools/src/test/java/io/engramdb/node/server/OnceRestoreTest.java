package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.restore.Restore;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore into the middle of transactions across shards, after which all are sent again. */
@NullMarked
@Tag("cluster")
class OnceRestoreTest {
  private static final int TRANSACTIONS = 40;

  @TempDir Path root;

  @Test
  void theRestoredOnesKeepTheirReplyAndTheOthersRun() throws Exception {
    StoreUrl store = StoreUrl.parse("file:" + root.resolve("store"));
    List<String> replies = new ArrayList<>();
    Instant middle = Instant.EPOCH;
    try (TestCluster cluster = new TestCluster(root.resolve("original"), 2)) {
      RespSocket client = start(cluster, store);
      for (int i = 0; i < TRANSACTIONS; i++) {
        middle = i == TRANSACTIONS / 2 ? Instant.now() : middle;
        replies.add(run(client, i));
      }
      for (int node = 0; node < 2; node++) {
        check(cluster.direct(node), "ENGRAM ARCHIVE", "+OK|");
      }
    }
    try (TestCluster cluster = new TestCluster(root.resolve("restored"), 2)) {
      seed(cluster, RestoreRequest.at(store, middle));
      RespSocket client = start(cluster, StoreUrl.parse("file:" + root.resolve("second")));
      int restored = Integer.parseInt(client.ask("INCRBY a 0").replaceAll("\\D", ""));
      assertTrue(restored > 0 && restored < TRANSACTIONS, "restored: " + restored);
      for (int i = 0; i < TRANSACTIONS; i++) {
        String reply = run(client, i);
        assertTrue(reply.startsWith("*4|+OK|:%1$d|:%1$d|".formatted(i + 1)), reply);
        assertEquals(i < restored, reply.equals(replies.get(i)), reply);
      }
    }
  }

  private static String run(RespSocket client, int number) throws IOException {
    return Pipelines.exec(client, "ONCE request" + number + " 600; INCR a; INCR b; TIME");
  }

  private static RespSocket start(TestCluster cluster, StoreUrl store) throws Exception {
    for (int node = 0; node < 2; node++) {
      cluster.start(
          node,
          List.of(node),
          "cluster-enabled yes",
          "cluster-slots " + SlotSet.share(node, 2),
          "snapshot-store " + store.child("shard-" + (node + 1)),
          "snapshot-window \"\"");
    }
    cluster.start();
    for (int node = 0; node < 2; node++) {
      cluster.await(node, "CLUSTER INFO", "cluster_known_nodes:2");
    }
    return cluster.endpoint(0);
  }

  private void seed(TestCluster cluster, RestoreRequest request) throws IOException {
    List<Path> files =
        new Restore(request).fetch(Files.createDirectory(root.resolve("fetched")), _ -> {});
    List<SeedFile.Shard> shards = new ArrayList<>();
    for (int node = 0; node < 2; node++) {
      String id = Integer.toString(node + 1).repeat(40);
      shards.add(
          new SeedFile.Shard(id, SlotSet.share(node, 2), List.of(cluster.node(node).directory)));
    }
    SeedFile.plant(
        files, shards, 1, DataCapacity.ofMemory(64 << 20), ModulePolicy.FAIL, ReadWatcher.NONE);
  }
}
