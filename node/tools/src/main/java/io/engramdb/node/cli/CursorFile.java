package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.TextLines;
import io.engramdb.snapshot.objects.AtomicFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The file of {@code --cursor-file}: one line with the cursor. Without a path it does nothing. */
@NullMarked
final class CursorFile {
  private static final int MAX_BYTES = 16 << 20;

  private final @Nullable Path path;
  private String stored = "";

  /** The file cannot hold a cursor. */
  static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedException(Path path) {
      super(path + " is damaged: it holds no cursor");
    }
  }

  CursorFile(@Nullable Path path) {
    this.path = path;
  }

  boolean exists() {
    return path != null && Files.exists(path);
  }

  /** Returns null if there is no file. An empty one is an error, or changes could be skipped. */
  @Nullable String read() throws IOException {
    if (path == null) {
      return null;
    }
    try (InputStream in = Files.newInputStream(path)) {
      stored = new String(TextLines.withoutMarks(in.readNBytes(MAX_BYTES)), ISO_8859_1).strip();
    } catch (NoSuchFileException first) {
      return null;
    } catch (IOException e) {
      throw new IOException("cannot read " + path + ": " + e, e);
    }
    if (!stored.matches("\\p{Graph}+")) {
      throw new DamagedException(path);
    }
    return stored;
  }

  /** Replaces the file atomically, after the output that precedes the cursor is on disk. */
  void write(String cursor) throws IOException {
    if (path == null || cursor.equals(stored)) {
      return;
    }
    LineOutput.syncStandard();
    try {
      AtomicFiles.replace(
          path.toAbsolutePath(), out -> out.write((cursor + "\n").getBytes(US_ASCII)));
    } catch (IOException e) {
      throw new IOException("cannot write " + path + ": " + e, e);
    }
    stored = cursor;
  }
}
