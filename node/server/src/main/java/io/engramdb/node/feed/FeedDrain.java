package io.engramdb.node.feed;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the external replicas have the last writes of a shard that accepts no more. One of
 * them may become the shard's source, and would then replace those writes. Shard thread only.
 */
public final class FeedDrain {
  static final Duration LIMIT = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(FeedDrain.class);

  private final Supplier<OptionalLong> settledIndex;
  private final LongPredicate isDelivered;
  private final LongSupplier nanoTime;
  private final long startNanos;

  /** Fixed once it is known, because lease records keep extending the log. */
  private OptionalLong lastWrite = OptionalLong.empty();

  /**
   * Starts the wait.
   *
   * @param settledIndex the end of the log; empty while a record is uncommitted
   * @param isDelivered whether every replica has the log up to an index
   */
  FeedDrain(Supplier<OptionalLong> settledIndex, LongPredicate isDelivered, LongSupplier nanoTime) {
    this.settledIndex = settledIndex;
    this.isDelivered = isDelivered;
    this.nanoTime = nanoTime;
    startNanos = nanoTime.getAsLong();
  }

  /** Returns whether the wait is over. The caller repeats this until it is. */
  public boolean poll() {
    if (lastWrite.isEmpty()) {
      lastWrite = settledIndex.get();
    }
    // Only a shard without replicas has delivered an unknown index.
    if (isDelivered.test(lastWrite.orElse(Long.MAX_VALUE))) {
      return true;
    }
    if (nanoTime.getAsLong() - startNanos < LIMIT.toNanos()) {
      return false;
    }
    LOG.warn(
        "an external replica has not caught up in {} s; REPLICAOF disconnects it anyway",
        LIMIT.toSeconds());
    return true;
  }
}
