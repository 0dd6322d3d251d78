package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Creates temporary files also on a machine whose usual directory for them is read-only. */
@NullMarked
public final class TemporaryFiles {
  private TemporaryFiles() {}

  /** Returns the first writable one of the usual places. */
  public static Path directory() throws IOException {
    return Stream.of(
            System.getProperty("java.io.tmpdir"),
            System.getenv("TMPDIR"),
            "/var/tmp",
            System.getProperty("user.home"),
            System.getProperty("user.dir"))
        .filter(name -> name != null && !name.isEmpty())
        .map(Path::of)
        .filter(path -> Files.isDirectory(path) && Files.isWritable(path))
        .findFirst()
        .orElseThrow(() -> new IOException("no temporary directory is writable; set TMPDIR"));
  }
}
