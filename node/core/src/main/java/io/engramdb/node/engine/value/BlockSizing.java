package io.engramdb.node.engine.value;

/**
 * Chooses the length of an {@link ElementBlock}'s array.
 *
 * <p>Appending leaves spare room only in the last block. Other changes may leave some in any, so
 * that sizes which vary around a mean seldom need a new array.
 */
final class BlockSizing {
  /** The last block grows in steps of up to this many bytes per element of the collection. */
  private static final int STEP_BYTES_PER_ELEMENT = 4;

  /** Nor does a step exceed this part of the collection, as estimated from that block. */
  private static final int STEP_DIVISOR = 32;

  /**
   * The spare room per element is less than an object for that element would add. A separate text
   * keeps its object, and therefore cancels one element's share.
   */
  private static final int SPARE_BYTES_PER_MEMBER = 8;

  private static final int SPARE_BYTES_PER_FIELD = 20;

  /** Nor does the spare room exceed this part of the records. */
  private static final int SPARE_DIVISOR = 6;

  private BlockSizing() {}

  /**
   * The length for one more element in a series of appends.
   *
   * @param slots the elements in this block, with the new one
   * @param elements those in the whole collection
   */
  static int forAppend(int length, int usedBytes, int slots, int elements) {
    if (slots < ElementBlock.SLOTS && usedBytes <= length) {
      return length;
    }
    return withRoomToGrow(usedBytes, slots, elements);
  }

  private static int withRoomToGrow(int usedBytes, int slots, int elements) {
    int elementBytes = (usedBytes - ElementBlock.EMPTY.length) / slots;
    long allowedBytes =
        (long) elements
            * Math.min(elementBytes, STEP_BYTES_PER_ELEMENT * STEP_DIVISOR)
            / STEP_DIVISOR;
    int missingBytes = (ElementBlock.SLOTS - slots) * elementBytes;
    return HeapSize.roomOf(usedBytes + (int) Math.min(allowedBytes, missingBytes));
  }

  /** The length for a {@link BlockItem} after another change: the present one if within bounds. */
  static int forChange(
      Object item, int usedBytes, int slots, int slotBytes, int elements, boolean isHash) {
    int length = BlockItem.block(item).length;
    int shares = Math.max(0, slots - 1 - BlockItem.textCount(item));
    int spare =
        Math.min(
            (usedBytes - slots * slotBytes) / SPARE_DIVISOR,
            shares * (isHash ? SPARE_BYTES_PER_FIELD : SPARE_BYTES_PER_MEMBER));
    if (length >= usedBytes && length <= withRoomToGrow(usedBytes, slots, elements) + spare) {
      return length;
    }
    return HeapSize.roomOf(usedBytes) + (spare / 2 & -Long.BYTES);
  }
}
