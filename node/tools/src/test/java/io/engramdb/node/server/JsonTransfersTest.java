package io.engramdb.node.server;

import static io.engramdb.node.server.Documents.bulks;
import static io.engramdb.node.server.Pipelines.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.feature.Features;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.rdb.ModuleDecoder;
import io.engramdb.node.restore.PointInTime;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.PlainExport;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.tool.KnownModules;
import io.engramdb.snapshot.tool.RdbDump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** JSON documents on their ways to archives, exports and other servers. */
@NullMarked
@Tag("long")
@Timeout(180)
class JsonTransfersTest {
  @TempDir Path root;

  /** Restores {@code [1,2]} from CBOR, which only the newest RedisJSON could load. */
  private static void restoreCbor(RespSocket client, String key) throws IOException {
    ModuleData data =
        new ModuleData("ReJSON-RL", 4, List.of(new ModuleData.Blob(new byte[] {-126, 1, 2})));
    byte[] payload =
        DumpPayload.encode(RdbVersion.REDIS_8_8, false, to -> to.module(new RdbKey(), data));
    assertEquals("+OK|", Tallies.restore(client, key, new String(payload, ISO_8859_1)));
  }

  private static void assertDumpHas(String part, Path file, KnownModules known) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbDump.dump(file, RdbDump.Order.KEY, ModulePolicy.FAIL, known, out);
    assertTrue(out.toString(ISO_8859_1).contains(part), () -> out.toString(ISO_8859_1));
  }

  @Test
  void aPointInTimeAndAnExportHoldTheText() throws Exception {
    String url = "file:" + root.resolve("store");
    long index;
    try (LoneNode node =
        Documents.start(
            root.resolve("node"), "--snapshot-store", url, "--archive-interval-ms", "200")) {
      restoreCbor(node.client, "a");
      check(node.client, "JSON.ARRAPPEND a . 3.50", ":3|");
      index = node.number("raft", "raft_applied_index");
      check(node.client, "JSON.DEL a $[0]; SAVE", ":1|+OK|");
      long nowSeconds = System.currentTimeMillis() / 1000;
      node.await(
          "persistence", fields -> Long.parseLong(fields.get("archive_covered_time")) > nowSeconds);
    }
    Path past = root.resolve("past.rdb");
    Path export = root.resolve("export.rdb");
    try (SnapshotStore store = SnapshotStore.open(StoreUrl.parse(url))) {
      RestorePlan plan = new RestorePlanner(store, null).plan(new RestoreTarget.Index(index));
      PointInTime.write(store, plan, null, past, ReadWatcher.NONE, Features.installed());
      SnapshotDirectory local = SnapshotDirectory.open(root.resolve("node/snapshots"));
      SnapshotManifest saved = local.list().getFirst();
      StoredSnapshot stored = store.publish(SnapshotSeries.MANUAL, saved, local.file(saved));
      PlainExport.write(store, stored, RdbVersion.REDIS_7_2, export);
    }
    assertDumpHas(
        "\"value\":[1,2,3.50]}", past, new ModuleDecoder(Features.installed().valueTypes()));
    String text = Base64.getEncoder().encodeToString("[2,3.50]".getBytes(ISO_8859_1));
    assertDumpHas(
        "{\"encoding\":3,\"items\":[[\"string\",\"" + text + "\"]]}", export, "ReJSON-RL"::equals);
  }

  @Test
  void aReplicaAndAnImportFollowEdits() throws Exception {
    try (LoneNode source = Documents.start(root.resolve("source"));
        LoneNode replica = Documents.start(root.resolve("replica"));
        LoneNode target = Documents.start(root.resolve("target"))) {
      Documents.setZeros(source.client, "large", 600_000);
      check(replica.client, "CONFIG SET json.max-document-size 1 json.max-path-limit 1", "+OK|");
      check(replica.client, "REPLICAOF 127.0.0.1 " + source.port, "+OK|");
      try (ImportProcess work =
          ImportProcess.start(
              root, "redis://127.0.0.1:" + source.port, "--to", "127.0.0.1:" + target.port)) {
        work.awaitLine("following the source");
        replica.await("replication", fields -> "up".equals(fields.get("master_link_status")));
        restoreCbor(source.client, "a");
        check(source.client, "EXPIREAT a 4000000000; JSON.SET b $ 1 NX", ":1|+OK|");
        check(source.client, "JSON.MSET a $ [[]] large $[5] 1 a $[0] [7]", "+OK|");
        check(source.client, "JSON.NUMINCRBY large .[5] 0.5", bulks("1.5"));
        String digest = source.client.ask("DEBUG DIGEST");
        for (LoneNode follower : List.of(replica, target)) {
          follower.awaitReply("DEBUG DIGEST", digest::equals);
          check(follower.client, "JSON.GET a; EXPIRETIME a", bulks("[[7]]") + ":4000000000|");
        }
      }
    }
  }
}
