package io.engramdb.txlog.ratis;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * When a record may last have entered this member's log; a new primary counts its wait for older
 * leases from then (R14). Thread-safe.
 */
@NullMarked
final class LastAppend {
  /** The files and the snapshot may hold records of any time up to the opening. */
  private final AtomicLong nanos = new AtomicLong(System.nanoTime());

  /** Call it before Ratis gets the entries, so that no election sees them without their time. */
  void mark() {
    nanos.accumulateAndGet(System.nanoTime(), (old, now) -> now - old > 0 ? now : old);
  }

  long nanos() {
    return nanos.get();
  }
}
