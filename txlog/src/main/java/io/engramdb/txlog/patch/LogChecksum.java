package io.engramdb.txlog.patch;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.util.PureJavaCrc32C;

/**
 * The checksum of the log's entries, computed with the instruction that processors have for it.
 *
 * <p>Ratis 3.3.1 computes it in plain Java, which was more than a quarter of its disk thread's work
 * under load: 0.63 ms for a megabyte instead of 0.05. The values are the same, and each start of a
 * member compares them with what was written. One thread.
 */
final class LogChecksum extends PureJavaCrc32C {
  private final CRC32C crc;

  LogChecksum() {
    // Before the other constructor, which resets it.
    crc = new CRC32C();
    super();
  }

  @Override
  public void reset() {
    crc.reset();
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    crc.update(bytes, offset, length);
  }

  @Override
  public void update(ByteBuffer bytes) {
    crc.update(bytes);
  }

  @Override
  public long getValue() {
    return crc.getValue();
  }
}
