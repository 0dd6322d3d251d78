package io.engramdb.node.engine.value;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.dict.ByteHash;
import java.util.function.DoubleBinaryOperator;

/**
 * Collects members with scores, in any order, into a sorted set; the scores of a member that comes
 * again are combined. Sorting once at the end is cheaper than keeping the order all the time.
 */
public final class ScoreSum {

  /** A member's slot, its bucket and its place in the order. */
  private static final int MEMBER_BYTES = 32;

  private final ElementTable members = new ElementTable(ValueType.SORTED_SET);
  private int longestMember;
  private final CommandMemory memory;

  public ScoreSum(CommandMemory memory) {
    this.memory = memory;
  }

  /** Adds a member, or combines its score with the one that it has. */
  public void add(
      byte[] array, int offset, int length, double score, DoubleBinaryOperator combine) {
    int hash = ByteHash.of(array, offset, length);
    int id = members.find(hash, array, offset, length);
    if (id == ElementTable.NONE) {
      memory.reserve(HeapCost.ofArray(length) + MEMBER_BYTES);
      members.add(hash, new ByteRange(array, offset, length), score);
      longestMember = Math.max(longestMember, length);
    } else {
      members.setScore(id, combine.applyAsDouble(members.store.score(id), score));
    }
  }

  /** All of them in order. Nothing may be added afterwards. */
  public SortedSetValue toSortedSet(ValueLimits limits) {
    SortedSetValue large = SortedSetValue.owning(members);
    if (large.size() > limits.sortedSetPackedEntries
        || longestMember > limits.sortedSetPackedValueBytes) {
      return large;
    }
    memory.reserve(members.sizeBytes());
    SortedSetValue packed = new SortedSetValue();
    large.forEach(
        (array, offset, length, score) -> {
          packed.add(array, offset, length, score, limits);
          return true;
        });
    return packed;
  }
}
