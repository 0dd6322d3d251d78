package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.DurableFiles;
import io.engramdb.snapshot.objects.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps durable what a member needs for its next start, whoever has written it. Key files and
 * included configuration files are synced where they are read. One thread.
 */
@NullMarked
final class StartFiles {
  private static final Logger LOG = LoggerFactory.getLogger(StartFiles.class);

  private static final List<String> DIRECTIVES =
      List.of(
          "aclfile",
          "cluster-secret-file",
          "tls-cert-file",
          "tls-key-file",
          "tls-ca-cert-file",
          "tls-cluster-ca-cert-file",
          "tls-client-cert-file",
          "tls-client-key-file");

  /** The kernel has written older files by itself. */
  private static final Duration WRITEBACK_LIMIT = Duration.ofHours(1);

  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final Configuration configuration;
  private Map<Path, String> versions = Map.of();
  private long checkedNs = System.nanoTime();

  private StartFiles(Configuration configuration) {
    this.configuration = configuration;
  }

  /** Call it before the member votes. Its directory may have just been created or copied. */
  static StartFiles sync(Configuration configuration) throws IOException {
    StartFiles files = new StartFiles(configuration);
    files.syncChanged();
    Path directory = Path.of(configuration.text("dir"));
    DurableFiles.syncPath(directory);
    syncTree(directory.resolve(StorageNames.LOG_DIRECTORY));
    syncTree(directory.resolve(StorageNames.SNAPSHOT_DIRECTORY));
    return files;
  }

  private static void syncTree(Path directory) throws IOException {
    Instant recent = Instant.now().minus(WRITEBACK_LIMIT);
    for (Path path : Volumes.walk(directory)) {
      try {
        if ((Files.isRegularFile(path) || Files.isDirectory(path))
            && ((FileTime) Files.getAttribute(path, "unix:ctime")).toInstant().isAfter(recent)) {
          DurableFiles.sync(path);
        }
      } catch (NoSuchFileException _) {
        // Another process uses the directory, which the log reports.
      }
    }
  }

  /** Syncs the files that have changed. Call it periodically. */
  void follow() {
    if (System.nanoTime() - checkedNs >= INTERVAL_NS) {
      checkedNs = System.nanoTime();
      try {
        syncChanged();
      } catch (IOException | InvalidPathException e) {
        LOG.warn("A power cut may lose a file that the next start needs: {}", e.getMessage());
      }
    }
  }

  private void syncChanged() throws IOException {
    Map<Path, String> current = new HashMap<>();
    Stream.concat(
            Stream.ofNullable(configuration.file()),
            DIRECTIVES.stream()
                .map(configuration::text)
                .filter(name -> !name.isEmpty())
                .map(Path::of))
        .forEach(file -> current.put(file, DurableFiles.version(file)));
    for (Map.Entry<Path, String> file : current.entrySet()) {
      if (!file.getValue().equals(versions.get(file.getKey()))) {
        DurableFiles.syncPath(file.getKey());
      }
    }
    versions = current;
  }
}
