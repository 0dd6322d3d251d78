package io.engramdb.node.engine.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What an {@link ElementStore} refers to for each {@link ElementBlock}: the block itself or, if it
 * has long texts, a {@code byte[][]} of the block followed by their arrays. A method that changes
 * an item returns it, or its replacement.
 */
final class BlockItem {
  private BlockItem() {}

  static byte[] block(Object item) {
    return item instanceof byte[] block ? block : ((byte[][]) item)[0];
  }

  static byte @Nullable [] text(Object item, int index) {
    return item instanceof byte[][] arrays && index + 1 < arrays.length ? arrays[index + 1] : null;
  }

  static int textCount(Object item) {
    int count = 0;
    if (item instanceof byte[][] arrays) {
      for (int i = 1; i < arrays.length; i++) {
        count += arrays[i] == null ? 0 : 1;
      }
    }
    return count;
  }

  static Object withBlock(Object item, byte[] block) {
    if (item instanceof byte[][] arrays) {
      arrays[0] = block;
      return arrays;
    }
    return block;
  }

  /** The item is only a little longer than its last text needs. */
  @SuppressWarnings("NullAway") // Only the block is never null.
  static Object withText(Object item, int index, byte @Nullable [] text) {
    byte[][] arrays = item instanceof byte[][] present ? present : new byte[][] {(byte[]) item};
    if (index + 1 >= arrays.length) {
      arrays = Arrays.copyOf(arrays, lengthFor(index + 1));
    }
    arrays[index + 1] = text;
    if (text != null) {
      return arrays;
    }
    int texts = arrays.length - 1;
    while (texts > 0 && arrays[texts] == null) {
      texts--;
    }
    if (texts == 0) {
      return arrays[0];
    }
    return lengthFor(texts) < arrays.length ? Arrays.copyOf(arrays, lengthFor(texts)) : arrays;
  }

  private static int lengthFor(int texts) {
    int step = Math.max(2, Integer.highestOneBit(texts) / 2);
    return 1 + ((texts + step - 1) & -step);
  }

  /** The copy shares the texts. */
  static Object copy(Object item) {
    byte[] block = block(item).clone();
    return item instanceof byte[][] arrays ? withBlock(arrays.clone(), block) : block;
  }

  /** Without the texts. */
  @SuppressWarnings("ReferenceEquality") // All empty stores share one array.
  static long sizeBytes(Object item) {
    byte[] block = block(item);
    return (block == ElementBlock.EMPTY ? 0 : HeapSize.ofArray(block.length))
        + (item instanceof byte[][] arrays ? HeapSize.ofReferences(arrays.length) : 0);
  }
}
