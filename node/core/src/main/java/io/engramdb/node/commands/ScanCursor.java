package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import java.security.SecureRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Encodes the cursors of SCAN, HSCAN, SSCAN and ZSCAN so that a scan can move between processes.
 *
 * <p>Each process hashes with its own secret, so a bucket position is valid only in the process
 * that issued it, the cursor's owner. Another process must restart the scan. If it always did so, a
 * client that balances its calls over replicas would never finish. It therefore counts a miss and
 * returns an empty page, and restarts only when the count reaches a power of two. The owner rounds
 * the count down to a power of two, so successive restarts take 1, 2, 4, ... consecutive misses.
 *
 * <p>From the highest bit: miss count (8 bits), owner (21), position (24). These 53 bits fit a
 * JavaScript or Lua number. A cursor with a count of zero has no owner and starts a new scan.
 */
public final class ScanCursor {
  public static final int POSITION_BITS = 24;
  private static final int OWNER_BITS = 21;
  private static final int MISSES_SHIFT = POSITION_BITS + OWNER_BITS;
  private static final long MAX_POSITION = (1L << POSITION_BITS) - 1;
  private static final long MAX_OWNER = (1L << OWNER_BITS) - 1;
  private static final long MAX_MISSES = 255;

  /** Replaces count and owner where an endpoint has made sure of the process. */
  private static final long VERIFIED = 0x5ca9_5ca9_5aL << POSITION_BITS;

  static final ScanCursor THIS_PROCESS = new ScanCursor(new SecureRandom().nextLong());

  private final long owner;

  ScanCursor(long processId) {
    owner = processId & MAX_OWNER;
  }

  /** Parses the cursor of a request. */
  public static long parse(Args args, int word) {
    return ScanOptions.at(args, word).cursor;
  }

  public static long positionOf(long cursor) {
    return cursor & MAX_POSITION;
  }

  /** Returns a cursor that continues at a position which the receiving process has issued. */
  public static long verified(long position) {
    return VERIFIED | position;
  }

  /**
   * Scans one page and returns the client's next cursor, or 0 at the end.
   *
   * @param visitBucket visits the bucket at a position and returns the next position, 0 at the end
   */
  long advance(
      long cursor, long maxVisits, LongUnaryOperator visitBucket, BooleanSupplier pageIsFull) {
    long misses = cursor >>> MISSES_SHIFT;
    long position = 0;
    if (misses == 0 || misses > MAX_MISSES) {
      misses = 1;
      position = cursor == verified(positionOf(cursor)) ? positionOf(cursor) : 0;
    } else if (((cursor >>> POSITION_BITS) & MAX_OWNER) == owner) {
      misses = Long.highestOneBit(misses);
      position = cursor & MAX_POSITION;
    } else if (misses == MAX_MISSES) {
      throw CommandError.err(
          "invalid cursor: the scan changed nodes too often, start again with 0");
    } else {
      misses++;
      if (Long.bitCount(misses) != 1) {
        return cursor + (1L << MISSES_SHIFT);
      }
    }
    long visits = 0;
    do {
      position = visitBucket.applyAsLong(position);
      visits++;
      if (position == 0) {
        return 0;
      }
      // Positions count from their highest bit, so even in a table of 2^30 buckets every 64th fits.
    } while (position > MAX_POSITION || (visits < maxVisits && !pageIsFull.getAsBoolean()));
    return (misses << MISSES_SHIFT) | (owner << POSITION_BITS) | position;
  }
}
