package io.engramdb.node.engine.value;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.Dictionary;
import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;

/**
 * Collects members with scores, in any order, into a sorted set; the scores of a member that comes
 * again are combined. Sorting once at the end is cheaper than keeping the order all the time.
 */
public final class ScoreSum {

  private static final int ENTRY_BYTES = 44;

  private final Dictionary<SortedEntry> entries = new Dictionary<>();
  private final CommandMemory memory;

  public ScoreSum(CommandMemory memory) {
    this.memory = memory;
  }

  /** Adds a member, or combines its score with the one that it has. */
  public void add(
      byte[] array, int offset, int length, double score, DoubleBinaryOperator combine) {
    SortedEntry present = entries.find(ByteHash.of(array, offset, length), array, offset, length);
    if (present == null) {
      // Each member exists here and in the sorted set that is built from it.
      memory.reserve(2 * (HeapCost.ofArray(length) + ENTRY_BYTES));
      entries.add(new SortedEntry(new ByteRange(array, offset, length).copy(), score));
    } else {
      present.score = combine.applyAsDouble(present.score, score);
    }
  }

  /** All of them in order. */
  public SortedSetValue toSortedSet(ValueLimits limits) {
    SortedEntry[] sorted = new SortedEntry[entries.size()];
    int[] filled = {0};
    entries.forEach(entry -> sorted[filled[0]++] = entry);
    Arrays.sort(sorted, SortedEntry::compareTo);
    SortedSetValue set = new SortedSetValue();
    set.expect(sorted.length, limits);
    for (SortedEntry entry : sorted) {
      set.add(entry.key, 0, entry.key.length, entry.score, limits);
    }
    return set;
  }
}
