package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.feature.Features;
import io.engramdb.node.restore.PointInTime;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Index definitions on their way into new clusters. */
@NullMarked
@Tag("long")
@Timeout(180)
class SearchTransfersTest {
  @TempDir Path root;

  /** Has the index {@code i} with the alias {@code a}, and five hashes. */
  static byte[] rediSearchFile() throws IOException {
    try (InputStream in = LoneNode.class.getResourceAsStream("/search/redisearch-2.10.rdb")) {
      return in.readAllBytes();
    }
  }

  private static String seed(TestCluster cluster, List<Path> files, String... slots)
      throws Exception {
    List<SeedFile.Shard> shards = new ArrayList<>();
    for (String range : slots) {
      TestNode node = cluster.addShard(range, 1).getFirst();
      shards.add(new SeedFile.Shard(node.shardId, SlotSet.parse(range), List.of(node.directory)));
    }
    String report =
        SeedFile.plant(
            files, shards, 1, DataCapacity.ofMemory(64 << 20), ModulePolicy.FAIL, ReadWatcher.NONE);
    cluster.start();
    return report;
  }

  private static Path snapshotOf(TestNode node) throws IOException {
    assertEquals("+OK|", node.ask("SAVE"));
    try (Stream<Path> files = Files.list(node.directory.resolve("snapshots"))) {
      return files
          .filter(file -> file.toString().endsWith(".rdb"))
          .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
          .orElseThrow();
    }
  }

  @Test
  void aFileOfRediSearchSeedsTwoShardsWhoseSnapshotsRestoreToOne() throws Exception {
    Path file = Files.write(root.resolve("redisearch.rdb"), rediSearchFile());
    List<Path> snapshots = new ArrayList<>();
    try (TestCluster cluster = new TestCluster(root.resolve("two"))) {
      String report = seed(cluster, List.of(file), "0-8191", "8192-16383");
      assertTrue(report.endsWith(", 1 index definitions"), report);
      for (TestNode node : cluster.nodes()) {
        node.await("FT.SEARCH a @g:{c} NOCONTENT", "*2|:1|$3|d:2|");
      }
      assertEquals(
          "+OK|".repeat(5),
          cluster
              .nodes()
              .getLast()
              .ask(
                  "FT.CREATE j SCHEMA t TEXT PHONETIC dm:en s GEOSHAPE",
                  "FT.SYNUPDATE j striped zebra okapi",
                  "FT.ALIASUPDATE a j",
                  "FT.CREATE gone SCHEMA t TEXT",
                  "FT.DROPINDEX gone"));
      assertEquals(
          ":2|:1|:1|",
          cluster
              .nodes()
              .getLast()
              .ask("FT.DICTADD d a b", "FT.DICTDEL d a", "FT.SUGADD a word 1"));
      for (TestNode node : cluster.nodes()) {
        snapshots.add(snapshotOf(node));
      }
    }
    try (TestCluster cluster = new TestCluster(root.resolve("one"))) {
      seed(cluster, snapshots, "0-16383");
      TestNode node = cluster.nodes().getFirst();
      assertEquals(
          "*2|+i|+j|*1|*2|$1|a|$1|j|*2|:1|$3|d:9|",
          node.ask("FT._LIST", "FT._ALIASLIST", "FT.SEARCH a okapi NOCONTENT"));
      assertEquals("*1|$1|b|*1|$4|word|", node.ask("FT.DICTDUMP d", "FT.SUGGET a w"));
      assertEquals("+OK|*0|", node.ask("FLUSHALL", "FT._LIST"));
    }
  }

  @Test
  void dictionariesSeedEveryShard() throws Exception {
    // Replaces the count in the last record, which has no dictionary. The checksum 0 means none.
    String original = new String(rediSearchFile(), ISO_8859_1);
    String score = "\4\0\0\0\0\0\0\360?";
    String pets = "\2\1\5\5pets\0\2\2\5\4dog\0" + score + "\5\4cat\0" + score;
    String changed =
        original.substring(0, original.length() - 12) + pets + "\0\377" + "\0".repeat(8);
    Path file = Files.write(root.resolve("redisearch.rdb"), changed.getBytes(ISO_8859_1));
    try (TestCluster cluster = new TestCluster(root.resolve("two"))) {
      seed(cluster, List.of(file), "0-8191", "8192-16383");
      assertEquals(":1|", cluster.nodes().getLast().ask("FT.DICTADD pets cat eel"));
      for (TestNode node : cluster.nodes()) {
        assertEquals("*3|$3|cat|$3|dog|$3|eel|", node.ask("FT.DICTDUMP pets"));
      }
    }
  }

  @Test
  void changeCaptureShowsSuggestionsButNoDictionaries() throws Exception {
    try (LoneNode node = new LoneNode(root, "--cluster-enabled", "no")) {
      node.awaitReply("FT.SUGADD s first 1", ":1|"::equals);
      check(node.client, "SAVE; FT.DICTADD d word; FT.SUGADD s second 1", "+OK|:1|:2|");
      String cursor = SearchReplies.strings(node.client.ask("CHANGES START SNAPSHOT")).getFirst();
      StringBuilder events = new StringBuilder();
      for (int reads = 0; reads < 100 && events.indexOf("second") < 0; reads++) {
        String reply = node.client.ask("CHANGES READ " + cursor + " BLOCK 100");
        cursor = SearchReplies.strings(reply).getFirst();
        events.append(reply);
      }
      String all = events.toString();
      assertTrue(all.contains("first") && all.contains("second") && !all.contains("word"), all);
    }
  }

  @Test
  void aPointInTimeBeforeAFlushHasTheIndex() throws Exception {
    String url = "file:" + root.resolve("store");
    long index;
    try (LoneNode node =
        new LoneNode(
            root.resolve("old"),
            "--cluster-enabled",
            "no",
            "--snapshot-store",
            url,
            "--archive-interval-ms",
            "200")) {
      node.awaitReply("FT._LIST", "*0|"::equals);
      check(node.client, "FT.CREATE i SCHEMA t TAG; HSET k t x", "+OK|:1|");
      index = node.number("raft", "raft_applied_index");
      check(node.client, "FLUSHALL; FT._LIST; ENGRAM ARCHIVE", "+OK|*0|+OK|");
    }
    Path past = root.resolve("past.rdb");
    try (SnapshotStore store = SnapshotStore.open(StoreUrl.parse(url))) {
      RestorePlan plan = new RestorePlanner(store, null).plan(new RestoreTarget.Index(index));
      PointInTime.write(store, plan, null, past, ReadWatcher.NONE, Features.installed());
    }
    try (TestCluster cluster = new TestCluster(root.resolve("new"))) {
      seed(cluster, List.of(past), "0-16383");
      assertEquals("*2|:1|$1|k|", cluster.nodes().getFirst().ask("FT.SEARCH i @t:{x} NOCONTENT"));
    }
  }
}
