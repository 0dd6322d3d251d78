package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.Volumes;
import io.engramdb.txlog.ratis.LogRepair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every server process does for security before it opens its data. */
@NullMarked
final class StartupSecurity {
  private static final Logger LOG = LoggerFactory.getLogger(StartupSecurity.class);
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");

  private StartupSecurity() {}

  static void apply(Configuration configuration) {
    if (!System.getenv().getOrDefault("ENGRAM_PASSWORD", "").isEmpty()) {
      LOG.warn(
          "ENGRAM_PASSWORD is ignored by servers; only command-line tools read it. Set"
              + " requirepass or ENGRAM_REQUIREPASS to require a password");
    }
    if (!configuration.text("data-key-file").isEmpty()) {
      RedactingEncoder.enable();
      CoreDumps.disable();
    }
    // The launcher's umask covers new files. These may come from a restore or an earlier release.
    Path log = Path.of(configuration.text("dir"), LogSettings.LOG_DIRECTORY);
    Path snapshots = log.resolveSibling(StorageNames.SNAPSHOT_DIRECTORY);
    if (LogRepair.isLog(log)) {
      makePrivate(log, Integer.MAX_VALUE);
    }
    if (Files.isDirectory(snapshots)) {
      makePrivate(snapshots, 1);
    }
  }

  private static void makePrivate(Path directory, int depth) {
    try {
      Path root = directory.toRealPath();
      for (Path path :
          Volumes.walk(root, each -> each.getNameCount() - root.getNameCount() <= depth)) {
        if (!Files.isSymbolicLink(path)) {
          Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(path));
          if (permissions.retainAll(OWNER)) {
            Files.setPosixFilePermissions(path, permissions);
          }
        }
      }
    } catch (IOException | UncheckedIOException | UnsupportedOperationException e) {
      LOG.warn("Cannot make everything in {} private to its owner: {}", directory, e.toString());
    }
  }
}
