package io.engramdb.node.search;

import io.engramdb.node.base.ChildJvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Measures the heap in a separate JVM. In a shared one, the nodes of an earlier test stay reachable
 * for some seconds after they were closed, and their release lowers the result.
 */
public final class HeapMeasurement {
  private HeapMeasurement() {}

  /** Runs the main method of the class with this JVM's options, and fails if it throws. */
  public static void run(Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    new ChildJvm(main).run(arguments);
  }

  public static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
