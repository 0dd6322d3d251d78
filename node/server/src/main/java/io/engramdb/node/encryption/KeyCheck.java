package io.engramdb.node.encryption;

import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Finds the keys that a stopped member's files need. It changes nothing. */
public final class KeyCheck {
  final KeyMarker marker;
  final LogKeys log;
  final Map<Path, Long> snapshots;

  /** Refuses a member's {@code dir} unless the ring has all keys that a start needs. */
  public static void require(Path directory, KeyRing keys) throws IOException {
    requireForLog(directory.resolve(StorageNames.LOG_DIRECTORY), keys);
  }

  /** The same for the member that has this log directory. */
  public static void requireForLog(Path logDirectory, KeyRing keys) throws IOException {
    var _ = new KeyCheck(logDirectory, keys, true);
  }

  /**
   * Throws a {@link MissingKeyException} that names the first file without its key.
   *
   * @param trustsMarker whether to skip a log that has only the marker's key. Tools check all
   *     members before each command, and a log may have many gigabytes
   */
  KeyCheck(Path logDirectory, KeyRing keys, boolean trustsMarker) throws IOException {
    marker = KeyMarker.read(logDirectory);
    require(keys, marker.keyId(), "the log in " + logDirectory);
    snapshots = snapshotKeys(logDirectory, "*.rdb");
    for (Map.Entry<Path, Long> each : snapshots.entrySet()) {
      String manifest = each.getKey().getFileName().toString().replace(".rdb", ".manifest");
      if (Files.exists(each.getKey().resolveSibling(manifest))) {
        require(keys, each.getValue(), each.getKey().toString());
      }
    }
    log = new LogKeys(logDirectory);
    if (keys.first() != null && !(trustsMarker && marker.complete())) {
      try {
        log.scan();
      } catch (NoSuchFileException _) {
        // The member runs, so its directory is locked against another start.
      }
      for (Map.Entry<Long, Long> each : log.noted().entrySet()) {
        require(keys, each.getKey(), "entry " + each.getValue() + " of the log in " + logDirectory);
      }
    }
  }

  private static void require(KeyRing keys, long id, String what) throws MissingKeyException {
    if (id != DataKeys.PLAINTEXT) {
      keys.require(id, what);
    }
  }

  /** The key of each matching file in the snapshot directory, except for empty ones. */
  static Map<Path, Long> snapshotKeys(Path logDirectory, String glob) throws IOException {
    Path directory = logDirectory.resolveSibling(StorageNames.SNAPSHOT_DIRECTORY);
    Map<Path, Long> found = new HashMap<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
        for (Path file : files) {
          try {
            if (Files.isRegularFile(file) && Files.size(file) > 0) {
              found.put(file, FileCipher.keyId(file).orElse(DataKeys.PLAINTEXT));
            }
          } catch (NoSuchFileException _) {
            // Deleted or published meanwhile.
          }
        }
      }
    }
    return found;
  }
}
