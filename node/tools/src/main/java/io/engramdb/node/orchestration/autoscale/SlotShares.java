package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.base.SlotSet;
import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** How a shard's use of a resource divides among its slots. The rest stays with the shard. */
final class SlotShares {
  private final double[] shares;

  private SlotShares(double[] shares) {
    this.shares = shares;
  }

  /** Takes shares that add up to 1 at most. */
  static SlotShares of(IntToDoubleFunction share) {
    return new SlotShares(IntStream.range(0, SlotSet.COUNT).mapToDouble(share).toArray());
  }

  static SlotShares even(SlotSet slots) {
    double each = 1.0 / slots.size();
    return of(slot -> slots.contains(slot) ? each : 0);
  }

  /** Divides everything by weight, or evenly if all weights are zero. */
  static SlotShares byWeight(SlotSet slots, IntToDoubleFunction weight) {
    double total = IntStream.range(0, SlotSet.COUNT).mapToDouble(weight).sum();
    return total > 0 ? of(slot -> weight.applyAsDouble(slot) / total) : even(slots);
  }

  double sum(SlotSet slots) {
    return slots.ranges().stream()
        .mapToDouble(range -> Arrays.stream(shares, range.first(), range.last() + 1).sum())
        .sum();
  }

  double share(int slot) {
    return shares[slot];
  }

  /** Returns the share that belongs to no slot. */
  double unassigned() {
    return Math.max(0, 1 - sum(SlotSet.ALL));
  }

  int largestSlot() {
    return IntStream.range(0, SlotSet.COUNT)
        .reduce(0, (best, slot) -> shares[slot] > shares[best] ? slot : best);
  }
}
