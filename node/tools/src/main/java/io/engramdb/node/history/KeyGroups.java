package io.engramdb.node.history;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.commands.CommandKeys;
import java.util.Arrays;

/**
 * Groups keys whose values may depend on each other, in fixed memory: a union-find over buckets of
 * names. A bucket lies within one slot, so only commands that cross slots make a group cross them.
 */
final class KeyGroups {
  private static final int BUCKETS_PER_SLOT = 256;

  /** Each bucket's parent plus one, or 0 for a root. */
  private final int[] parents = new int[SlotSet.COUNT * BUCKETS_PER_SLOT];

  void join(byte[] first, byte[] second) {
    int root = group(first);
    int other = group(second);
    if (root != other) {
      parents[other] = root + 1;
    }
  }

  int group(byte[] key) {
    int bucket =
        CommandKeys.slotOf(key) * BUCKETS_PER_SLOT
            + Math.floorMod(Arrays.hashCode(key), BUCKETS_PER_SLOT);
    while (parents[bucket] != 0) {
      int parent = parents[bucket] - 1;
      if (parents[parent] != 0) {
        parents[bucket] = parents[parent];
      }
      bucket = parent;
    }
    return bucket;
  }
}
