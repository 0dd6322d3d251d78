package io.engramdb.it.harness;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Directories that are built once, and that no process ever sees incomplete. */
@NullMarked
final class BuildCache {
  private BuildCache() {}

  /** Fills an empty directory, which is renamed afterwards. */
  interface Builder {
    void build(Path draft) throws IOException;
  }

  /** Synchronized, because a JVM cannot wait for a file lock that it holds itself. */
  static synchronized Path provide(Path directory, Builder builder) throws IOException {
    if (Files.exists(directory)) {
      return directory;
    }
    Path parent = Files.createDirectories(directory.getParent());
    String name = directory.getFileName().toString();
    try (FileChannel file =
            FileChannel.open(
                parent.resolve(name + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        var _ = file.lock()) {
      if (Files.notExists(directory)) {
        removeDrafts(parent, name);
        // A new name, because the Maven of a killed JVM may still write into the old draft.
        Path draft = Files.createDirectory(parent.resolve(name + ".draft-" + UUID.randomUUID()));
        builder.build(draft);
        Files.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
      }
    }
    return directory;
  }

  /** A draft that cannot be removed only takes space. */
  private static void removeDrafts(Path parent, String name) throws IOException {
    try (DirectoryStream<Path> drafts = Files.newDirectoryStream(parent, name + ".draft-*")) {
      for (Path draft : drafts) {
        Command.run(Duration.ofMinutes(10), "rm", "-rf", draft.toString());
      }
    }
  }
}
