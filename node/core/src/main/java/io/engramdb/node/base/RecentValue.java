package io.engramdb.node.base;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reuses a reading that is too costly to repeat for each request. Any thread. */
@NullMarked
public final class RecentValue<T> {
  private record Reading<T>(T value, long takenNanos) {}

  private final Supplier<T> source;
  private final long maxAgeNanos;
  private final LongSupplier nanoTime;
  private volatile @Nullable Reading<T> last;

  public RecentValue(Duration maxAge, Supplier<T> source) {
    this(maxAge, source, System::nanoTime);
  }

  RecentValue(Duration maxAge, Supplier<T> source, LongSupplier nanoTime) {
    this.source = source;
    this.maxAgeNanos = maxAge.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Returns the last reading, or a new one if that is too old. */
  public T get() {
    Reading<T> reading = last;
    return reading != null && nanoTime.getAsLong() - reading.takenNanos < maxAgeNanos
        ? reading.value
        : read();
  }

  /** Returns a new reading. */
  public T read() {
    T value = source.get();
    last = new Reading<>(value, nanoTime.getAsLong());
    return value;
  }
}
