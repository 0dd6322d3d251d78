package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.example.ScrollFeature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A value of twice the value limit, and of a tool's whole heap, on real servers. */
@NullMarked
@Tag("long")
@Timeout(180)
class LargeValueTransfersTest {
  private static final long HEAP_BYTES = 120 << 20;
  private static final int PAGES = (40 << 20) / ScrollFeature.PAGE_BYTES;
  private static final String TOOL_HEAP = "40m";
  private static final int PIPELINE = 32;
  private static final String DEBUG = "enable-debug-command yes";
  private static final String DIGEST = "DEBUG DIGEST-VALUE b";

  @TempDir Path root;

  private TestCluster cluster(String name, int nodes) {
    TestCluster cluster = new TestCluster(root.resolve(name), nodes, HEAP_BYTES);
    cluster.features = Features.installed().with(new ScrollFeature());
    return cluster;
  }

  /** Starts the first node, and waits until it takes the feature's writes. */
  private static RespSocket start(TestCluster cluster, String... directives) throws Exception {
    cluster.start(0, List.of(0), directives);
    cluster.await(0, "SCROLL.SET {b}absent 0 x", "no such key");
    return cluster.direct(0);
  }

  /** Creates the key b, and returns its digest. */
  private static String fill(RespSocket client) throws IOException {
    for (int first = 0; first < PAGES; first += PIPELINE) {
      for (int i = first; i < first + PIPELINE; i++) {
        client.send("SCROLL.APPEND b " + ScrollFeature.page(i) + "\r\n");
      }
      for (int i = first; i < first + PIPELINE; i++) {
        assertEquals(":" + (i + 1) + "|", client.reply());
      }
    }
    check(client, "EXPIRE b 10000", ":1|");
    return client.ask(DIGEST);
  }

  /** Edits a page until the task is done, and returns the last text. */
  private static String editDuring(RespSocket client, Callable<?> work) throws Exception {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().start(task);
    int edits = 0;
    do {
      check(client, "SCROLL.SET b 7 edit" + ++edits, "+OK|");
    } while (!task.isDone());
    task.get();
    return "|edit" + edits + "|";
  }

  private static void checkEdited(RespSocket client, String edit, String digest)
      throws IOException {
    checkContains(client, "SCROLL.GET b 7", edit);
    check(client, "SCROLL.SET b 7 " + ScrollFeature.page(7), "+OK|");
    assertEquals(digest, client.ask(DIGEST));
  }

  @Test
  void itSurvivesASnapshotARestartAndASlotMoveWhileItIsEdited() throws Exception {
    String[] first = {
      DEBUG,
      "cluster-enabled yes",
      "cluster-slots 0-8191",
      "flash-size 128mb",
      "flash-spill-all yes"
    };
    try (TestCluster cluster = cluster("shards", 2)) {
      cluster.start(1, List.of(1), DEBUG, "cluster-enabled yes", "cluster-slots 8192-16383");
      RespSocket client = start(cluster, first);
      String digest = fill(client);
      checkContains(client, "INFO flash", "tier_flash_items:0");
      checkContains(client, "DUMP b", "too large to be serialized");
      checkContains(client, "MIGRATE 127.0.0.1 " + cluster.node(1).port + " b 0 1000", "too large");
      check(client, "RENAME b {b}other; RENAME {b}other b", "+OK|+OK|");

      RespSocket saver = cluster.direct(0);
      String edit = editDuring(client, () -> save(saver));
      cluster.stop(0);
      checkEdited(start(cluster, first), edit, digest);

      cluster.await(1, "CLUSTER INFO", "cluster_state:ok");
      edit = editDuring(cluster.endpoint(1), () -> cluster.move("b", 1));
      checkEdited(cluster.direct(1), edit, digest);
    }
  }

  private static boolean save(RespSocket client) throws Exception {
    Eventually.holds("a snapshot is saved", () -> client.ask("SAVE").equals("+OK|"));
    return true;
  }

  @Test
  void itIsCheckedImportedAndReplicated() throws Exception {
    InstalledTools tools = new InstalledTools(root, ScrollFeature.class.getName(), TOOL_HEAP);
    try (TestCluster cluster = cluster("source", 1)) {
      RespSocket source = start(cluster, DEBUG, "cluster-enabled no");
      String digest = fill(source);
      save(source);
      assertTrue(tools.run(true, "rdb", "check", newestSnapshot()).contains("1 module values"));

      try (TestCluster other = cluster("target", 1)) {
        RespSocket target = start(other, DEBUG, "cluster-enabled no");
        int port = cluster.node(0).port;
        String[] copy = {
          "import", "redis://127.0.0.1:" + port, "--to", "127.0.0.1:" + other.node(0).port, "--once"
        };
        check(target, "CONFIG SET maxmemory 4mb maxmemory-policy allkeys-lru", "+OK|");
        String output = tools.run(false, copy);
        assertTrue(output.contains("has evicted or deleted the key b"), output);

        check(target, "CONFIG SET maxmemory 60mb; FLUSHALL", "+OK|+OK|");
        tools.run(true, copy);
        assertEquals(digest, target.ask(DIGEST));

        check(target, "FLUSHALL; REPLICAOF 127.0.0.1 " + port, "+OK|+OK|");
        other.await(0, "INFO replication", "master_link_status:up");
        assertEquals(digest, target.ask(DIGEST));
      }
    }
  }

  private String newestSnapshot() throws IOException {
    try (Stream<Path> files = Files.list(root.resolve("source/n0/snapshots"))) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".rdb"))
          .max(String::compareTo)
          .orElseThrow();
    }
  }
}
