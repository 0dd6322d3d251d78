package io.engramdb.snapshot.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.snapshot.objects.AtomicFiles.Access;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class AtomicFilesTest {
  private static final byte[] NEW = "new".getBytes(UTF_8);

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "DEFAULT, rw-rw-rw-, rw-rw-rw-",
    "DEFAULT, r--------, r--------",
    "PRIVATE_IF_NEW, rw-r-----, rw-r-----",
    "PRIVATE, rw-r--r--, rw-------"
  })
  void aReplacedFileKeepsItsPermissionsUnlessItIsPrivate(Access access, String before, String after)
      throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "old and longer");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(before));

    AtomicFiles.replace(file, NEW, access);

    assertEquals(after, permissions(file));
    assertOnly(file, "new");
  }

  @Test
  void aNewFileFollowsTheUmaskUnlessItIsPrivate() throws IOException {
    String usual = permissions(Files.createFile(directory.resolve("usual")));
    for (Access access : Access.values()) {
      Path file = directory.resolve(access.name());
      AtomicFiles.replace(file, NEW, access);
      assertEquals(access == Access.DEFAULT ? usual : "rw-------", permissions(file));
    }
  }

  @Test
  void aFailedWriteChangesNothing() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "old");
    AtomicFiles.Writer failing =
        out -> {
          out.write(NEW);
          throw new IOException("the disk is full");
        };

    assertThrows(IOException.class, () -> AtomicFiles.replace(file, failing));

    assertOnly(file, "old");
  }

  @Test
  void createDoesNotReplaceAFileThatAppearsMeanwhile() throws IOException {
    Path file = directory.resolve("file");

    assertThrows(
        FileAlreadyExistsException.class,
        () -> AtomicFiles.create(file, _ -> Files.writeString(file, "first")));

    assertOnly(file, "first");
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private void assertOnly(Path file, String content) throws IOException {
    assertEquals(content, Files.readString(file));
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(file), files.toList());
    }
  }
}
