package io.engramdb.txlog.patch;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one thread from being woken more often than every two milliseconds, or less often if the
 * {@link DeliveryPace} says so. That thread only, except for {@link #expedite}.
 */
final class Pace {
  static final long PAUSE_NS = 2_000_000;

  private final LongSupplier nanoTime;
  private final LongConsumer park;
  private final LongSupplier slowPauseNs;

  /** When the thread got its last work. */
  private volatile long wokenNs;

  private volatile boolean expedited;

  /** The thread, during a slow pause. */
  private volatile @Nullable Thread sleeper;

  /** Without slow pauses. */
  Pace(LongSupplier nanoTime, LongConsumer park) {
    this(nanoTime, park, () -> 0);
  }

  /** With slow pauses whenever {@code slowPauseNs} is not 0. */
  Pace(LongSupplier nanoTime, LongConsumer park, LongSupplier slowPauseNs) {
    this.nanoTime = nanoTime;
    this.park = park;
    this.slowPauseNs = slowPauseNs;
    wokenNs = nanoTime.getAsLong() - PAUSE_NS;
  }

  /** To be called before the thread waits for work: sleeps if it has just got some. */
  void pause() {
    // Published before the flag is read, so a concurrent expedite() is seen or unparks this thread.
    sleeper = Thread.currentThread();
    if (!expedited) {
      sleep(slowPauseNs.getAsLong());
    }
    sleeper = null;
    sleep(PAUSE_NS);
  }

  private void sleep(long pauseNs) {
    long leftNs = wokenNs + pauseNs - nanoTime.getAsLong();
    if (leftNs > 0) {
      park.accept(leftNs);
    }
  }

  /** To be called when there is work, before it is done. */
  void woken() {
    expedited = false;
    wokenNs = nanoTime.getAsLong();
  }

  /** Ends the current slow pause, or skips the next one. */
  void expedite() {
    expedited = true;
    Thread thread = sleeper;
    if (thread != null) {
      LockSupport.unpark(thread);
    }
  }
}
