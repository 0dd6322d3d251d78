package io.engramdb.node.base;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Delays writes that would use up the heap before the collector has marked it. G1 frees old regions
 * only after marking, and otherwise falls back to a full collection, which also stops reads.
 *
 * <p>The heap's free room may halve at once, and from there shrink by a factor of e in the time
 * that marking usually takes. Marking can take many times as long on busy CPUs, so in the last part
 * of the heap even slow growth is delayed. A heap that is full but does not grow delays nothing.
 * Any thread.
 */
@NullMarked
public final class HeapPacer {
  /** G1 collects only when the program allocates, so writes must go on. */
  static final long MAX_DELAY_NANOS = 200_000_000;

  /** The smallest young generation, and the regions that a mixed collection copies into. */
  private static final long COLLECTOR_BYTES = 32 << 20;

  /** The last part of the heap, which a full node does not reach while the collector keeps up. */
  private static final double LAST_PART = 0.075;

  /** There, using up the free bytes costs this many times the usual time of marking. */
  private static final int LAST_PART_MARKINGS = 5;

  private static final long MIN_ROOM_BYTES = 1 << 20;
  private static final long MIN_MARKING_NANOS = 1_000_000_000;
  private static final long NOT_DELAYED = Long.MIN_VALUE;

  private final LongSupplier nanoTime;
  private final AtomicLong resumeNanos = new AtomicLong(NOT_DELAYED);
  private final AtomicLong delays = new AtomicLong();

  /** The largest earlier room, each reduced by its age. */
  private double recentRoomBytes;

  private long collectedNanos;
  private long previousOldBytes;

  public HeapPacer(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    collectedNanos = nanoTime.getAsLong();
  }

  /** Reports the old generation after a pause of the collector. */
  public synchronized void collected(long oldBytes, long heapBytes) {
    long now = nanoTime.getAsLong();
    // About a second for each gigabyte.
    double markingNanos = (double) Math.max(MIN_MARKING_NANOS, heapBytes);
    double roomBytes = (double) Math.max(MIN_ROOM_BYTES, heapBytes - COLLECTOR_BYTES - oldBytes);
    recentRoomBytes =
        Math.max(roomBytes, recentRoomBytes * Math.exp((collectedNanos - now) / markingNanos));
    collectedNanos = now;
    long growthBytes = oldBytes - previousOldBytes;
    previousOldBytes = oldBytes;
    double markings = Math.log(recentRoomBytes / 2 / roomBytes);
    double freeBytes = (double) Math.max(MIN_ROOM_BYTES, heapBytes - oldBytes);
    if (freeBytes < LAST_PART * (double) heapBytes) {
      markings = Math.max(markings, LAST_PART_MARKINGS * (double) growthBytes / freeBytes);
    }
    long delayNanos = (long) (markingNanos * markings);
    if (delayNanos <= 0 && growthBytes < 0) {
      resumeNanos.set(NOT_DELAYED);
    } else if (delayNanos > 0 && !delaysWrites()) {
      // Reads cause collections too, and must not prolong a delay without end.
      delays.incrementAndGet();
      resumeNanos.set(now + Math.min(delayNanos, MAX_DELAY_NANOS));
    }
  }

  public boolean delaysWrites() {
    long resume = resumeNanos.get();
    if (resume == NOT_DELAYED) {
      return false;
    }
    if (resume - nanoTime.getAsLong() > 0) {
      return true;
    }
    resumeNanos.compareAndSet(resume, NOT_DELAYED);
    return false;
  }

  /** How many delays have begun. */
  public long delays() {
    return delays.get();
  }
}
