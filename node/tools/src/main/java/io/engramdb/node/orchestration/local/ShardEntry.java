package io.engramdb.node.orchestration.local;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Phase;
import java.util.Objects;

/**
 * A shard of a local cluster.
 *
 * @param number from 0; never reused
 * @param unnumbered whether it began as the only shard: its members' names have no prefix, and it
 *     uses the root of the snapshot store
 * @param lastSlots its slots after the last scaling, shown while no member answers
 * @param heap of its data nodes; larger than the desired one until the data fits
 * @param sinceMs when it was activated or drained; 0 if unknown
 */
public record ShardEntry(
    int number,
    String id,
    boolean unnumbered,
    String initialSlots,
    String lastSlots,
    String heap,
    Phase phase,
    long sinceMs) {

  public ShardEntry {
    Objects.requireNonNull(id);
    Objects.requireNonNull(phase);
    initialSlots = SlotSet.parseOrNone(initialSlots).toString();
    lastSlots = SlotSet.parseOrNone(lastSlots).toString();
    HeapSize.bytes(heap);
  }

  /** Returns a new shard of a cluster that was created with this many shards. */
  static ShardEntry create(int number, String id, int initialShards, String heap) {
    String slots = number < initialShards ? SlotSet.share(number, initialShards).toString() : "";
    return new ShardEntry(
        number, id, number == 0 && initialShards == 1, slots, slots, heap, Phase.NEW, 0);
  }

  public String name() {
    return ClusterFile.shardName(number);
  }

  ShardEntry in(Phase next, long nowMs) {
    return new ShardEntry(number, id, unnumbered, initialSlots, lastSlots, heap, next, nowMs);
  }

  ShardEntry withHeap(String size) {
    return new ShardEntry(number, id, unnumbered, initialSlots, lastSlots, size, phase, sinceMs);
  }

  ShardEntry withSlots(SlotSet slots) {
    return new ShardEntry(
        number, id, unnumbered, initialSlots, slots.toString(), heap, phase, sinceMs);
  }
}
