package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.v1.SnapshotChunk;
import io.engramdb.snapshot.objects.TemporaryFiles;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Downloads a snapshot, so that the admin API cannot make a member write to a path or URL. */
public final class SnapshotDownload {
  private SnapshotDownload() {}

  public static ClusterAccess.Backup publish(
      AdminClient client, long minIndex, SnapshotStore store, Duration timeout) throws IOException {
    Path file = Files.createTempFile(TemporaryFiles.directory(), "engram-snapshot-", ".rdb");
    file.toFile().deleteOnExit();
    try {
      KeyRing keys = store.stagingKeys();
      SnapshotChunk header = client.createSnapshot(minIndex, file, keys.first(), timeout);
      SnapshotManifest manifest = SnapshotManifest.decode(header.getManifest().toByteArray());
      return new ClusterAccess.Backup(
          store.publish(SnapshotSeries.MANUAL, manifest, FileCipher.content(file, keys)),
          header.getTakenUnixMs());
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
