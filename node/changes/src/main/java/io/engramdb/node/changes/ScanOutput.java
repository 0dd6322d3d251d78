package io.engramdb.node.changes;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.command.Args;
import io.engramdb.node.shard.RecordBatches;
import java.util.function.LongConsumer;

/** Selects and encodes the effects that one call reads from a shard's log. One thread. */
public interface ScanOutput {

  /** Creates the output of a call, on a worker. */
  @FunctionalInterface
  interface Factory {

    /** {@code growth} must receive the output's size as it grows, and may throw. */
    ScanOutput create(ShardRequest request, LongConsumer growth);
  }

  /** Sets the reader's slots that the shard owns for the following effects. */
  void showSlots(SlotSet slots);

  /** Whether the output for an effect depends on the shard still owning these slots. */
  boolean touches(Args effect, int database, SlotSet some);

  /** Whether the output has reached a limit of the request. */
  boolean isFull();

  /** Whether the rest of the current batch must be left to the next call. */
  default boolean splitsBatch() {
    return false;
  }

  /** Begins a batch, whose first effect has this position in the record with this index. */
  void beginBatch(long index, long timeMs, int position);

  /** Takes an effect of any cause, which {@code effects} has selected. */
  void add(RecordBatches effects, Args effect, int position);

  /** Returns the events and their count. A blocked read ends once the count is positive. */
  ShardReply.Builder toReply();
}
