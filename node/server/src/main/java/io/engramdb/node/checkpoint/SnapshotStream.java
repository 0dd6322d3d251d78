package io.engramdb.node.checkpoint;

import io.engramdb.snapshot.rdb.RdbChecksum;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotUpload;
import io.engramdb.snapshot.store.SnapshotVerifier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Carries the bytes of a snapshot from the shard's thread, which encodes, to the thread of
 * snapshots, which sums and writes: in chunks, counted until they are written. It never blocks: who
 * encodes looks at {@link #waitingBytes} before it goes on.
 */
final class SnapshotStream extends OutputStream {

  private final SnapshotDirectory directory;
  private final Executor writer;
  private final SpaceGuard guard;
  private final Runnable stopIfCancelled;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final SpareChunks spares;
  private byte[] chunk;

  /** Whether the thread of snapshots itself encodes: then it also writes at once. */
  private boolean handedOver;

  private int used;

  /** What went wrong; nothing is written any more. Set by the thread of snapshots. */
  private volatile @Nullable IOException failure;

  /** Over all bytes; thread of snapshots. */
  private long checksum;

  /** Made with the first bytes; thread of snapshots. */
  private @Nullable SnapshotUpload upload;

  /** Parses the chunks after they are written; thread of snapshots. */
  private final SnapshotVerifier verifier;

  private final long verifiesUpToBytes;

  /** The newest offset in the file that is known to lie between two items. */
  private long boundary;

  /**
   * Creates a stream.
   *
   * @param queueBytes what usually waits for the writing thread at most
   * @param verifiesUpToBytes once more than this waits, verification is left to the complete file
   * @param stopIfCancelled runs for each block that the snapshot thread encodes or reads back
   */
  SnapshotStream(
      SnapshotDirectory directory,
      Executor writer,
      SpaceGuard guard,
      long queueBytes,
      long verifiesUpToBytes,
      Runnable stopIfCancelled) {
    this.stopIfCancelled = stopIfCancelled;
    verifier = new SnapshotVerifier(stopIfCancelled);
    this.verifiesUpToBytes = verifiesUpToBytes;
    this.directory = directory;
    this.writer = writer;
    this.guard = guard;
    spares = new SpareChunks(queueBytes);
    chunk = spares.take();
  }

  /** Bytes that were given to the writing thread and are not written yet. */
  long waitingBytes() {
    return waitingBytes.get();
  }

  /** The heap of the chunks that wait, and of those that are kept for reuse. */
  long bufferBytes() {
    return waitingBytes() + spares.sizeBytes();
  }

  /** Why the file cannot be completed, or null. */
  @Nullable IOException failure() {
    return failure;
  }

  /** The encoder is between two items, at that offset. */
  void markBoundary(long offset) {
    boundary = offset;
  }

  SnapshotVerifier verifier() {
    return verifier;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int from = offset;
    int left = length;
    while (left > 0) {
      int some = Math.min(left, chunk.length - used);
      System.arraycopy(bytes, from, chunk, used, some);
      used += some;
      from += some;
      left -= some;
      if (used == chunk.length) {
        send();
      }
    }
  }

  /** Everything so far goes to the writing thread. */
  @Override
  public void flush() {
    if (used > 0) {
      send();
    }
  }

  /** From now on the thread of snapshots, which calls this, is the one that encodes. */
  void handOver() {
    handedOver = true;
    // Parsing a large value beside its image would need the memory of both.
    verifier.stopFollowing();
    spares.clear();
  }

  private void send() {
    int length = used;
    byte[] full = length == chunk.length ? chunk : Arrays.copyOf(chunk, length);
    if (length == chunk.length) {
      chunk = spares.take();
    }
    used = 0;
    waitingBytes.addAndGet(length);
    long known = boundary;
    if (handedOver) {
      store(full, length, known);
      stopIfCancelled.run();
    } else {
      writer.execute(() -> store(full, length, known));
    }
  }

  private void store(byte[] bytes, int length, long knownBoundary) {
    try {
      if (failure == null) {
        guard.beforeWrite(length);
        checksum = RdbChecksum.update(checksum, bytes, 0, length);
        upload().write(bytes, length);
        if (waitingBytes() > verifiesUpToBytes) {
          verifier.stopFollowing();
        }
        verify(bytes, length, knownBoundary);
      }
    } catch (IOException e) {
      failure = e;
      // At once, since the log may need the space.
      abort();
    } finally {
      waitingBytes.addAndGet(-length);
      spares.release(bytes);
    }
  }

  /** A fault of the codec costs this snapshot, not the node. */
  private void verify(byte[] bytes, int length, long knownBoundary) throws IOException {
    try {
      // The verifier may keep its chunk until the next one.
      verifier.follow(Arrays.copyOf(bytes, length), length, knownBoundary);
    } catch (RuntimeException e) {
      throw new IOException("the snapshot cannot be parsed: " + e, e);
    }
  }

  private SnapshotUpload upload() throws IOException {
    SnapshotUpload present = upload;
    if (present == null) {
      present = directory.begin();
      upload = present;
    }
    return present;
  }

  /** Adds the checksum; on the thread of snapshots, behind everything that was flushed. */
  SnapshotUpload complete() throws IOException {
    IOException failed = failure;
    if (failed != null) {
      throw new IOException("the snapshot can't be written: " + failed.getMessage(), failed);
    }
    SnapshotUpload file = upload();
    file.write(
        ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(checksum).array(),
        Long.BYTES);
    return file;
  }

  /** Removes the file; on the thread of snapshots. */
  void abort() {
    SnapshotUpload present = upload;
    if (present != null) {
      present.abort();
    }
    spares.clear();
    if (failure == null) {
      failure = new IOException("the snapshot was given up");
    }
  }
}
