package io.engramdb.node.shard;

import io.engramdb.node.base.MemoryBudget;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the running script or transaction has used, by their hashes. It may report a key
 * that was not used, but never misses one. Shard thread only.
 */
@NullMarked
final class UsedKeys {

  /** Most batches use fewer keys, and never need the filter. */
  private static final int LISTED_KEYS = 2048;

  private static final int MAX_FILTER_BITS = 1 << 26;

  private final int mask;

  /** Places in the filter, which has two bits for each hash: read, and written. */
  private final int[] listed = new int[LISTED_KEYS];

  private final BitSet replacedDatabases = new BitSet();
  private int listedCount;
  private @Nullable BitSet filter;

  UsedKeys(MemoryBudget budget) {
    mask = Integer.highestOneBit(Math.clamp(budget.heapBytes() / 32, 64, MAX_FILTER_BITS)) - 1;
    budget.track(MemoryBudget.Use.TEMPORARY, () -> filter == null ? 0 : filter.size() / 8);
  }

  void clear() {
    listedCount = 0;
    filter = null;
    replacedDatabases.clear();
  }

  /**
   * Notes a use.
   *
   * @param written whether an effect may depend on the key, as that of COPY does on its source
   */
  void add(int hash, boolean written) {
    if (listedCount == LISTED_KEYS) {
      filter();
    }
    listed[listedCount++] = placeOf(hash, written);
  }

  /** Notes a flush or a swap, after which all keys of the database count as written. */
  void addDatabase(int database) {
    replacedDatabases.set(database);
  }

  boolean isWritten(int database, int hash) {
    return replacedDatabases.get(database) || filter().get(placeOf(hash, true));
  }

  boolean isUsed(int database, int hash) {
    return isWritten(database, hash) || filter().get(placeOf(hash, false));
  }

  private int placeOf(int hash, boolean written) {
    return (2 * hash + (written ? 1 : 0)) & mask;
  }

  private BitSet filter() {
    if (filter == null) {
      filter = new BitSet(mask + 1);
    }
    while (listedCount > 0) {
      filter.set(listed[--listedCount]);
    }
    return filter;
  }
}
