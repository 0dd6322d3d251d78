package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.engine.ColdStore;
import io.engramdb.node.engine.TierStats;
import io.engramdb.node.metrics.LatencyHistogram;
import java.util.Locale;
import java.util.function.Supplier;

/** The state of the flash tier. Its names in INFO and in Prometheus follow no common rule. */
public record FlashReport(Supplier<TierStats> stats, Supplier<LatencyHistogram> readLatency)
    implements StatusSource {

  @Override
  public String section() {
    return "flash";
  }

  @Override
  public void describe(MemberStatus.Builder status) {
    TierStats tier = stats.get();
    status
        .getFlashBuilder()
        .setSizeBytes(tier.capacityBytes())
        .setColdMemoryBytes(tier.coldHeapBytes())
        .setMinimumMemoryBytes(tier.minimumMemoryBytes())
        .setFillRatio(tier.fillRatio())
        .setDiskFull(tier.space() == ColdStore.Space.FULL);
  }

  @Override
  public void report(Sink sink) {
    TierStats tier = stats.get();
    Sink metrics = sink.onlyMetrics("flash");
    sink.onlyInfo("flash_size", tier.capacityBytes());
    metrics.gauge("size_bytes", "The directive flash-size", (double) tier.capacityBytes());
    sink.onlyInfo("flash_state", tier.space().name().toLowerCase(Locale.ROOT));
    boolean full = tier.space() == ColdStore.Space.FULL;
    metrics.gauge("disk_full", "Whether the disk takes no more values", full ? 1 : 0);
    sink.onlyInfo("flash_fill_ratio", decimal(tier.fillRatio()));
    metrics.gauge("fill_ratio", "Share of memory and flash that data need", tier.fillRatio());
    sink.onlyInfo("flash_used_bytes", tier.storedBytes());
    sink.gauge("disk_bytes", "Files of the flash tier", (double) tier.diskBytes());
    sink.onlyInfo("flash_cold_memory", tier.coldHeapBytes());
    sink.onlyInfo("flash_minimum_memory", tier.minimumMemoryBytes());
    place(sink, "memory", tier.memoryItems(), tier.memoryBytes(), tier.hits());
    place(sink, "flash", tier.flashItems(), tier.flashBytes(), tier.misses());
    sink.onlyInfo("tier_hit_ratio", decimal(tier.hitRatio()));
    sink.onlyInfo("flash_reads", tier.reads());
    sink.counter("blocking_reads", "Reads that blocked the shard thread", tier.blockingReads());
    sink.counter("writes", "Values written to flash", tier.writes());
    LatencyHistogram reads = readLatency.get();
    metrics.durations("read_duration", "Reads of one value", reads);
    sink.onlyInfo("flash_read_count", reads.count());
    sink.onlyInfo("flash_read_usec_sum", reads.totalNs() / 1000);
    sink.onlyInfo("flash_read_usec_p50", reads.percentileNs(50) / 1000);
    sink.onlyInfo("flash_read_usec_p99", reads.percentileNs(99) / 1000);
    sink.onlyInfo("flash_read_usec_max", reads.longestNs() / 1000);
  }

  private static void place(Sink sink, String place, long items, long bytes, long hits) {
    Sink metrics = sink.onlyMetrics("tier", "tier", place);
    sink.onlyInfo("tier_" + place + "_items", items);
    metrics.gauge("items", "Keys by the place of their value", (double) items);
    sink.onlyInfo("tier_" + place + "_bytes", bytes);
    metrics.gauge("bytes", "Data in memory, and values that are only on flash", (double) bytes);
    sink.onlyInfo("tier_" + place + "_hits", hits);
    metrics.counter("hits", "Reads of keys by the place of their value", hits);
  }

  private static String decimal(double ratio) {
    return String.format(Locale.ROOT, "%.4f", ratio);
  }

  /** The tier and the node's metrics reset their own counters. */
  @Override
  public void reset() {}
}
