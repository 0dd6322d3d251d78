package io.engramdb.txlog.patch;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Keeps one thread from being woken more often than every two milliseconds. That thread only. */
final class Pace {
  static final long PAUSE_NS = 2_000_000;

  private final LongSupplier nanoTime;
  private final LongConsumer park;

  /** When the thread got its last work. */
  private long wokenNs;

  Pace() {
    this(System::nanoTime, LockSupport::parkNanos);
  }

  /** With another clock. */
  Pace(LongSupplier nanoTime, LongConsumer park) {
    this.nanoTime = nanoTime;
    this.park = park;
    wokenNs = nanoTime.getAsLong() - PAUSE_NS;
  }

  /** To be called before the thread waits for work: sleeps if it has just got some. */
  void pause() {
    long leftNs = wokenNs + PAUSE_NS - nanoTime.getAsLong();
    if (leftNs > 0) {
      park.accept(leftNs);
    }
  }

  /** To be called when there is work. */
  void woken() {
    wokenNs = nanoTime.getAsLong();
  }
}
