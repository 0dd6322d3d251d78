package io.engramdb.node.rehearsal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and deletes the private directories of scratch shards. */
public final class ScratchDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectories.class);

  private static final String PREFIX = "engram-scratch-";

  /** A directory exists only while its shard starts, so an older one has been abandoned. */
  private static final Duration MAX_AGE = Duration.ofMinutes(1);

  /** About three times what a scratch shard writes. */
  private static final long MIN_FREE_BYTES = 32L << 20;

  private final List<Path> parents;

  /** Uses the first of these that is in memory, so that no sync competes with the real log. */
  ScratchDirectories(List<Path> parents) {
    this.parents = parents;
  }

  static ScratchDirectories standard() {
    return new ScratchDirectories(
        List.of(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir"))));
  }

  Path create() throws IOException {
    for (Path parent : parents) {
      if (Files.isWritable(parent)
          && parent.toFile().getUsableSpace() >= MIN_FREE_BYTES
          && Files.getFileStore(parent).type().equals("tmpfs")) {
        return Files.createTempDirectory(parent, PREFIX + ProcessHandle.current().pid() + "-");
      }
    }
    throw new IOException("none of " + parents + " is a writable tmpfs with 32 MB free");
  }

  /** Deletes what processes have left that were killed while a scratch shard started. */
  void deleteAbandoned() {
    for (Path parent : parents) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent, PREFIX + "*")) {
        for (Path entry : entries) {
          if (isAbandoned(entry)) {
            delete(entry);
          }
        }
      } catch (IOException | RuntimeException e) {
        LOG.debug("Cannot clean {}", parent, e);
      }
    }
  }

  private static boolean isAbandoned(Path entry) throws IOException {
    String[] numbers = entry.getFileName().toString().substring(PREFIX.length()).split("-", -1);
    if (!numbers[0].matches("[0-9]{1,9}")
        || !Files.getOwner(entry, LinkOption.NOFOLLOW_LINKS)
            .equals(Files.getOwner(Path.of("/proc/self")))) {
      return false;
    }
    long pid = Long.parseLong(numbers[0]);
    Instant changed = Files.getLastModifiedTime(entry, LinkOption.NOFOLLOW_LINKS).toInstant();
    // In a container, each run of the node has the same process ID.
    return pid == ProcessHandle.current().pid()
        || ProcessHandle.of(pid).isEmpty()
        || changed.plus(MAX_AGE).isBefore(Instant.now());
  }

  public static void delete(Path directory) throws IOException {
    if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e);
    }
  }
}
