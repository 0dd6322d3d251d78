package io.engramdb.node.engine.value;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The layout of an array that holds up to {@link #SLOTS} elements: fixed-width slots from the
 * front, and their records, without gaps, from the back.
 *
 * <pre>
 * slot 0 | slot 1 | ... | depth of all records, 2 | spare room | ... | record 1 | record 0
 * slot: depth of the earlier records, 2 | hash, 4 | next id in the bucket, 4 | score, 8 (optional)
 * </pre>
 *
 * <p>A depth is a distance from the end of the array. Methods name a slot by its offset, and the
 * end of the slots in use by the offset of the first unused one.
 */
final class ElementBlock {
  static final int SLOT_BITS = 5;
  static final int SLOTS = 1 << SLOT_BITS;

  private static final int DEPTH_BYTES = Character.BYTES;
  private static final int HASH = DEPTH_BYTES;
  private static final int NEXT = HASH + Integer.BYTES;
  private static final int SCORE = NEXT + Integer.BYTES;

  static final int PLAIN_SLOT_BYTES = SCORE;
  static final int SCORED_SLOT_BYTES = SCORE + Double.BYTES;

  /** A block without elements. It has no room, so nothing is ever written to it. */
  static final byte[] EMPTY = new byte[DEPTH_BYTES];

  private static final VarHandle CHARS = view(char[].class);
  private static final VarHandle INTS = view(int[].class);
  private static final VarHandle LONGS = view(long[].class);

  private ElementBlock() {}

  private static VarHandle view(Class<?> type) {
    return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.LITTLE_ENDIAN);
  }

  static int intAt(byte[] block, int at) {
    return (int) INTS.get(block, at);
  }

  static void setInt(byte[] block, int at, int value) {
    INTS.set(block, at, value);
  }

  static long longAt(byte[] block, int at) {
    return (long) LONGS.get(block, at);
  }

  static void setLong(byte[] block, int at, long value) {
    LONGS.set(block, at, value);
  }

  static int hash(byte[] block, int slot) {
    return intAt(block, slot + HASH);
  }

  static int next(byte[] block, int slot) {
    return intAt(block, slot + NEXT);
  }

  static void setNext(byte[] block, int slot, int id) {
    setInt(block, slot + NEXT, id);
  }

  static double score(byte[] block, int slot) {
    return Double.longBitsToDouble(longAt(block, slot + SCORE));
  }

  static void setScore(byte[] block, int slot, double score) {
    setLong(block, slot + SCORE, Double.doubleToRawLongBits(score));
  }

  private static int depth(byte[] block, int slot) {
    return (char) CHARS.get(block, slot);
  }

  private static void setDepth(byte[] block, int slot, int depth) {
    CHARS.set(block, slot, (char) depth);
  }

  static int recordStart(byte[] block, int slot, int slotBytes) {
    return block.length - depth(block, slot + slotBytes);
  }

  static int recordEnd(byte[] block, int slot) {
    return block.length - depth(block, slot);
  }

  static int usedBytes(byte[] block, int slotsEnd) {
    return slotsEnd + DEPTH_BYTES + depth(block, slotsEnd);
  }

  /** Takes the first unused slot, and returns the start of its record. There must be room. */
  static int append(byte[] block, int slot, int slotBytes, int hash, int recordBytes) {
    setInt(block, slot + HASH, hash);
    setDepth(block, slot + slotBytes, depth(block, slot) + recordBytes);
    return recordStart(block, slot, slotBytes);
  }

  /**
   * Lengthens or shortens a record after its first bytes, which move together with all later
   * records. There must be room.
   */
  static void resizeRecord(
      byte[] block, int slot, int slotBytes, int slotsEnd, int keptBytes, int growth) {
    int from = recordEnd(block, slotsEnd);
    int to = recordStart(block, slot, slotBytes) + keptBytes;
    System.arraycopy(block, from, block, from - growth, to - from);
    for (int later = slot + slotBytes; later <= slotsEnd; later += slotBytes) {
      setDepth(block, later, depth(block, later) + growth);
    }
  }

  /** Overwrites an element with another one, whose record has the same length. */
  static void copyElement(byte[] from, int fromSlot, byte[] to, int toSlot, int slotBytes) {
    System.arraycopy(from, fromSlot + HASH, to, toSlot + HASH, slotBytes - HASH);
    int start = recordStart(from, fromSlot, slotBytes);
    int length = recordEnd(from, fromSlot) - start;
    System.arraycopy(from, start, to, recordStart(to, toSlot, slotBytes), length);
  }

  /** The same elements in an array of another length. */
  static byte[] resized(byte[] block, int slotsEnd, int length) {
    byte[] resized = new byte[length];
    int depth = depth(block, slotsEnd);
    System.arraycopy(block, 0, resized, 0, slotsEnd + DEPTH_BYTES);
    System.arraycopy(block, block.length - depth, resized, length - depth, depth);
    return resized;
  }
}
