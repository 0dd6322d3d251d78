package io.engramdb.node.checkpoint;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Stops one snapshot file before it takes the space that the log needs. Runs on the snapshot
 * thread, except for {@link #stoppedAtBytes}.
 */
@NullMarked
final class SpaceGuard {
  static final String NO_ROOM = "the disk has no room for it beside the log";

  private static final int STEP_BYTES = 256 << 10;

  private final DiskSpace disk;
  private final boolean low;
  private long marginBytes = -1;
  private long writtenBytes;
  private long checkedUpToBytes;
  private volatile long stoppedAtBytes = -1;

  /** A guard for a file that begins while writes are refused ({@code low}) or accepted. */
  SpaceGuard(DiskSpace disk, boolean low) {
    this.disk = disk;
    this.low = low;
  }

  /** Fails unless the file may grow by that much. */
  void beforeWrite(int length) throws IOException {
    if (writtenBytes + length > checkedUpToBytes) {
      if (!hasRoom(length)) {
        throw new IOException(NO_ROOM);
      }
      checkedUpToBytes = writtenBytes + length + STEP_BYTES;
    }
    writtenBytes += length;
  }

  /** Whether the complete file may stay. The log grows while it is verified. */
  boolean hasRoom() {
    return hasRoom(0);
  }

  private boolean hasRoom(int length) {
    if (!disk.holdsSnapshots()) {
      return true;
    }
    long freeBytes = disk.measureFreeBytes();
    if (marginBytes < 0) {
      marginBytes = DiskBudget.marginBytes(freeBytes, disk.reserveBytes(), low);
    }
    if (freeBytes - length >= marginBytes) {
      return true;
    }
    stoppedAtBytes = writtenBytes;
    return false;
  }

  /** The size at which the file was stopped; -1 if it was not. */
  long stoppedAtBytes() {
    return stoppedAtBytes;
  }
}
