package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file, and syncs it in the background as it grows. One sync of gigabytes at the end would
 * stall the log on the same disk, and with it all clients. One thread at a time.
 */
@NullMarked
public final class IncrementalSync extends OutputStream {
  static final int STEP_BYTES = 8 << 20;

  /** The disk paces the writer only this far, because a snapshot's write queue must drain. */
  private static final Duration MAX_WAIT_PER_STEP = Duration.ofMillis(100);

  private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  interface Disk {
    void force(boolean metadata) throws IOException;
  }

  private final OutputStream file;
  private final Disk disk;
  private long stepBytes;
  private @Nullable Thread syncer;

  /** The kernel reports a lost write only once, so a later sync would succeed. */
  private volatile @Nullable IOException failure;

  /** The caller closes the channel. */
  public IncrementalSync(FileChannel channel) {
    this(Channels.newOutputStream(channel), channel::force);
  }

  IncrementalSync(OutputStream file, Disk disk) {
    this.file = file;
    this.disk = disk;
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    file.write(bytes, offset, length);
    stepBytes += length;
    if (stepBytes >= STEP_BYTES) {
      stepBytes = 0;
      if (awaitSyncer(MAX_WAIT_PER_STEP)) {
        syncer = Thread.ofPlatform().daemon().name("file-sync").start(this::syncStep);
      }
    }
  }

  /** Returns when all bytes are on disk. */
  public void sync() throws IOException {
    awaitSyncer(UNLIMITED);
    disk.force(true);
  }

  private void syncStep() {
    try {
      disk.force(false);
    } catch (IOException e) {
      failure = e;
    }
  }

  /** Returns whether no sync is running. */
  private boolean awaitSyncer(Duration limit) throws IOException {
    try {
      boolean isIdle = syncer == null || syncer.join(limit);
      IOException cause = failure;
      if (cause != null) {
        throw new IOException(cause.getMessage(), cause);
      }
      return isIdle;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a file was being synced");
    }
  }
}
