package io.engramdb.node.engine.records;

import io.engramdb.node.base.MemoryBudget;

/**
 * Keeps the memory of {@link Records} full: moves what is left in the emptiest array to the end,
 * and gives the array up. Does so a little at a time, as much as others write and remove. Shard
 * thread only, and only while nobody has an address.
 */
public final class Cleaner {

  /** Hears of every record that is moved; the index knows already. */
  @FunctionalInterface
  public interface Listener {
    void moved(long to);
  }

  /** Units that may be wasted in any case. */
  private static final int GONE_UNITS = 512;

  /** Units that are looked at for each one that was written or removed since, and in any case. */
  private static final int PACE = 8;

  private static final int LEAST_UNITS = 256;

  /** Records that are moved together: their buckets are read at once. */
  private static final int BATCH = 16;

  /** Units that are passed at once, at most one record more. */
  private static final int PASSED_UNITS = 4096;

  private final Records records;
  private final KeyIndex index;
  private final Listener listener;
  private final long[] addresses = new long[BATCH];
  private final int[] hashes = new int[BATCH];

  /**
   * One part in this many of what lives may be wasted by records that are gone. The more, the less
   * there is to move for each byte that becomes free: at a fifth about three times as much.
   */
  private int garbageDivisor = MemoryBudget.USUAL_GARBAGE_DIVISOR;

  /** The array that is being emptied, -1 for none, and how far. */
  private int segment = -1;

  private int unit;

  /** Whether it stopped before it was done, and what had been written then. */
  private boolean isBehind;

  private long seenUnits;

  /** The units that had been removed or moved by then. */
  private long seenRetiredUnits;

  public Cleaner(Records records, KeyIndex index, Listener listener) {
    this.records = records;
    this.index = index;
    this.listener = listener;
  }

  /** Whether there is enough to gain. */
  public boolean isNeeded() {
    return excessUnits() > 0;
  }

  private long excessUnits() {
    return records.goneUnits() - GONE_UNITS - records.livingUnits() / garbageDivisor;
  }

  private long retiredUnits() {
    return records.allocatedUnits() - records.livingUnits();
  }

  /** Continues, if it is needed, in proportion to what was written or removed since it stopped. */
  public void clean() {
    long writtenUnits = isBehind ? records.allocatedUnits() - seenUnits : 0;
    long removedUnits = Math.min(retiredUnits() - seenRetiredUnits, excessUnits());
    cleanUnits(LEAST_UNITS + PACE * Math.max(writtenUnits, removedUnits));
  }

  /** Continues over about that many bytes, and returns how many of them were not needed. */
  public long clean(long bytes) {
    return cleanUnits(bytes / Records.UNIT_BYTES) * Records.UNIT_BYTES;
  }

  private long cleanUnits(long units) {
    long left = units;
    while (left > 0 && (segment >= 0 || choose())) {
      left -= step();
    }
    isBehind = left <= 0;
    seenUnits = records.allocatedUnits();
    seenRetiredUnits = retiredUnits();
    return left;
  }

  /** Lets garbage take that part of the live bytes. */
  public void limitGarbage(int divisor) {
    garbageDivisor = divisor;
  }

  private boolean choose() {
    if (!isNeeded()) {
      return false;
    }
    segment = records.emptiestSegment();
    unit = Records.FIRST_UNIT;
    return true;
  }

  /** Moves a few records; answers how many units it has passed. */
  private int step() {
    int from = unit;
    int end = records.endOf(segment);
    int count = 0;
    int pause = records.livingIn(segment) == 0 ? from : Math.min(end, from + PASSED_UNITS);
    while (unit < pause && count < BATCH) {
      long address = Records.address(segment, unit);
      if (!records.isGone(address)) {
        addresses[count] = address;
        hashes[count++] = records.hash(address);
      }
      unit += records.unitsOf(address);
    }
    index.preload(hashes, count);
    for (int i = 0; i < count; i++) {
      long to = records.move(addresses[i]);
      index.move(hashes[i], addresses[i], to);
      listener.moved(to);
    }
    if (records.livingIn(segment) == 0) {
      records.dropSegment(segment);
      segment = -1;
    }
    return unit - from + 1;
  }
}
