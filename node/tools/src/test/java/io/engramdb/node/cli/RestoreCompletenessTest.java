package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.ClusterSeed;
import io.engramdb.node.restore.RemovedShards;
import io.engramdb.node.restore.ShardStores;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.tool.RdbDump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A restore seeds the new cluster with every key, or fails and names the cause. */
@NullMarked
class RestoreCompletenessTest {
  @TempDir Path temp;
  private int clusters;

  /** An RDB file with ten keys. */
  private static byte[] rdb(String keyPrefix) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
    writer.header(writer.version());
    for (int i = 0; i < 10; i++) {
      writer.string(new RdbKey(0, utf8(keyPrefix + i), RdbKey.NO_EXPIRY), new byte[1]);
    }
    writer.end();
    return out.toByteArray();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(gzipped)) {
      out.write(bytes);
    }
    return gzipped.toByteArray();
  }

  private Path write(String name, byte[] bytes) throws IOException {
    Files.createDirectories(temp.resolve(name).getParent());
    return Files.write(temp.resolve(name), bytes);
  }

  private String url(String name) {
    return "file:" + temp + "/" + name;
  }

  /** Seeds two shards in the next folder {@code clusterN}, and returns the output. */
  private String restore(String url) throws IOException, CliException {
    UpCommand up = new UpCommand();
    StringWriter out = new StringWriter();
    new CommandLine(up)
        .setOut(new PrintWriter(out))
        .parseArgs("--shards", "2", "--replicas", "0", "--restore", url);
    ClusterDirectory files =
        new ClusterDirectory(Files.createDirectory(temp.resolve("cluster" + ++clusters)));
    new ClusterSeed(
            files, ClusterPlan.create(up.options.forNewCluster()), ModulePolicy.FAIL, up.output)
        .restore(up.restoring.request());
    return out.toString();
  }

  private String refusal(String url) {
    return assertThrows(AdminException.class, () -> restore(url)).toString();
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  private static String run(int exitCode, String... words) {
    CommandRun run = CommandRun.of(words);
    assertEquals(exitCode, run.code(), run::toString);
    return run.out() + run.err();
  }

  /** Fills the folder {@code store} with the first snapshots of two shards. */
  private void storeOfSeeds(String options) throws Exception {
    restore("file:" + write("dump.rdb", rdb("key")));
    for (String shard : List.of("shard-1", "shard-2")) {
      run(
          0,
          "snapshot",
          "copy",
          url("cluster1/" + shard + "-node-a/snapshots"),
          "newest",
          url("store/" + shard + options));
    }
  }

  @Test
  void filesAreRecognisedByContentAndTheRestIsListed() throws Exception {
    for (String name :
        List.of(
            "V.RDB",
            "redis 8 (1).rdb",
            "dump-2026-12-01T03:00+01:00.rdb",
            "Dec 1, 2026",
            "azure.rdb.gz",
            "gz.rdb")) {
      write("my exports/" + name, name.contains("gz") ? gzip(rdb(name)) : rdb(name));
      assertContains(": 10 keys (", restore(url("my exports/" + name)));
    }
    write("my exports/V.RDB.sha256", new byte[64]);
    write("my exports/appendonlydir/appendonly.aof.manifest", new byte[1]);
    String output = restore(url("my exports"));
    assertContains(": 60 keys (", output);
    assertContains("skipped V.RDB.sha256: not an RDB file", output);
    assertContains("skipped appendonlydir/: a folder", output);
  }

  @ParameterizedTest
  @ValueSource(strings = {"b.rdb", "b.RDB.zst"})
  void anUnreadableExportIsNotSkipped(String name) throws Exception {
    write("exports/a.rdb", rdb("a"));
    write("exports/" + name, new byte[20]);
    assertContains(name + " in ", refusal(url("exports")));
  }

  @Test
  void gzipIsCheckedToItsLastByte() throws Exception {
    byte[] whole = gzip(rdb("a"));
    String file = write("whole.gz", whole).toString();
    assertContains("10 keys", run(0, "rdb", "check", file));
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbDump.dump(Path.of(file), RdbDump.Order.KEY, ModulePolicy.FAIL, dump);
    assertEquals(10, dump.toString(StandardCharsets.UTF_8).lines().count());
    for (int size : new int[] {5, whole.length / 2, whole.length - 1}) {
      assertContains(
          "gzip file is truncated", refusal("file:" + write("cut.gz", Arrays.copyOf(whole, size))));
    }
  }

  @Test
  void dataAfterTheRdbPartIsRefusedButPaddingIsNot() throws Exception {
    assertContains(
        ": 10 keys (", restore("file:" + write("padded.rdb", Arrays.copyOf(rdb("a"), 512))));
    Path aof = write("appendonly.aof", rdb("a"));
    Files.writeString(aof, "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", StandardOpenOption.APPEND);
    assertContains("append-only file", refusal("file:" + aof));
  }

  @Test
  void theFirstSnapshotsOfSeveralShardsKeepAllTheirKeys() throws Exception {
    storeOfSeeds("");
    assertContains(": 10 keys (", restore(url("store")));
  }

  @Test
  void aSeedDoesNotCoverSlotsThatMovedToItsShardLater() throws Exception {
    storeOfSeeds("");
    Files.move(temp.resolve("store/shard-1"), temp.resolve("aside"));
    publishFirstShard(SlotSet.of(0, 8000));
    assertContains("slots 8001-8191 are in none", refusal(url("store")));
  }

  @Test
  void keysThatANewerOwnerOfTheirSlotsSupersedesAreCounted() throws Exception {
    storeOfSeeds("");
    Files.move(temp.resolve("store/shard-1"), temp.resolve("aside"));
    publishFirstShard(SlotSet.ALL);
    assertContains("6 left out because another shard owns", restore(url("store")));
  }

  @Test
  void aMissingLastSeedIsNamed() throws Exception {
    storeOfSeeds("");
    Files.move(temp.resolve("store/shard-2"), temp.resolve("aside"));
    assertContains("no shard with slots 8192-16383", refusal(url("store")));
  }

  private void publishFirstShard(SlotSet owned) throws IOException {
    Path file = temp.resolve("half.rdb");
    try (OutputStream out = Files.newOutputStream(file)) {
      RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
      writer.header(writer.version());
      String slots = String.join(" ", ShardSlots.words(owned, null, null, false));
      writer.aux(utf8("engram-time-ms"), utf8("1"));
      writer.aux(utf8("engram-slots"), utf8(slots));
      writer.end();
    }
    CRC32C sum = new CRC32C();
    sum.update(Files.readAllBytes(file));
    UUID id = new UUID(1, 2);
    SnapshotManifest manifest =
        new SnapshotManifest(
            id,
            id,
            1,
            1,
            1,
            1,
            0,
            250,
            0,
            new RdbDigest().value(),
            Files.size(file),
            (int) sum.getValue(),
            RdbVersion.REDIS_7_2,
            1);
    try (SnapshotStore store = SnapshotStore.open(StoreUrl.parse(url("store/shard-1")))) {
      store.publish(SnapshotSeries.MANUAL, manifest, file);
    }
  }

  @Test
  void aMissingLastShardIsNamed() throws Exception {
    publishFirstShard(SlotSet.of(0, 8191));
    assertContains("no shard with slots 8192-16383", refusal(url("store")));
    assertContains("their keys are not restored", restore(url("store/shard-1")));
  }

  @Test
  void aMissingKeyFileIsNamed() throws Exception {
    String option = "?key-file=" + write("key", new byte[32]);
    storeOfSeeds(option);
    assertContains(": 10 keys (", restore(url("store" + option)));
    assertContains("add the option key-file", refusal(url("store")));
    assertContains("add the option key-file", run(1, "snapshot", "verify", "--all", url("store")));
    assertContains("there is no key file", refusal(url("store" + option + "-lost")));
  }

  @Test
  void aDamagedNewestManifestIsNotPassedOver() throws Exception {
    storeOfSeeds("");
    write("store/shard-2/manual/29990101T000000Z-1.manifest", new byte[9]);
    assertContains("the manifest is damaged; an older one is", refusal(url("store")));
    assertContains("FAILED", run(1, "snapshot", "verify", "--all", url("store")));
  }

  @Test
  void verifyingAnEmptyStoreFails() {
    assertContains("no snapshots", run(1, "snapshot", "verify", "--all", url("")));
  }

  @Test
  void aRemovedShardCountsOnlyForSnapshotsFromBeforeItsRemoval() throws Exception {
    storeOfSeeds("");
    StoreUrl root = StoreUrl.parse(url("store"));
    RemovedShards.mark(root.child("shard-2"), System.currentTimeMillis() + 1000);
    RemovedShards.mark(root.child("shard-3"), 1);
    assertContains(": 10 keys (", restore(url("store")));
    assertEquals(List.of(root.child("shard-1")), ShardStores.of(root));

    write("store/shard-2/removed-1", new byte[1]);
    assertContains("no shard with slots 8192-16383", refusal(url("store")));
  }
}
