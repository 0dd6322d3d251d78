package io.engramdb.snapshot.objects;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file as {@code NAME.UUID.tmp} and renames it, so that readers see the old content or the
 * new one. The file and its directory are synced, and a replaced file keeps its permissions.
 */
@NullMarked
public final class AtomicFiles {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /** Produces a file's content. If it throws, the file stays as it was. */
  @FunctionalInterface
  public interface Writer {
    /** Must not close the stream. */
    void writeTo(OutputStream out) throws IOException;
  }

  /** Who may read the file. This also applies while it is being written. */
  public enum Access {
    /** A new file follows the umask. */
    DEFAULT,
    /** Only the owner can read a new file. */
    PRIVATE_IF_NEW,
    /** Only the owner can read the file, whatever its permissions were. */
    PRIVATE
  }

  private enum Mode {
    REPLACE,
    REPLACE_WITHOUT_SYNC,
    CREATE
  }

  private AtomicFiles() {}

  public static void replace(Path file, byte[] content, Access access) throws IOException {
    write(file, out -> out.write(content), access, Mode.REPLACE);
  }

  public static void replace(Path file, Writer content) throws IOException {
    write(file, content, Access.DEFAULT, Mode.REPLACE);
  }

  /** For files that mean nothing after a power cut, such as the status of a process. */
  public static void replaceWithoutSync(Path file, byte[] content) throws IOException {
    write(file, out -> out.write(content), Access.DEFAULT, Mode.REPLACE_WITHOUT_SYNC);
  }

  /**
   * Fails if the file exists, even if it appears while the content is being written.
   *
   * @return false on a disk without hard links, where two writers at one moment can both succeed
   */
  static boolean create(Path file, Writer content) throws IOException {
    return write(file, content, Access.DEFAULT, Mode.CREATE);
  }

  /** Returns whether the file was published by a hard link. */
  private static boolean write(Path file, Writer content, Access access, Mode mode)
      throws IOException {
    boolean linked = false;
    boolean sync = mode != Mode.REPLACE_WITHOUT_SYNC;
    Path temporary =
        file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ObjectNames.TEMPORARY);
    try {
      try (FileChannel channel = open(temporary, file, access)) {
        IncrementalSync out = new IncrementalSync(channel);
        content.writeTo(out);
        if (sync) {
          out.sync();
        }
      }
      if (mode != Mode.CREATE) {
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      } else if (HardLinks.tryLink(file, temporary)) {
        linked = true;
      } else {
        // Without options, it checks that the name is free and then renames.
        Files.move(temporary, file);
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    // A directory that grants only write permission cannot be opened.
    if (sync && Files.isReadable(directory)) {
      DurableDirectories.sync(directory);
    }
    return linked;
  }

  private static FileChannel open(Path temporary, Path file, Access access) throws IOException {
    boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    Set<PosixFilePermission> kept = posix && access != Access.PRIVATE ? permissions(file) : null;
    if (!posix || (kept == null && access == Access.DEFAULT)) {
      return FileChannel.open(temporary, CREATE_NEW, WRITE);
    }
    FileChannel channel =
        FileChannel.open(
            temporary, Set.of(CREATE_NEW, WRITE), PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    try {
      // A file system with fixed permissions may refuse any change.
      if (kept != null && !kept.equals(permissions(temporary))) {
        Files.setPosixFilePermissions(temporary, kept);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static @Nullable Set<PosixFilePermission> permissions(Path file) throws IOException {
    try {
      return Files.getPosixFilePermissions(file);
    } catch (NoSuchFileException absent) {
      return null;
    }
  }
}
