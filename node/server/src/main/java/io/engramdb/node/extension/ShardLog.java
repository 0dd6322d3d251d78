package io.engramdb.node.extension;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.snapshot.time.ClockHistory;
import org.jspecify.annotations.Nullable;

/**
 * What a feature may use of its shard's log. {@link DurableShard} documents the methods of the same
 * names. Shard thread only.
 */
public final class ShardLog {
  private final DurableShard durable;

  public ShardLog(DurableShard durable) {
    this.durable = durable;
  }

  public CommittedLog committed() {
    return CommittedLog.of(durable.log());
  }

  public @Nullable Genesis genesis() {
    return durable.genesis();
  }

  public void retain(RetentionPin pin) {
    durable.retain(pin);
  }

  public SlotExport exportSlots(SlotSet slots) {
    return durable.exportSlots(slots);
  }

  /** Asks the log to deliver committed records without delay. */
  public void expediteDelivery() {
    durable.log().expediteDelivery();
  }

  public void onApplied(Runnable listener) {
    durable.onApplied(listener);
  }

  public long appliedIndex() {
    return durable.appliedIndex();
  }

  public long appliedInOrder() {
    return durable.appliedInOrder();
  }

  /** The number of data records that memory holds. */
  public long appliedRecords() {
    return durable.shard().replay().appliedRecords();
  }

  /** The checksum of those records. */
  public int runningChecksum() {
    return durable.shard().replay().runningChecksum();
  }

  /** The log time of the newest of them. */
  public long logTime() {
    return durable.shard().replay().logTime();
  }

  public ClockHistory clockHistory() {
    return durable.shard().replay().clock().history();
  }
}
