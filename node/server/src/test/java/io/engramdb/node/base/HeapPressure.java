package io.engramdb.node.base;

/** Reports a heap that has filled at once to a pacer. */
public final class HeapPressure {
  private static final long HEAP_BYTES = 1L << 30;

  private HeapPressure() {}

  /** Starts the longest delay, and returns the pacer. */
  public static HeapPacer delayWrites(HeapPacer pacer) {
    synchronized (pacer) {
      pacer.collected(0, HEAP_BYTES);
      pacer.collected(HEAP_BYTES, HEAP_BYTES);
    }
    return pacer;
  }

  /** Ends the delay. */
  public static void release(HeapPacer pacer) {
    pacer.collected(0, HEAP_BYTES);
  }
}
