package io.engramdb.node.engine.value;

import io.engramdb.node.base.ReferenceWidth;
import org.jspecify.annotations.Nullable;

/**
 * An entry that was delivered to a consumer of a group and not acknowledged yet. If its consumer
 * has released it, it belongs to nobody until somebody claims it.
 */
public final class PendingEntry extends IdIndex.Keyed {

  /** Heap bytes with its place in one index; a second one is that of its consumer. */
  static final int SIZE_BYTES =
      48 + 2 * IdIndex.BYTES_PER_ITEM + ReferenceWidth.widening(PendingEntry.class);

  @Nullable StreamConsumer consumer;

  /** Its place among those that may be claimed; null if nobody has asked for that. */
  @Nullable Turn turn;

  /** When it was delivered last; of one that was released its number among those. */
  private long deliveredMs;

  private long deliveryCount;

  /** When an entry may be claimed, compared to others of its group. */
  static final class Turn extends IdIndex.Keyed {

    /** Heap bytes with its place in an index. */
    static final int SIZE_BYTES = 32 + IdIndex.BYTES_PER_ITEM + ReferenceWidth.widening(Turn.class);

    final PendingEntry entry;

    /** What was released comes first, in the order in which that happened. */
    Turn(PendingEntry entry, long number) {
      super(entry.isReleased() ? 0 : dueKey(entry.deliveredMs), number);
      this.entry = entry;
    }

    static long dueKey(long deliveredMs) {
      return Math.max(0, deliveredMs) + 1;
    }
  }

  PendingEntry(StreamId id, @Nullable StreamConsumer consumer, long deliveredMs, long count) {
    super(id.ms(), id.seq());
    this.consumer = consumer;
    this.deliveredMs = deliveredMs;
    this.deliveryCount = count;
  }

  public StreamId id() {
    return new StreamId(ms, seq);
  }

  /** Who has it; null if it was released. */
  public @Nullable StreamConsumer consumer() {
    return consumer;
  }

  public boolean isReleased() {
    return consumer == null;
  }

  /** Whether it waits at the consumer without a name for its first delivery. */
  public boolean isUndelivered() {
    return deliveryCount == 0
        && deliveredMs == 0
        && consumer != null
        && consumer.name().length() == 0;
  }

  /** When it was delivered last, Unix milliseconds; 0 if it was released since. */
  public long deliveredMs() {
    return consumer == null ? 0 : deliveredMs;
  }

  /** Its place among the released ones. */
  long releaseNumber() {
    return deliveredMs;
  }

  public long deliveryCount() {
    return deliveryCount;
  }

  /** How often it will have been delivered after the next time. */
  public long nextDeliveryCount() {
    return deliveryCount == Long.MAX_VALUE ? deliveryCount : deliveryCount + 1;
  }

  void set(long newDeliveredMs, long count) {
    deliveredMs = newDeliveredMs;
    deliveryCount = count;
  }

  Runnable capture() {
    StreamConsumer oldConsumer = consumer;
    Turn oldTurn = turn;
    long oldDeliveredMs = deliveredMs;
    long oldDeliveryCount = deliveryCount;
    return () -> {
      consumer = oldConsumer;
      turn = oldTurn;
      deliveredMs = oldDeliveredMs;
      deliveryCount = oldDeliveryCount;
    };
  }

  void writeTo(ValueOutput out) {
    out.id(id());
    out.number(deliveredMs);
    out.number(deliveryCount);
    out.number(turn == null ? 0 : turn.seq);
  }

  static PendingEntry readFrom(ValueInput in, @Nullable StreamConsumer consumer) {
    PendingEntry entry = new PendingEntry(in.id(), consumer, in.number(), in.number());
    long turnNumber = in.number();
    entry.turn = turnNumber == 0 ? null : new Turn(entry, turnNumber);
    return entry;
  }
}
