package io.engramdb.node.server;

import static io.engramdb.node.server.Documents.bulks;
import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** JSON documents in snapshots, on flash, on replicas and in several shards. */
@NullMarked
@Tag("long")
@Timeout(180)
class JsonDurabilityTest {
  /** So many elements are too many to encode on the shard thread, or to send in one piece. */
  private static final int LARGE = 600_000;

  private static final List<Integer> SHARD = List.of(0, 1, 2);

  @TempDir Path root;

  @Test
  void snapshotsAndFlashKeepDocumentsWhateverTheLimitsAreLater() throws Exception {
    String digest;
    try (LoneNode node = Documents.start(root)) {
      digest = editDuringSnapshot(node);
    }
    try (LoneNode node =
        Documents.start(root, "--flash-size", "64mb", "--flash-spill-all", "yes")) {
      assertEquals(digest, node.client.ask("DEBUG DIGEST"), "replay must start from old values");
      node.await("flash", fields -> Long.parseLong(fields.get("tier_flash_items")) == 4);
      long reads = node.number("flash", "flash_reads");
      check(node.client, "TYPE small; JSON.SET new $ 1; JSON.DEL new", "+ReJSON-RL|+OK|:1|");
      assertEquals(reads, node.number("flash", "flash_reads"), "replacing needs no read");
      check(node.client, "JSON.MGET edited untouched .[0]", "*2|" + bulks("1", "0"));
      assertTrue(node.number("flash", "flash_reads") > reads);
      digest = editDuringSnapshot(node);
    }
    try (LoneNode node =
        Documents.start(root, "--json.max-document-size", "1", "--json.max-path-limit", "1")) {
      assertEquals(digest, node.client.ask("DEBUG DIGEST"));
      check(node.client, "JSON.GET small", bulks("[[1.50],2]"));
    }
  }

  /** A restart applies the edits twice if the snapshot has seen them. */
  private static String editDuringSnapshot(LoneNode node) throws IOException {
    for (String key : List.of("edited", "renamed", "untouched", "deleted")) {
      Documents.setZeros(node.client, key, LARGE);
    }
    check(node.client, "JSON.SET small $ [[1.50]]", "+OK|");
    long saves = node.number("persistence", "rdb_saves");
    check(
        node.client,
        "BGSAVE; JSON.ARRAPPEND small . 2; RENAME renamed new; JSON.DEL deleted;"
            + " JSON.NUMINCRBY edited .[0] 1; JSON.ARRPOP new",
        "+Background saving started|:2|+OK|:1|" + bulks("1", "0"));
    node.await("persistence", fields -> Long.parseLong(fields.get("rdb_saves")) > saves);
    return node.client.ask("DEBUG DIGEST");
  }

  @Test
  void replicasApplyEditsAndTakeOver() throws Exception {
    try (TestCluster cluster = new TestCluster(root, SHARD.size())) {
      for (int node : SHARD) {
        cluster.start(node, SHARD, "cluster-enabled yes", "enable-debug-command yes");
      }
      int first = cluster.primary();
      int second = (first + 1) % SHARD.size();
      cluster.await(first, "MODULE LIST", "ReJSON");
      RespSocket client = cluster.endpoint(second);
      Documents.setZeros(client, "a", LARGE);
      check(client, "JSON.MSET a $[0] 5 b $ {}; JSON.MERGE b $.n 0.1", "+OK|+OK|");
      String script = "return redis.call('JSON.NUMINCRBY','b','.n',0.5)";
      assertEquals(bulks("0.6"), Documents.ask(client, "EVAL", script, "1", "b"));
      checkContains(client, "MULTI; JSON.DEL a $[1:]; JSON.ARRAPPEND a . 6; EXEC", ":2|");

      RespSocket replica = cluster.direct(second);
      String digest = cluster.direct(first).ask("DEBUG DIGEST");
      Eventually.holds("equal digests", () -> replica.ask("DEBUG DIGEST").equals(digest));
      check(replica, "READONLY; JSON.GET a", "+OK|" + bulks("[5,6]"));
      checkContains(replica, "JSON.DEL a", "-MOVED");

      cluster.stop(first);
      cluster.primary();
      Eventually.holds("a new primary", () -> client.ask("JSON.GET a").equals(bulks("[5,6]")));
      check(client, "JSON.NUMMULTBY b .n 2", bulks("1.2"));
    }
  }

  @Test
  void theEndpointSplitsCommandsAndSlotsMove() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      cluster.startShards("0-8191", "8192-16383");
      cluster.await(0, "MODULE LIST", "ReJSON");
      cluster.await(1, "MODULE LIST", "ReJSON");
      RespSocket client = cluster.endpoint(0);
      splitCommands(client);
      checkContains(cluster.direct(0), "JSON.MGET b c $", "-CROSSSLOT");

      Documents.setZeros(client, "{b}large", LARGE);
      check(client, "EXPIRE {b}large 1000; JSON.SET b $ []", ":1|+OK|");
      check(client, "CONFIG SET json.max-document-size 1mb", "+OK|");
      FutureTask<Boolean> move = new FutureTask<>(() -> cluster.move("b", 1));
      Thread.ofPlatform().start(move);
      int count = 0;
      do {
        count++;
        check(
            client,
            "JSON.ARRAPPEND b . 1; JSON.ARRTRIM {b}large . 1 -1",
            String.format(Locale.ROOT, ":%d|:%d|", count, LARGE - count));
      } while (!move.isDone());
      assertTrue(move.get());
      check(
          cluster.direct(1),
          "JSON.ARRLEN b; JSON.ARRLEN {b}large; PERSIST {b}large",
          String.format(Locale.ROOT, ":%d|:%d|:1|", count, LARGE - count));
    }
  }

  /** The key a is on one shard, and b and c are in two slots of the other. */
  private static void splitCommands(RespSocket client) throws IOException {
    check(client, "JSON.MSET a $ [1] b $ [2] c $ [3] a $[0] 4; SET s x", "+OK|+OK|");
    check(
        client,
        "JSON.MGET c absent a s b .[0]",
        "*5|" + bulks("3") + "$-1|" + bulks("4") + "$-1|" + bulks("2"));
    checkContains(client, "JSON.MGET a b $[", "-SYNTAXERR");
    checkContains(client, "JSON.MSET a $ 1 b $ 2 c", "-ERR wrong number");
    check(client, "JSON.MGET a b .", "*2|" + bulks("[4]", "[2]"));

    // The failing slot is unchanged, wherever it is in the request.
    checkContains(client, "JSON.MSET a $ 5 b $ 5 {b}x $ [", "-SYNTAXERR");
    checkContains(client, "JSON.MSET b $ 6 b $.no.parent 6 a $ 6", "-NONEXISTENT");
    check(client, "JSON.MGET a b .", "*2|" + bulks("6", "[2]"));
  }
}
