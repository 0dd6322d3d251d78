package io.engramdb.snapshot.rdb;

/**
 * Whose format it is and which version of it. Numbers 12 to 79 belong to Redis, 80 and more to
 * Valkey, and types 22 and 23 mean other things in the two.
 *
 * @param valkey true for Valkey's own line of versions
 * @param number the version
 */
public record RdbVersion(boolean valkey, int number) {
  /** Newest version of Redis that is read, that of Redis 8.10. */
  public static final int NEWEST_READ = 15;

  /** Newest version of Redis that is written. */
  public static final int NEWEST_WRITTEN = 14;

  /** The only version of Valkey's line that is read. */
  public static final int VALKEY_9 = 80;

  /** Oldest version that is written, that of Redis 5.0 to 6.2. */
  public static final int OLDEST_WRITTEN = 9;

  /** Version of Redis 7.0, the first with functions and without ziplists. */
  public static final int REDIS_7_0 = 10;

  /** Version of Redis 7.2, and what is written unless another one is asked for. */
  public static final int REDIS_7_2 = 11;

  /** Version of Redis 7.4, the first with expiry of hash fields. */
  public static final int REDIS_7_4 = 12;

  /**
   * Version of Redis 8.6, the first in which modules attach data to keys and streams remember what
   * their producers sent.
   */
  public static final int REDIS_8_6 = 13;

  /** Version of Redis 8.8, the first with pending entries that belong to no consumer. */
  public static final int REDIS_8_8 = 14;

  /** Version of Redis 8.10, the first with hash templates. */
  public static final int REDIS_8_10 = 15;

  /** First version that ends in a checksum. */
  static final int FIRST_WITH_CHECKSUM = 5;

  /** Whether files of this version can be written. */
  public static boolean isWritable(int number) {
    return number == VALKEY_9 || (number >= OLDEST_WRITTEN && number <= NEWEST_WRITTEN);
  }

  boolean hasHashTemplates() {
    return !valkey && number >= REDIS_8_10;
  }

  boolean isReadable() {
    return valkey ? number == VALKEY_9 : number >= 1 && number <= NEWEST_READ;
  }

  @Override
  public String toString() {
    return (valkey ? "Valkey " : "Redis ") + number;
  }
}
