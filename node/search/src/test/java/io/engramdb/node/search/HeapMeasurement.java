package io.engramdb.node.search;

import java.lang.management.ManagementFactory;

/**
 * Measures the heap of a JVM that runs one test alone. In a shared one, the nodes of an earlier
 * test stay reachable for some seconds after they were closed, and their release lowers the result.
 */
public final class HeapMeasurement {
  private HeapMeasurement() {}

  public static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
