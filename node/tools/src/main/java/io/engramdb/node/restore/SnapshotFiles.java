package io.engramdb.node.restore;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ExportWriter;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.TemporaryFiles;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.PlainExport;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Transfers a stored snapshot through a private temporary file. */
public final class SnapshotFiles {

  private interface Transfer<T> {
    T through(Path file) throws IOException;
  }

  private SnapshotFiles() {}

  /** Copies a snapshot into the manual series of another store. */
  public static StoredSnapshot copy(SnapshotStore from, StoredSnapshot snapshot, SnapshotStore to)
      throws IOException {
    return transfer(
        file -> {
          KeyRing keys = from.stagingKeys().and(to.stagingKeys());
          from.download(snapshot, file, ReadWatcher.NONE, keys.first());
          return to.publish(
              SnapshotSeries.MANUAL, snapshot.manifest(), FileCipher.content(file, keys));
        });
  }

  /** Writes a plain RDB file, which must not exist yet, and returns its size in bytes. */
  public static long export(
      SnapshotStore from, StoredSnapshot snapshot, int rdbVersion, StoreUrl to) throws IOException {
    try (ObjectStore target = ObjectStores.open(to.parent())) {
      return transfer(
          file -> {
            ModuleTypes types = Features.installed().valueTypes();
            PlainExport.write(
                from, snapshot, file, out -> ExportWriter.ofFile(out, rdbVersion, types));
            target.put(to.lastName(), Content.of(file), true);
            return Files.size(file);
          });
    } catch (RdbException e) {
      throw new IOException(
          snapshot.path() + " as RDB version " + rdbVersion + ": " + e.getMessage(), e);
    }
  }

  private static <T> T transfer(Transfer<T> transfer) throws IOException {
    Path directory = Files.createTempDirectory(TemporaryFiles.directory(), "engram-snapshot");
    Path file = directory.resolve("snapshot.rdb");
    try {
      return transfer.through(file);
    } finally {
      Files.deleteIfExists(file);
      Files.delete(directory);
    }
  }
}
