package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lower bound of what the member has flushed, kept outside the segments. A log that ends before
 * it has lost entries, however much its end resembles a torn write.
 *
 * <p>The file is overwritten in place within one sector. Body: version (4 bytes, 1), index (8),
 * truncating (1), big-endian, framed as a {@link ChecksummedFile}.
 *
 * @param index every entry up to here was flushed; -1 if nothing is known
 * @param truncating entries after the index are being removed, so their files may be in any state
 */
@NullMarked
record FlushMark(long index, boolean truncating) {
  static final FlushMark UNKNOWN = new FlushMark(-1, false);

  private static final Logger LOG = LoggerFactory.getLogger(FlushMark.class);
  private static final int MAGIC = 0x45464C53;
  private static final int VERSION = 1;
  private static final int BODY_BYTES = 13;

  /** Reads the mark. Without one, as in directories of earlier releases, the segments decide. */
  static FlushMark read(Path file) {
    if (Files.notExists(file)) {
      return UNKNOWN;
    }
    try {
      ByteBuffer body = ChecksummedFile.read(file, MAGIC);
      if (body.remaining() != BODY_BYTES || body.getInt() != VERSION) {
        throw new IOException(file + " has an unknown version");
      }
      return new FlushMark(body.getLong(), body.get() != 0);
    } catch (IOException e) {
      LOG.warn("Checking the log without its flush mark: {}", e.getMessage());
      return UNKNOWN;
    }
  }

  /** Writes the mark without syncing it. */
  void writeTo(RandomAccessFile file) throws IOException {
    ByteBuffer body =
        ByteBuffer.allocate(BODY_BYTES)
            .putInt(VERSION)
            .putLong(index)
            .put((byte) (truncating ? 1 : 0));
    file.seek(0);
    file.write(ChecksummedFile.frame(MAGIC, body.array()).array());
  }

  /** Writes the mark durably, creating the file if needed. */
  void store(Path path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      writeTo(file);
      file.setLength(file.getFilePointer());
      file.getFD().sync();
    }
    ChecksummedFile.force(path.resolveSibling("."));
  }
}
