package io.engramdb.operator.inventory;

import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.base.NativeBudget;
import io.engramdb.operator.api.ClusterSpec;
import io.fabric8.kubernetes.api.model.Quantity;

/** The memory limit, heap and flash tier of a member. */
public record NodeSize(long memoryBytes, long heapBytes, long flashBytes) {
  public static final NodeSize LOG_VOTER = new NodeSize(512L << 20, 192L << 20, 0);

  private static final long MIN_HEAP_BYTES = 128L << 20;
  private static final long JVM_BYTES = 256L << 20;

  static NodeSize of(ClusterSpec spec, Defaults defaults) {
    ClusterSpec.DataTiering tiering = spec.dataTiering();
    long flash = tiering == null ? 0 : bytes("dataTiering.size", tiering.size());
    SpecCheck.require(
        tiering == null || flash >= FlashSizing.MIN_SIZE_BYTES,
        "dataTiering.size must be at least " + (FlashSizing.MIN_SIZE_BYTES >> 20) + "Mi");
    long memory = bytes("size.memory", spec.size().memory());
    long pool = Long.parseLong(Parameters.of(spec, defaults).value(MemorySizing.POOL_DIRECTIVE));
    SpecCheck.require(
        pool == 0 || pool >= NativeBudget.MIN_POOL_BYTES,
        "parameters: " + MemorySizing.POOL_DIRECTIVE + " must be 0 or at least 64mb");
    long heap =
        spec.size().heap().isEmpty()
            ? derivedHeap(memory, defaults, flash > 0, pool)
            : bytes("size.heap", spec.size().heap());
    SpecCheck.require(heap >= MIN_HEAP_BYTES, "size.heap must be at least 128Mi");
    long flashMemory = flash == 0 ? 0 : FlashSizing.nativeBytes(heap);
    long needed = heap + JVM_BYTES + flashMemory;
    SpecCheck.require(
        memory >= needed, "size.memory must be at least " + Math.ceilDiv(needed, 1 << 20) + "Mi");
    SpecCheck.require(
        pool == 0 || heap <= MemorySizing.heapBytes(memory, pool + flashMemory),
        "size.memory has no room for " + MemorySizing.POOL_DIRECTIVE + " beside the heap");
    return new NodeSize(memory, heap, flash);
  }

  /**
   * Socket buffers, Lua and RocksDB share what the heap leaves. A flash tier needs a third of the
   * memory there, also for the page cache.
   */
  private static long derivedHeap(long memoryBytes, Defaults defaults, boolean tiered, long pool) {
    if (defaults.denseHeap() && !tiered) {
      long heapBytes =
          pool == 0
              ? MemorySizing.heapBytes(memoryBytes)
              : MemorySizing.heapBytes(memoryBytes, pool);
      return Math.max(MIN_HEAP_BYTES, heapBytes);
    }
    boolean large = defaults.largeHeap() && !tiered;
    long twoThirdsMb = ((memoryBytes - JVM_BYTES) >> 20) * 2 / 3;
    long largeMb = large ? (memoryBytes >> 20) * 19 / 20 - 320 : 0;
    return Math.max(MIN_HEAP_BYTES, Math.max(twoThirdsMb, largeMb) << 20);
  }

  /** A memory limit that suits this heap. Only a dense one without a flash tier nearly fills it. */
  public static long memoryFor(long heapBytes, boolean dense) {
    return dense ? MemorySizing.limitBytes(heapBytes) : heapBytes + heapBytes / 2 + JVM_BYTES;
  }

  /** An earlier cluster keeps its value, because a changed one would restart its members. */
  public long maxMemoryBytes(Defaults defaults) {
    return defaults.denseHeap()
        ? MemorySizing.maxMemoryBytes(heapBytes, flashBytes > 0)
        : MemorySizing.roomyMaxMemoryBytes(heapBytes, flashBytes > 0);
  }

  static long bytes(String field, String quantity) {
    SpecCheck.require(
        quantity.matches("\\d{1,15}(k|Ki)?|\\d{1,9}Mi?|\\d{1,6}(\\.\\d{1,6})?[MGT]i?"),
        field + " must be a size such as 512Mi or 4Gi, not '" + quantity + "'");
    return new Quantity(quantity).getNumericalAmount().longValue();
  }

  public boolean holdsAsMuchAs(NodeSize other) {
    return heapBytes >= other.heapBytes && flashBytes >= other.flashBytes;
  }

  /** Returns a size that holds whatever either of the two holds. */
  public NodeSize max(NodeSize other) {
    return new NodeSize(
        Math.max(memoryBytes, other.memoryBytes),
        Math.max(heapBytes, other.heapBytes),
        Math.max(flashBytes, other.flashBytes));
  }
}
