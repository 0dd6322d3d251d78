package io.engramdb.snapshot.store;

import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Function;

/**
 * Writes a snapshot anew as an RDB file for other servers: keys and function libraries, in the
 * version that they read. The remarks of a snapshot stay behind, because users with the hashes of
 * their passwords and loaded scripts stand there. What goes through memory is one value at most.
 */
public class PlainExport extends RdbWriter {
  private static final int BUFFER_SIZE_BYTES = 1 << 16;
  private static final byte[] OWN = "engram-".getBytes(StandardCharsets.US_ASCII);

  protected PlainExport(OutputStream out, int version, boolean compresses) {
    super(out, version, compresses);
  }

  /**
   * Writes a snapshot.
   *
   * @param version of RDB, 9 to 14, or 80
   * @param file must not exist; worth nothing if this fails
   */
  public static void write(SnapshotStore store, StoredSnapshot snapshot, int version, Path file)
      throws IOException {
    write(store, snapshot, file, out -> new PlainExport(out, version, true));
  }

  /** The same through the writer of a subclass. */
  public static void write(
      SnapshotStore store,
      StoredSnapshot snapshot,
      Path file,
      Function<OutputStream, PlainExport> writer)
      throws IOException {
    try (OutputStream out =
        new BufferedOutputStream(
            Files.newOutputStream(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            BUFFER_SIZE_BYTES)) {
      store.read(snapshot, writer.apply(out));
    }
  }

  @Override
  public void aux(byte[] name, byte[] value) throws IOException {
    if (!startsWith(name, OWN)) {
      super.aux(name, value);
    }
  }

  private static boolean startsWith(byte[] name, byte[] beginning) {
    if (name.length < beginning.length) {
      return false;
    }
    for (int i = 0; i < beginning.length; i++) {
      if (name[i] != beginning[i]) {
        return false;
      }
    }
    return true;
  }
}
