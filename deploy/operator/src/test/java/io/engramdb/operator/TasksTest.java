package io.engramdb.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.StorageNames;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.time.LogTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TasksTest {
  @TempDir Path root;

  @Test
  void eachShardRestoresItsOwnSlotsOrNothing() throws IOException {
    Inventory inventory =
        SampleClusters.planned(
            "shards: 2, tls: {enabled: false}, restore: {from: ['s3://bucket']}");
    Path rdb = root.resolve("dump.rdb");
    // The key b is in the first half of the slots, and a and d are in the second.
    String content = "REDIS0009\0\1a\1x\0\1b\1x\0\1d\1x\377" + "\0".repeat(8);
    for (int shard = 0; shard < 2; shard++) {
      Path volume = root.resolve("volume-" + shard);
      Files.createDirectories(volume.resolve("lost+found"));
      String[] command = {
        "prepare",
        SampleClusters.writeConfiguration(SampleClusters.pod(inventory, shard), volume).toString(),
        "--restore=file:" + rdb,
        "--time=",
        "--snapshot=",
        "--shared-since=2026-11-22T09:15:00.123Z"
      };
      Files.writeString(rdb, content.substring(0, 16));
      assertEquals(1, OperatorMain.run(command));
      assertFalse(Files.exists(volume.resolve("member")));

      Files.writeString(rdb, content, ISO_8859_1);
      assertEquals(0, OperatorMain.run(command));
      Files.delete(rdb);
      assertEquals(0, OperatorMain.run(command), "a repeated run changes nothing");
      assertTrue(Files.exists(volume.resolve("member/log/identity")));
      assertEquals(
          shard + 1L,
          SnapshotDirectory.open(volume.resolve("member/snapshots")).list().getFirst().keys());
    }
  }

  @Test
  void aTimeThatOccurredTwiceIsRefused() throws IOException {
    // The clock is set back from second 300 to second 100.
    SegmentBuilder log = SegmentBuilder.behind(new UUID(1, 1), new UUID(2, 2), 0, -1, 0, 0, 0);
    long[] times = {1000, 300_000, LogTime.of(1, 100_000), LogTime.of(1, 400_000)};
    for (int i = 0; i < times.length; i++) {
      log.data((byte) 1, 1, i + 1L, times[i], i, new byte[1]);
    }
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(root.resolve("store")))) {
      assertTrue(store.archive().put(log.end(times.length)));
    }
    Inventory inventory =
        SampleClusters.planned("tls: {enabled: false}, restore: {from: ['s3://bucket']}");
    Path volume = Files.createDirectories(root.resolve("volume"));
    Path file = SampleClusters.writeConfiguration(SampleClusters.pod(inventory, 0), volume);
    String from = "--restore=file:" + root.resolve("store");
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    PrintStream standard = System.err;
    System.setErr(new PrintStream(errors, true, ISO_8859_1));
    try {
      assertEquals(1, OperatorMain.run("prepare", "" + file, from, "--time=1970-01-01T00:03:20Z"));
    } finally {
      System.setErr(standard);
    }
    String message = errors.toString(ISO_8859_1).strip();
    assertTrue(message.contains("00:03:20Z occurred more than once"), message);
    assertTrue(message.endsWith("; choose a time outside that period"), message);
    assertFalse(Files.exists(volume.resolve("member")));
  }

  @Test
  void deletingBackupsKeepsManualSnapshotsAndOtherClusters() throws IOException {
    String id = "1".repeat(40);
    UUID own = StorageNames.uuidOf(id);
    Path manual = object("shard-1/manual/" + own);
    Path foreign = object("shard-1/archive/" + new UUID(2, 2));
    object("shard-1/automatic/" + own);
    object("shard-2/archive/" + own);
    assertEquals(0, OperatorMain.run("mark-removed", "file:" + root, "shard-1=5", "shard-2=6"));
    assertEquals(
        0,
        OperatorMain.run(
            "delete-backups", "file:" + root, "shard-1=" + id, "shard-2=" + id, "shard-3=" + id));
    try (Stream<Path> files = Files.walk(root)) {
      assertEquals(
          Set.of(manual, foreign, root.resolve("shard-1/removed-5")),
          files.filter(Files::isRegularFile).collect(Collectors.toSet()));
    }
  }

  private Path object(String folder) throws IOException {
    return Files.writeString(Files.createDirectories(root.resolve(folder)).resolve("object"), "x");
  }
}
