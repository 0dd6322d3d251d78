package io.engramdb.node.search.live;

import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Xxh3;
import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.schema.StoredDefinition;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The saved indexes of a member: for each, one file with its vector graphs and one with the image
 * of its other structures. A file ends with its checksum. A missing, outdated or damaged file costs
 * only time, so nothing is synced. With a data key, the files are encrypted. Index thread, except
 * where noted.
 */
final class IndexFiles {
  private static final Logger LOG = LoggerFactory.getLogger(IndexFiles.class);
  private static final String TEMPORARY = "saving.tmp";
  private static final int BUFFER_BYTES = 64 << 10;

  /** The disk is measured once per this many bytes. */
  private static final int STEP_BYTES = 1 << 20;

  private final Path directory;
  private final DiskSpace disk;
  private final Supplier<KeyRing> keys;
  private volatile long snapshotBytes;

  IndexFiles(Path directory, DiskSpace disk, Supplier<KeyRing> keys) {
    this.keys = keys;
    this.directory = directory;
    this.disk = disk;
  }

  /** Whether a file was ever saved. Any thread. */
  boolean exist() {
    return Files.isDirectory(directory);
  }

  /** Sets the space that files leave to the next snapshot. Any thread. */
  void leaveRoomFor(long bytes) {
    snapshotBytes = bytes;
  }

  private Path graphsOf(long id) {
    return directory.resolve(String.format(Locale.ROOT, "%016x.graph", id));
  }

  private Path imageOf(long id) {
    return directory.resolve(String.format(Locale.ROOT, "%016x.image", id));
  }

  /**
   * Replaces the graphs of an index.
   *
   * @param pause runs between slices, and may change the index or throw
   * @throws IOException also if the disk has no room to spare
   */
  void saveGraphs(Index index, Runnable pause) throws IOException {
    save(
        graphsOf(index.definition().id()),
        out -> index.saveGraphs(new DataOutputStream(out), pause));
  }

  /** As {@link #saveGraphs}, but the pause must not change the index. */
  void saveImage(Index index, Runnable pause) throws IOException {
    save(
        imageOf(index.definition().id()),
        file -> {
          ImageWriter out = new ImageWriter(file, pause);
          out.writeLong(imageFormat(index.definition()));
          out.writeLong(index.heapBytes());
          index.saveImage(out);
          out.flush();
        });
  }

  /**
   * An image depends on the layout of the structures, the tokenizer and the stemmers, so only the
   * build that wrote it reads it.
   */
  private static long imageFormat(IndexDefinition definition) {
    String format =
        String.join(
            " ",
            BuildInfo.version(),
            BuildInfo.id(),
            Integer.toString(Runtime.version().feature()),
            ByteOrder.nativeOrder().toString(),
            StoredDefinition.encode(definition));
    byte[] bytes = Bytes.utf8(format).array();
    return Xxh3.hash64(bytes, bytes.length);
  }

  private void save(Path target, Content content) throws IOException {
    if (!exist()) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    replace(
        target,
        file -> {
          CRC32C checksum = new CRC32C();
          DataOutputStream out =
              new DataOutputStream(
                  new BufferedOutputStream(new CheckedOutputStream(file, checksum), BUFFER_BYTES));
          content.writeTo(out);
          out.flush();
          out.writeInt((int) checksum.getValue());
          out.flush();
        });
  }

  private interface Content {
    void writeTo(OutputStream file) throws IOException;
  }

  private void replace(Path target, Content content) throws IOException {
    Path temporary = directory.resolve(TEMPORARY);
    try {
      try (OutputStream raw = new GuardedOutput(Files.newOutputStream(temporary));
          OutputStream file = FileCipher.encrypt(raw, keys.get().first())) {
        content.writeTo(file);
      }
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** The id of the key for new files; empty without one. Any thread. */
  OptionalLong keyId() {
    SealKey key = keys.get().first();
    return key == null ? OptionalLong.empty() : OptionalLong.of(key.id());
  }

  /** Rewrites the files that are plain or have an older key, and deletes those that it cannot. */
  void encryptAll() {
    if (keyId().isEmpty()) {
      return;
    }
    delete(directory.resolve(TEMPORARY));
    for (Path file : list()) {
      try {
        if (!FileCipher.keyId(file).equals(keyId())) {
          try (DataInputStream in = open(file)) {
            replace(file, in::transferTo);
          }
        }
      } catch (IOException e) {
        LOG.warn("Deleting {}, which cannot get the current data key: {}", file, e.toString());
        delete(file);
      }
    }
  }

  /**
   * Loads the image of a new index, if there is a valid one.
   *
   * @param admits receives the heap that it needs, and says whether there is room
   * @throws UncheckedIOException if the index has become unusable
   */
  boolean loadImage(Index index, LongPredicate admits) {
    Path file = imageOf(index.definition().id());
    boolean begun = false;
    if (!Files.exists(file)) {
      return false;
    }
    try (DataInputStream stream = open(file)) {
      ImageReader in = new ImageReader(stream);
      if (in.readLong() == imageFormat(index.definition())) {
        verify(file);
        begun = admits.test(in.readLong());
      }
      if (begun) {
        index.loadImage(in);
      }
    } catch (IOException e) {
      if (begun) {
        throw new UncheckedIOException(e);
      }
      LOG.warn("Ignoring {}, so its documents are indexed again: {}", file, e.toString());
    }
    return begun;
  }

  /** Loads the graphs of a new index, if there is a valid file of at most that size. */
  void loadGraphs(Index index, long maxBytes) {
    Path file = graphsOf(index.definition().id());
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

  private void verify(Path file) throws IOException {
    CRC32C checksum = new CRC32C();
    byte[] buffer = new byte[BUFFER_BYTES];
    long sizeBytes;
    try (SeekableByteChannel plain = FileCipher.open(file, keys.get())) {
      sizeBytes = plain.size();
    }
    try (DataInputStream in = open(file)) {
      for (long left = sizeBytes - Integer.BYTES; left > 0; left -= buffer.length) {
        int length = (int) Math.min(left, buffer.length);
        in.readFully(buffer, 0, length);
        checksum.update(buffer, 0, length);
      }
      if (in.readInt() != (int) checksum.getValue()) {
        throw new IOException("its checksum is wrong");
      }
    }
  }

  private DataInputStream open(Path file) throws IOException {
    return new DataInputStream(
        new BufferedInputStream(FileCipher.openStream(file, keys.get()), BUFFER_BYTES));
  }

  void delete(long id) {
    delete(graphsOf(id));
    deleteImage(id);
  }

  void deleteImage(long id) {
    delete(imageOf(id));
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
    Set<Path> kept =
        ids.stream()
            .flatMap(id -> Stream.of(graphsOf(id), imageOf(id)))
            .collect(Collectors.toSet());
    list().stream().filter(file -> !kept.contains(file)).forEach(IndexFiles::delete);
  }

  private List<Path> list() {
    if (exist()) {
      try (Stream<Path> files = Files.list(directory)) {
        return files.toList();
      } catch (IOException | UncheckedIOException e) {
        LOG.warn("Cannot list {}: {}", directory, e.toString());
      }
    }
    return List.of();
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
