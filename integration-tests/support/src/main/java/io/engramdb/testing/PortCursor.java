package io.engramdb.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The next port to try, shared by all test JVMs of a user. A probe alone is not enough, because a
 * port also looks free before its server starts and while a test holds that server down.
 */
final class PortCursor {
  private static final Path FILE =
      Path.of(
          System.getProperty("java.io.tmpdir"), "engram-ports-" + System.getProperty("user.name"));

  private PortCursor() {}

  /** Returns the first of the next ports, which nobody else gets until the range wraps around. */
  static synchronized int advance(int count, int lowest, int end) {
    try (FileChannel file =
            FileChannel.open(
                FILE,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        var _ = file.lock()) {
      ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES);
      file.read(stored, 0);
      int next = stored.getInt(0);
      int first = next >= lowest && next <= end - count ? next : lowest;
      file.write(stored.clear().putInt(0, first + count), 0);
      return first;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
