package io.engramdb.control.console;

/**
 * A key with its CPU time, traffic or size.
 *
 * @param openable whether the key browser can show it
 */
record RankedKey(Excerpt name, long database, boolean openable, String shard, long amount) {
  /** Nodes cut longer names in their rankings. */
  private static final int MAX_WHOLE_BYTES = 1024;

  static RankedKey of(Excerpt name, long database, String shard, long amount) {
    boolean openable = name.length() <= MAX_WHOLE_BYTES;
    return new RankedKey(name, database, openable, shard, amount);
  }

  RankedKey plus(RankedKey other) {
    return new RankedKey(name, database, openable, shard, amount + other.amount);
  }
}
