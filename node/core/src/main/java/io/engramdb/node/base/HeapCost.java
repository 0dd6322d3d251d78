package io.engramdb.node.base;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * The heap that an object occupies under G1. No object crosses a region boundary unless it has its
 * regions to itself, so a 1 MiB array with its header costs a whole 2 MiB region.
 */
public final class HeapCost {
  /** Smaller objects waste so little of a region that the waste is not counted. */
  private static final int EXACT_BYTES = 64 << 10;

  private static final int ARRAY_HEADER_BYTES = 12;

  private static final int MIN_REGION_BYTES = 2 << 20;

  /** The launcher chooses larger regions only above this heap size. */
  private static final long MIN_REGION_HEAP_BYTES = 8L << 30;

  public static final int MAX_PAGE_BYTES = 32 << 20;

  /** The size of the large arrays that hold keys: one region each, which G1 never copies. */
  public static final int PAGE_BYTES =
      Runtime.getRuntime().maxMemory() <= MIN_REGION_HEAP_BYTES
          ? MIN_REGION_BYTES
          : Math.clamp(Region.BYTES, MIN_REGION_BYTES, MAX_PAGE_BYTES);

  private HeapCost() {}

  /** The cost of an array whose elements take that many bytes, among many of the same size. */
  public static long ofArray(long contentBytes) {
    long bytes = ofTable(contentBytes);
    return bytes <= EXACT_BYTES || bytes >= Region.BYTES
        ? bytes
        : Region.BYTES / (Region.BYTES / bytes);
  }

  /** The cost of an array among small objects, which fill what it leaves of a shared region. */
  public static long ofTable(long contentBytes) {
    long bytes = (ARRAY_HEADER_BYTES + contentBytes + 7) & -8L;
    return bytes <= EXACT_BYTES || bytes <= Region.BYTES / 2
        ? bytes
        : Math.ceilDiv(bytes, Region.BYTES) * Region.BYTES;
  }

  /** Initialized with the first large object, which keeps JMX out of the start-up path. */
  private static final class Region {
    static final long BYTES = read();

    private static long read() {
      var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      long bytes = Long.parseLong(vm.getVMOption("G1HeapRegionSize").getValue());
      // Tools run another collector.
      return bytes > 0 ? bytes : MIN_REGION_BYTES;
    }
  }
}
