package io.engramdb.snapshot.store;

import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.rdb.ReadWatcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Writes a stream to a file that is there whole, or not at all. */
public final class FileCopy {
  private static final int BUFFER_SIZE_BYTES = 1 << 18;

  /** Decides about a file before it gets its name. */
  public interface Check {
    void accept(long sizeBytes) throws IOException;
  }

  private FileCopy() {}

  /**
   * Writes it, forced, under another name first.
   *
   * @param in closed in any case
   * @param check called when everything is written; if it fails, there is no file
   */
  public static void write(InputStream in, Path file, Check check) throws IOException {
    write(in, file, check, ReadWatcher.NONE);
  }

  /** As {@link #write(InputStream, Path, Check)}, with somebody who hears how far it is. */
  public static void write(InputStream in, Path file, Check check, ReadWatcher watcher)
      throws IOException {
    write(in, file, check, watcher, null);
  }

  /** The same into a file that is encrypted, if there is a key. */
  public static void write(
      InputStream in, Path file, Check check, ReadWatcher watcher, @Nullable SealKey key)
      throws IOException {
    try (in) {
      if (Files.exists(file)) {
        throw new FileAlreadyExistsException(file.toString());
      }
      AtomicFiles.replace(
          file,
          out -> {
            try (OutputStream to = FileCipher.encryptInto(out, key)) {
              check.accept(copy(in, to, watcher));
            }
          });
    }
  }

  private static long copy(InputStream in, OutputStream out, ReadWatcher watcher)
      throws IOException {
    long sizeBytes = 0;
    byte[] buffer = new byte[BUFFER_SIZE_BYTES];
    for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
      out.write(buffer, 0, size);
      sizeBytes += size;
      watcher.at(0, sizeBytes);
    }
    return sizeBytes;
  }
}
