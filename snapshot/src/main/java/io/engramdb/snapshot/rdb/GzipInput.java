package io.engramdb.snapshot.rdb;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decompresses a gzipped RDB file, and reports damage as a fault of that file. */
@NullMarked
public final class GzipInput extends InputStream {
  private static final int BUFFER_SIZE_BYTES = 1 << 16;

  private final InputStream compressed;
  private @Nullable InputStream inflated;
  private long offset;

  /** Takes ownership of the stream; reads nothing yet. */
  public GzipInput(InputStream compressed) {
    this.compressed = compressed;
  }

  /** Whether these are the first bytes of a gzip file. */
  public static boolean isGzip(byte[] start) {
    return start.length >= 2 && start[0] == 0x1f && start[1] == (byte) 0x8b;
  }

  /** Whether the file is gzipped, whatever its name. */
  public static boolean isGzip(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return isGzip(in.readNBytes(2));
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    try {
      if (inflated == null) {
        inflated = new GZIPInputStream(compressed, BUFFER_SIZE_BYTES);
      }
      int size = inflated.read(target, from, length);
      offset += Math.max(0, size);
      return size;
    } catch (EOFException e) {
      throw new RdbException(RdbFault.TRUNCATED, offset, "the gzip file is truncated", e);
    } catch (ZipException e) {
      throw new RdbException(
          RdbFault.MALFORMED, offset, "the gzip file is damaged: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    (inflated == null ? compressed : inflated).close();
  }
}
