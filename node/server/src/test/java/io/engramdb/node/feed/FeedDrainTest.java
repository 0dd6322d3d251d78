package io.engramdb.node.feed;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FeedDrainTest {
  private OptionalLong settled = OptionalLong.empty();
  private long delivered = 5;
  private long nanos;
  private final FeedDrain drain =
      new FeedDrain(() -> settled, index -> delivered >= index, () -> nanos);

  @Test
  void waitsForUncommittedWritesButNotForLaterRecords() {
    assertFalse(drain.poll());
    settled = OptionalLong.of(7);
    assertFalse(drain.poll());
    settled = OptionalLong.of(9);
    delivered = 7;
    assertTrue(drain.poll());
  }

  @Test
  void aShardWithoutReplicasDoesNotWait() {
    assertTrue(new FeedDrain(OptionalLong::empty, _ -> true, () -> 0).poll());
  }

  @Test
  void aStuckReplicaHoldsTheShardUntilTheLimit() {
    settled = OptionalLong.of(7);
    nanos = FeedDrain.LIMIT.toNanos() - 1;
    assertFalse(drain.poll());
    nanos++;
    assertTrue(drain.poll());
  }
}
