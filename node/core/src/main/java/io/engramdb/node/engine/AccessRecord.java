package io.engramdb.node.engine;

import java.util.random.RandomGenerator;

/**
 * What the 32 bits of an entry say of its use. As in Redis ({@code evict.c}) they mean two things:
 * the second of the last access, or, where the policy counts accesses, the minute of the last one
 * and a counter that grows ever more slowly and decays with time. An entry is not a byte larger for
 * it; after a change of the policy the bits are misread until the key is used again. Shard thread
 * only.
 */
public final class AccessRecord {

  /** Where the counter of a new key begins, so that it is not given up at once. */
  private static final int FIRST_COUNT = 5;

  private static final int MAX_COUNT = 255;
  private static final int COUNT_BITS = 8;
  private static final int MINUTE_MASK = 0xFFFF;
  private static final long MS_PER_MINUTE = 60_000;
  private static final int TICKS_PER_SECOND = 20;

  /** How far an access may lie in the future, after a change of the primary's clock. */
  private static final int MAX_SKEW_TICKS = 3600 * TICKS_PER_SECOND;

  /** A count does not decay after the clock was set back by up to this much. */
  private static final int MAX_STEP_MINUTES = 2 * 24 * 60;

  /**
   * Where eviction ignores reads, the flash tier still needs them. These low bits of the ticks then
   * hold the second of the last access of any kind.
   */
  private static final int USE_MASK = 0x3F;

  /** The directive {@code maxmemory-policy}. */
  public EvictionPolicy policy = EvictionPolicy.NOEVICTION;

  /** The directive {@code maxmemory-samples}: keys looked at for each one that goes. */
  public int samples = 5;

  /** The directive {@code lfu-log-factor}: the larger, the more accesses a count stands for. */
  public int logFactor = 10;

  /** The directive {@code lfu-decay-time}: minutes in which a count loses one; 0 for never. */
  public int decayMinutes = 1;

  private final RandomGenerator random;

  /** Whether accesses are timed in ticks: a flash tier can replace all of memory in seconds. */
  boolean usesTicks;

  AccessRecord(RandomGenerator random) {
    this.random = random;
  }

  private int clock(long nowMs) {
    return (int) (usesTicks ? nowMs / (1000 / TICKS_PER_SECOND) : nowMs / 1000);
  }

  /** The bits of a key that was last used that many seconds ago. */
  int idleFor(long seconds, long nowMs) {
    return clock(nowMs) - (int) (usesTicks ? seconds * TICKS_PER_SECOND : seconds);
  }

  /** The bits of a new key. */
  int created(long nowMs) {
    return policy.countsAccesses() ? minuteBits(nowMs) | FIRST_COUNT : withUse(clock(nowMs), nowMs);
  }

  /** The bits after a read. */
  int read(int bits, long nowMs) {
    return policy.ignoresReads() ? withUse(bits, nowMs) : accessed(bits, nowMs);
  }

  private boolean recordsUse() {
    return usesTicks && policy.ignoresReads();
  }

  private int withUse(int bits, long nowMs) {
    return recordsUse() ? (bits & ~USE_MASK) | ((int) (nowMs / 1000) & USE_MASK) : bits;
  }

  /** The bits after one more access. */
  int accessed(int bits, long nowMs) {
    if (!policy.countsAccesses()) {
      return withUse(clock(nowMs), nowMs);
    }
    int count = count(bits, nowMs);
    if (count < MAX_COUNT) {
      double chance = 1.0 / (Math.max(0, count - FIRST_COUNT) * (double) logFactor + 1);
      count += random.nextDouble() < chance ? 1 : 0;
    }
    return minuteBits(nowMs) | count;
  }

  /** The bits of a key that was used as often as this count says. */
  int counted(int count, long nowMs) {
    return minuteBits(nowMs) | count;
  }

  private static int minuteBits(long nowMs) {
    return ((int) (nowMs / MS_PER_MINUTE) & MINUTE_MASK) << COUNT_BITS;
  }

  /** The counter, decayed up to now. */
  int count(int bits, long nowMs) {
    int count = bits & MAX_COUNT;
    if (decayMinutes == 0) {
      return count;
    }
    int then = bits >>> COUNT_BITS & MINUTE_MASK;
    int passed = (int) (nowMs / MS_PER_MINUTE) - then & MINUTE_MASK;
    if (passed > MINUTE_MASK - MAX_STEP_MINUTES) {
      return count;
    }
    return Math.max(0, count - passed / decayMinutes);
  }

  /** Seconds since the last access. */
  long idleSeconds(int bits, long nowMs) {
    return idleTime(bits, nowMs) / (usesTicks ? TICKS_PER_SECOND : 1);
  }

  private long idleTime(int bits, long nowMs) {
    // In 32 bits the difference stays right when the seconds themselves no longer fit.
    int idle = clock(nowMs) - bits;
    return usesTicks && idle < -MAX_SKEW_TICKS ? Integer.toUnsignedLong(idle) : Math.max(0, idle);
  }

  /** The larger, the sooner the value moves to flash. */
  long coldness(int bits, long nowMs) {
    return recordsUse() ? (nowMs / 1000 - bits) & USE_MASK : worthlessness(bits, nowMs);
  }

  /** The larger, the sooner the key goes. */
  long worthlessness(int bits, long nowMs) {
    if (policy.countsAccesses()) {
      return MAX_COUNT - count(bits, nowMs);
    }
    // An access in the future came before the clock was set back, so it is not the newest.
    return Math.max(idleTime(bits, nowMs), (long) (bits - clock(nowMs)));
  }
}
