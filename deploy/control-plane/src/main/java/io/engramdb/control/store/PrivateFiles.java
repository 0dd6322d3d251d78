package io.engramdb.control.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.DurableDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.stream.Stream;

/** Files and directories that only their owner can read. */
public final class PrivateFiles {
  private PrivateFiles() {}

  public static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      DurableDirectories.create(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }
  }

  /** Replaces a file atomically and durably. */
  public static void write(Path file, String text) throws IOException {
    write(file, text.getBytes(UTF_8));
  }

  public static void write(Path file, byte[] bytes) throws IOException {
    createDirectory(requireNonNull(file.toAbsolutePath().getParent()));
    AtomicFiles.replace(file, bytes, AtomicFiles.Access.PRIVATE);
  }

  /** Deletes a directory if it exists, without following links. */
  public static void deleteTree(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> paths = Files.walk(directory)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(path);
        }
      }
    }
  }
}
