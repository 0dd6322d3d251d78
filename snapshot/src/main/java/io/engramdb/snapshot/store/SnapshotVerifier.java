package io.engramdb.snapshot.store;

import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Parses a snapshot and computes its digest while the file is still being written.
 *
 * <p>One reader parses the whole file. It takes the beginning from the chunks that are written, and
 * the rest from the complete file. {@link SnapshotDirectory#verify} also reads back the entire file
 * and compares its checksum with that of the chunks, so the file is what was parsed. One thread.
 */
@NullMarked
public final class SnapshotVerifier {
  /** Chunks that wait for the end of their key. Beyond this, the rest is read from the file. */
  private static final int MAX_HELD_BYTES = 1 << 20;

  private static final int MAX_READ_BYTES = 1 << 18;

  final Runnable onBlock;

  private final Source source = new Source();
  private final RdbDigest digest = new RdbDigest();
  private final RdbReader reader =
      RdbReader.of(source, SnapshotDirectory.LIMITS, ModulePolicy.FAIL).acceptModules(_ -> true);

  private final ArrayDeque<ByteBuffer> chunks = new ArrayDeque<>();
  private boolean follows = true;
  private long receivedBytes;
  private long consumedBytes;

  /** An offset between two items that the chunks have not reached yet; 0 if there is none. */
  private long awaitedBoundary;

  /** A verifier that has seen nothing yet. */
  public SnapshotVerifier() {
    this(() -> {});
  }

  /**
   * A verifier that can be stopped, even within one large value.
   *
   * @param onBlock runs for each block that is read from the complete file, and may throw
   */
  public SnapshotVerifier(Runnable onBlock) {
    this.onBlock = onBlock;
  }

  /**
   * Takes the next bytes of the file, and parses the complete items among them.
   *
   * @param chunk must not change afterwards
   * @param boundary an offset in the file between two items; it may lie after this chunk
   */
  public void follow(byte[] chunk, int length, long boundary) throws IOException {
    if (!follows) {
      return;
    }
    chunks.add(ByteBuffer.wrap(chunk, 0, length));
    receivedBytes += length;
    if (boundary <= receivedBytes) {
      reader.readUpTo(boundary, digest);
      awaitedBoundary = 0;
    } else if (awaitedBoundary <= receivedBytes) {
      reader.readUpTo(awaitedBoundary, digest);
      awaitedBoundary = boundary;
    }
    if (receivedBytes - consumedBytes > MAX_HELD_BYTES) {
      stopFollowing();
    }
  }

  /** Leaves everything that is not parsed yet to the complete file. */
  public void stopFollowing() {
    follows = false;
    chunks.clear();
  }

  /** Parses the rest, and returns the digest of the whole file. */
  RdbDigest finish(SeekableByteChannel file, LongConsumer onOffset) throws IOException {
    stopFollowing();
    source.file = file.position(consumedBytes);
    reader.expectSize(file.size());
    reader.onProgress(onOffset);
    reader.read(digest);
    return digest;
  }

  private final class Source extends InputStream {
    private @Nullable SeekableByteChannel file;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (file != null) {
        onBlock.run();
        return file.read(ByteBuffer.wrap(target, offset, Math.min(length, MAX_READ_BYTES)));
      }
      ByteBuffer chunk = chunks.peek();
      if (chunk == null) {
        return -1;
      }
      int count = Math.min(length, chunk.remaining());
      chunk.get(target, offset, count);
      consumedBytes += count;
      if (!chunk.hasRemaining()) {
        chunks.remove();
      }
      return count;
    }
  }
}
