package io.engramdb.node.base;

import org.jspecify.annotations.NullMarked;

/**
 * The slots of a cluster's databases. Database 0 spreads its keys over all slots, and each further
 * database keeps all its keys in one. Stored data depends on this mapping.
 */
@NullMarked
public final class DatabaseSlots {
  /** The number of databases in cluster mode. It is fixed, because all shards must agree on it. */
  public static final int COUNT = 16;

  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(SlotSet.COUNT);

  private DatabaseSlots() {}

  /**
   * Returns the slot of a database other than 0: its number with the bits reversed. The first few
   * databases are therefore spread evenly, however many are in use.
   */
  public static int of(int database) {
    return Integer.reverse(database) >>> (Integer.SIZE - SLOT_BITS);
  }
}
