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

  private HeapCost() {}

  /** The cost of an array whose elements take that many bytes. */
  public static long ofArray(long contentBytes) {
    return ofObject((ARRAY_HEADER_BYTES + contentBytes + 7) & -8L);
  }

  /** The cost of an object of that size, header and padding included. */
  public static long ofObject(long sizeBytes) {
    if (sizeBytes <= EXACT_BYTES) {
      return sizeBytes;
    }
    long region = Region.BYTES;
    return sizeBytes > region / 2
        ? Math.ceilDiv(sizeBytes, region) * region
        : region / (region / sizeBytes);
  }

  /** Initialized with the first large object, which keeps JMX out of the start-up path. */
  private static final class Region {
    /** The launcher's setting; tools that run another collector estimate with it. */
    private static final long SERVER_BYTES = 2 << 20;

    static final long BYTES = read();

    private static long read() {
      var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      long bytes = Long.parseLong(vm.getVMOption("G1HeapRegionSize").getValue());
      return bytes > 0 ? bytes : SERVER_BYTES;
    }
  }
}
