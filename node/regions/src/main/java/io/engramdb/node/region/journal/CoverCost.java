package io.engramdb.node.region.journal;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.json.JsonDocument;

/**
 * Decides whether a whole base of a live value fits in memory.
 *
 * <p>A copy that shares its content with the live value takes little of the heap. It must fit
 * nevertheless, because a snapshot stores the two separately, but may use a part of the reserve.
 */
final class CoverCost {
  /** A smaller value is copied without a look at the ledger. */
  private static final int SMALL_BYTES = 128 << 10;

  /** The most that a copy of a set takes for each member. It shares the bytes of long ones. */
  private static final int MEMBER_BYTES = 300;

  private CoverCost() {}

  /**
   * Whether there is room for the copy.
   *
   * @param remainingBytes what the change leaves of the live value, at most its size
   * @param sharedBytes what other bases {@linkplain SharedContent share} with live values
   */
  static boolean fits(Value live, long remainingBytes, MemoryBudget budget, long sharedBytes) {
    long size = live.sizeBytes();
    if (size <= SMALL_BYTES) {
      return true;
    }
    long available = budget.availableBytes() - sharedBytes;
    long reserve = budget.heapBytes() / 8;
    return switch (live) {
      case ListValue _, StreamValue _, JsonDocument _ -> remainingBytes <= available + reserve;
      case SetValue _, SortedSetValue _ ->
          Math.max(remainingBytes, Math.min(size, (long) MEMBER_BYTES * Members.count(live)))
              <= available + reserve;
      case HashValue _ -> size <= available + reserve / 2;
      // A command that removes a string may also return it.
      default -> (remainingBytes < size ? 2 * size : size) <= available;
    };
  }
}
