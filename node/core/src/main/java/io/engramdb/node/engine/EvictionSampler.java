package io.engramdb.node.engine;

import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the key to evict when memory is full. The least recently or least frequently used key is
 * approximated as in Redis ({@code evict.c}): each round samples a few keys of each database, and a
 * pool remembers the sixteen best candidates of all rounds. This comes close to a true order at the
 * cost of a few look-ups. For the policy volatile-ttl the choice is exact. Shard thread only.
 */
final class EvictionSampler {

  private static final int POOL_SIZE = 16;

  /** Rounds in which every candidate turned out to be gone; then no key can be evicted. */
  private static final int MAX_ROUNDS = 100;

  private static final int MAX_REDRAWS = 100;

  private final Keyspace[] databases;
  private final AccessRecord access;
  private final RandomGenerator random;

  // The pool, the most worthless last. Keys and not entries: it must not keep values alive.
  private final byte @Nullable [][] keys = new byte[POOL_SIZE][];
  private final int[] homes = new int[POOL_SIZE];
  private final long[] ranks = new long[POOL_SIZE];
  private int pooled;
  private int nextDatabase;
  private SparedKeys spared = SparedKeys.NONE;

  EvictionSampler(Keyspace[] databases, AccessRecord access, RandomGenerator random) {
    this.databases = databases;
    this.access = access;
    this.random = random;
  }

  /**
   * Evicts one key, but none of the spared ones.
   *
   * @return false if there is none that may go
   */
  boolean evictOne(long nowMs, SparedKeys sparedKeys) {
    spared = sparedKeys;
    boolean evicted =
        switch (access.policy.order) {
          case NONE -> false;
          case RANDOM -> evictAny();
          case EXPIRY -> evictSoonest();
          case IDLE, UNMODIFIED, FREQUENCY -> evictWorst(nowMs);
        };
    spared = SparedKeys.NONE;
    return evicted;
  }

  private @Nullable Entry sample(Keyspace database) {
    Entry entry = database.sample(random, access.policy.expiringOnly);
    for (int i = 0; i < MAX_REDRAWS && entry != null && isPoorVictim(database, entry); i++) {
      entry = database.sample(random, access.policy.expiringOnly);
    }
    return entry == null || isSpared(database, entry) ? null : entry;
  }

  private boolean isPoorVictim(Keyspace database, Entry entry) {
    return isSpared(database, entry)
        || (database.table().cold instanceof ColdTable cold && cold.isPoorVictim(entry));
  }

  private boolean isSpared(Keyspace database, Entry entry) {
    return spared.contains(database.index(), entry);
  }

  private boolean evictAny() {
    for (int i = 0; i < databases.length; i++) {
      nextDatabase = (nextDatabase + 1) % databases.length;
      Entry entry = sample(databases[nextDatabase]);
      if (entry != null) {
        databases[nextDatabase].evict(entry);
        return true;
      }
    }
    return false;
  }

  private boolean evictSoonest() {
    Keyspace soonest = databases[0];
    for (Keyspace database : databases) {
      soonest = database.nextKeyExpiryMs() < soonest.nextKeyExpiryMs() ? database : soonest;
    }
    Entry entry = soonest.soonestToExpire();
    if (entry == null) {
      return false;
    }
    if (isPoorVictim(soonest, entry)) {
      return evictAny();
    }
    soonest.evict(entry);
    return true;
  }

  private boolean evictWorst(long nowMs) {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      boolean any = false;
      for (int i = 0; i < databases.length; i++) {
        any |= lookAt(i, nowMs);
      }
      while (pooled > 0) {
        byte[] key = keys[--pooled];
        keys[pooled] = null;
        Keyspace home = databases[homes[pooled]];
        Entry entry = key == null ? null : home.entryOf(key, access.policy.expiringOnly);
        if (entry != null && !isSpared(home, entry)) {
          home.evict(entry);
          return true;
        }
      }
      if (!any) {
        return false;
      }
    }
    return false;
  }

  /** Looks at some keys of a database; false if it has none. */
  private boolean lookAt(int database, long nowMs) {
    boolean any = false;
    for (int i = 0; i < access.samples; i++) {
      Entry entry = sample(databases[database]);
      if (entry == null) {
        return any;
      }
      any = true;
      offer(database, entry, access.worthlessness(entry.access(), nowMs));
    }
    return any;
  }

  private void offer(int database, Entry entry, long rank) {
    if (pooled == POOL_SIZE && rank <= ranks[0]) {
      return;
    }
    byte[] key = entry.key();
    for (int i = 0; i < pooled; i++) {
      if (homes[i] == database && Arrays.equals(keys[i], key)) {
        return;
      }
    }
    if (pooled == POOL_SIZE) {
      move(1, 0, --pooled);
    }
    int place = 0;
    while (place < pooled && ranks[place] < rank) {
      place++;
    }
    move(place, place + 1, pooled - place);
    keys[place] = key;
    homes[place] = database;
    ranks[place] = rank;
    pooled++;
  }

  private void move(int from, int to, int count) {
    System.arraycopy(keys, from, keys, to, count);
    System.arraycopy(homes, from, homes, to, count);
    System.arraycopy(ranks, from, ranks, to, count);
  }

  /** Everything was thrown away. */
  void forget() {
    Arrays.fill(keys, null);
    pooled = 0;
  }
}
