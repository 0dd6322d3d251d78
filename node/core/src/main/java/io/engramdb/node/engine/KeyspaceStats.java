package io.engramdb.node.engine;

/** Counters that INFO shows. Shard thread only. */
public final class KeyspaceStats {
  public long hits;
  public long misses;

  /** With a flash tier, read look-ups that found the value in memory, and on flash. */
  long residentHits;

  long coldHits;

  public long expiredKeys;
  public long expiredFields;
  public long evictedKeys;

  /** Lookups that hid an expired key or field without deleting it. Never reset. */
  public long hiddenExpired;

  /** Large values that UNLINK has removed, and keys that went by FLUSHALL ASYNC. */
  public long lazilyFreed;

  /** Returns what sets the counters back to their present values. */
  Runnable save() {
    long[] saved = {hits, misses, expiredKeys, expiredFields, evictedKeys, lazilyFreed};
    return () -> {
      hits = saved[0];
      misses = saved[1];
      expiredKeys = saved[2];
      expiredFields = saved[3];
      evictedKeys = saved[4];
      lazilyFreed = saved[5];
    };
  }

  /** CONFIG RESETSTAT. */
  public void reset() {
    hits = 0;
    misses = 0;
    residentHits = 0;
    coldHits = 0;
    expiredKeys = 0;
    expiredFields = 0;
    evictedKeys = 0;
    lazilyFreed = 0;
  }
}
