package io.engramdb.node.search.live;

import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.node.search.index.Index;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The saved vector graphs of a member: one file per index, which ends with its checksum. A missing,
 * outdated or damaged file costs only time, so nothing is synced. Index thread, except where noted.
 */
final class GraphFiles {
  private static final Logger LOG = LoggerFactory.getLogger(GraphFiles.class);
  private static final int BUFFER_BYTES = 64 << 10;

  /** The disk is measured once per this many bytes. */
  private static final int STEP_BYTES = 1 << 20;

  private final Path directory;
  private final DiskSpace disk;
  private volatile long snapshotBytes;

  GraphFiles(Path directory, DiskSpace disk) {
    this.directory = directory;
    this.disk = disk;
  }

  /** Whether a graph was ever saved. Any thread. */
  boolean exist() {
    return Files.isDirectory(directory);
  }

  /** Sets the space that files leave to the next snapshot. Any thread. */
  void leaveRoomFor(long bytes) {
    snapshotBytes = bytes;
  }

  private Path fileOf(long id) {
    return directory.resolve("%016x.graph".formatted(id));
  }

  /**
   * Replaces the file of an index.
   *
   * @param pause runs between slices, and may change the index or throw
   * @throws IOException also if the disk has no room to spare
   */
  void save(Index index, Runnable pause) throws IOException {
    if (!exist()) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    Path temporary = directory.resolve("saving.tmp");
    try {
      CRC32C checksum = new CRC32C();
      try (OutputStream file = new GuardedOutput(Files.newOutputStream(temporary));
          DataOutputStream out =
              new DataOutputStream(
                  new BufferedOutputStream(
                      new CheckedOutputStream(file, checksum), BUFFER_BYTES))) {
        index.saveGraphs(out, pause);
        out.flush();
        out.writeInt((int) checksum.getValue());
      }
      Files.move(temporary, fileOf(index.definition().id()), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Loads the file of a new index, if there is a valid one of at most that size. */
  void load(Index index, long maxBytes) {
    Path file = fileOf(index.definition().id());
    try {
      if (Files.exists(file) && Files.size(file) <= maxBytes) {
        verify(file);
        try (DataInputStream in = open(file)) {
          index.loadGraphs(in);
        }
      }
    } catch (IOException e) {
      LOG.warn("Ignoring {}, so its vectors are linked again: {}", file, e.toString());
    }
  }

  private static void verify(Path file) throws IOException {
    CRC32C checksum = new CRC32C();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (DataInputStream in = open(file)) {
      for (long left = Files.size(file) - Integer.BYTES; left > 0; left -= buffer.length) {
        int length = (int) Math.min(left, buffer.length);
        in.readFully(buffer, 0, length);
        checksum.update(buffer, 0, length);
      }
      if (in.readInt() != (int) checksum.getValue()) {
        throw new IOException("its checksum is wrong");
      }
    }
  }

  private static DataInputStream open(Path file) throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
  }

  void delete(long id) {
    delete(fileOf(id));
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("Cannot delete {}: {}", file, e.toString());
    }
  }

  /** Deletes all files but those of these indexes. */
  void retainOnly(List<Long> ids) {
    List<Path> kept = ids.stream().map(this::fileOf).toList();
    if (exist()) {
      try (Stream<Path> files = Files.list(directory)) {
        files.filter(file -> !kept.contains(file)).forEach(GraphFiles::delete);
      } catch (IOException | UncheckedIOException e) {
        LOG.warn("Cannot list {}: {}", directory, e.toString());
      }
    }
  }

  /** Fails before the file takes space that the log or a snapshot needs. */
  private final class GuardedOutput extends FilterOutputStream {
    private long allowedBytes;

    GuardedOutput(OutputStream file) {
      super(file);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      allowedBytes -= length;
      if (allowedBytes < 0) {
        allowedBytes = STEP_BYTES;
        long neededBytes = disk.reserveBytes() + snapshotBytes + length + STEP_BYTES;
        if (disk.measureFreeBytes() < neededBytes) {
          throw new IOException("the disk has no room for it beside the log and a snapshot");
        }
      }
      out.write(bytes, offset, length);
    }
  }
}
