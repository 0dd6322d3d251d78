package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * The keys of some slots at one committed log index, with the shard's functions and scripts. The
 * node retains the log after that index until the export is closed. Thread-safe.
 */
public final class SlotExport implements Closeable {
  private final SlotSet slots;
  private @Nullable FileChannel file;
  private @Nullable String failure;
  private volatile long index = Long.MAX_VALUE;
  private volatile boolean closed;

  SlotExport(SlotSet slots) {
    this.slots = slots;
  }

  SlotSet slots() {
    return slots;
  }

  /** The index after which the reader needs the log; the maximum before the export begins. */
  public long index() {
    return index;
  }

  public void advanceTo(long newIndex) {
    index = newIndex;
  }

  /** Returns the unlinked RDB file, or null while it is being written. */
  public synchronized @Nullable FileChannel poll() throws IOException {
    if (failure != null) {
      throw new IOException(failure);
    }
    return file;
  }

  synchronized void complete(FileChannel written) throws IOException {
    file = written;
    if (closed) {
      written.close();
    }
  }

  synchronized void fail(String reason) {
    failure = reason;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    if (file != null) {
      file.close();
    }
  }
}
