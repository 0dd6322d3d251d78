package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * The keys of some slots at one committed log index, with the shard's functions and scripts. The
 * node retains the log after that index until the export is closed. Thread-safe.
 */
public final class SlotExport implements Closeable {
  /** A slot move that needs a larger log than this loses it and fails, before the disk fills. */
  private static final long LOG_LIMIT_BYTES = 1L << 30;

  private final SlotSet slots;
  private final RetentionPin pin = new RetentionPin(Long.MAX_VALUE, LOG_LIMIT_BYTES);
  private @Nullable SeekableByteChannel file;
  private @Nullable String failure;

  SlotExport(SlotSet slots) {
    this.slots = slots;
  }

  public SlotSet slots() {
    return slots;
  }

  /** Pins nothing until the export begins, and then its index until the reader moves it on. */
  public RetentionPin pin() {
    return pin;
  }

  /** Returns the unlinked RDB file, or null while it is being written. */
  public synchronized @Nullable SeekableByteChannel poll() throws IOException {
    if (failure != null) {
      throw new IOException(failure);
    }
    return file;
  }

  synchronized void complete(SeekableByteChannel written) throws IOException {
    file = written;
    if (isClosed()) {
      written.close();
    }
  }

  synchronized void fail(String reason) {
    failure = reason;
  }

  boolean isClosed() {
    return pin.isClosed();
  }

  @Override
  public synchronized void close() throws IOException {
    pin.close();
    if (file != null) {
      file.close();
    }
  }
}
