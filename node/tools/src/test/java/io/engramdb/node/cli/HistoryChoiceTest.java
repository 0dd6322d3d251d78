package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores that several clusters have used: a restore from them. */
class HistoryChoiceTest {
  private static final UUID SHARD = new UUID(1, 2);

  @TempDir Path temp;

  /** Stores a snapshot; returns its path. */
  private String put(String store, UUID incarnation, long index, int keys) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(bytes, RdbVersion.REDIS_7_2, false);
    RdbDigest digest = new RdbDigest();
    writer.header(writer.version());
    for (int i = 0; i < keys; i++) {
      RdbKey key = new RdbKey(0, ("key" + i).getBytes(), RdbKey.NO_EXPIRY);
      writer.string(key, "value".getBytes());
      digest.string(key, "value".getBytes());
    }
    writer.end();
    Path file = Files.write(temp.resolve("file.rdb"), bytes.toByteArray());
    CRC32C sum = new CRC32C();
    sum.update(bytes.toByteArray());
    SnapshotManifest manifest =
        new SnapshotManifest(
            SHARD,
            incarnation,
            1,
            index,
            index,
            index,
            0,
            250,
            keys,
            digest.value(),
            bytes.size(),
            (int) sum.getValue(),
            RdbVersion.REDIS_7_2,
            index);
    try (SnapshotStore open = SnapshotStore.open(StoreUrl.parse(store))) {
      return open.publish(SnapshotSeries.AUTOMATIC, manifest, file).path();
    }
  }

  /** A cluster that was made anew has the old one's shard id, and stores emptiness the next day. */
  @Test
  void theNewestOfSeveralHistoriesIsNotGuessed() throws IOException {
    String store = "file:" + temp.resolve("store");
    put(store, new UUID(3, 4), 1000, 1);
    String lost = put(store, new UUID(3, 4), 2000, 2);
    CommandRun only = CommandRun.of("up", "--restore", store, "--dry-run");
    assertEquals(ExitCode.OK, only.code(), only::toString);
    assertTrue(only.out().contains(lost), only::toString);

    String anew = put(store, new UUID(5, 6), 3000, 0);
    CommandRun several = CommandRun.of("up", "--restore", store, "--dry-run");
    assertEquals(ExitCode.FAILED, several.code(), several::toString);
    assertEquals(
        List.of(
            "  1970-01-01T00:00:03Z, 0 keys, history since 1970-01-01T00:00:03Z:"
                + " --restore-snapshot "
                + anew,
            "  1970-01-01T00:00:02Z, 2 keys, history since 1970-01-01T00:00:01Z:"
                + " --restore-snapshot "
                + lost),
        several.err().lines().skip(1).toList());
    CommandRun chosen =
        CommandRun.of("up", "--restore", store, "--dry-run", "--restore-snapshot", lost);
    assertEquals(ExitCode.OK, chosen.code(), chosen::toString);
    assertTrue(chosen.out().contains(lost), chosen::toString);
    for (String command : List.of("copy", "export")) {
      CommandRun other =
          CommandRun.of("snapshot", command, store, "newest", "file:" + temp.resolve("x.rdb"));
      assertEquals(ExitCode.FAILED, other.code(), other::toString);
      assertTrue(other.err().endsWith(": " + lost + System.lineSeparator()), other::toString);
    }
  }

  @Test
  void whoVerifiesASnapshotLeavesWordForTheMembers() throws IOException {
    String store = "file:" + temp.resolve("store");
    String path = put(store, new UUID(3, 4), 1000, 1);
    assertEquals(ExitCode.OK, CommandRun.of("snapshot", "verify", store).code());
    assertTrue(Files.exists(temp.resolve("store").resolve(path + ".verified")));
    assertEquals(ExitCode.OK, CommandRun.of("snapshot", "delete", store, path).code());
    assertTrue(Files.notExists(temp.resolve("store").resolve(path + ".verified")));
  }
}
