package io.engramdb.node.base;

/** What a flash tier needs besides the heap. */
public final class FlashSizing {
  public static final long MIN_SIZE_BYTES = 16L << 20;
  static final long MIN_NATIVE_BYTES = 32L << 20;

  private FlashSizing() {}

  public static long nativeBytes(long heapBytes) {
    return Math.max(MIN_NATIVE_BYTES, heapBytes / 8);
  }

  /** Includes room for compactions. */
  public static long diskBytes(long flashSize) {
    return 2 * flashSize + (256L << 20);
  }
}
