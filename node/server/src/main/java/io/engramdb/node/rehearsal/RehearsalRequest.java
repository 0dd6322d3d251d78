package io.engramdb.node.rehearsal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** The wish of a planned failover that this process rehearse now. Thread-safe. */
@NullMarked
public final class RehearsalRequest {
  /**
   * A rehearsal takes about half of this on a saturated machine. One that is cut short gains
   * nothing, because the JVM discards compiled code when the scratch shard closes.
   */
  private static final long OPEN_NANOS = TimeUnit.MINUTES.toNanos(3);

  /** A caller that repeats its request while it waits must not prolong that wait. */
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** UNAVAILABLE → AVAILABLE → FINISHED or UNAVAILABLE. */
  private enum State {
    UNAVAILABLE,
    AVAILABLE,
    FINISHED
  }

  private final LongSupplier nanoTime;
  private State state = State.UNAVAILABLE;
  private long madeNanos;

  public RehearsalRequest(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    madeNanos = nanoTime.getAsLong() - REPEAT_NANOS;
  }

  /** The process has a thread that rehearses. */
  public synchronized void accept() {
    state = State.AVAILABLE;
  }

  /** That thread has ended. */
  public synchronized void end(boolean rehearsed) {
    state = rehearsed ? State.FINISHED : State.UNAVAILABLE;
  }

  public synchronized void make() {
    if (nanoTime.getAsLong() - madeNanos >= REPEAT_NANOS) {
      madeNanos = nanoTime.getAsLong();
    }
  }

  public synchronized boolean isOpen() {
    return state == State.AVAILABLE && nanoTime.getAsLong() - madeNanos < OPEN_NANOS;
  }

  public synchronized boolean isFulfilled() {
    return state == State.FINISHED;
  }
}
