package io.engramdb.node.commands;

import io.engramdb.node.engine.TierStats;
import io.engramdb.node.metrics.LatencyHistogram;
import java.util.Locale;
import java.util.function.BiConsumer;

/** The fields of {@code INFO flash}. */
final class FlashInfo {
  private FlashInfo() {}

  static void write(TierStats tier, LatencyHistogram reads, BiConsumer<String, Object> field) {
    field.accept("flash_size", tier.capacityBytes());
    field.accept("flash_state", tier.space().name().toLowerCase(Locale.ROOT));
    field.accept("flash_fill_ratio", decimal(tier.fillRatio()));
    field.accept("flash_used_bytes", tier.storedBytes());
    field.accept("flash_disk_bytes", tier.diskBytes());
    field.accept("flash_cold_memory", tier.coldHeapBytes());
    field.accept("flash_minimum_memory", tier.minimumMemoryBytes());
    field.accept("tier_memory_items", tier.memoryItems());
    field.accept("tier_memory_bytes", tier.memoryBytes());
    field.accept("tier_memory_hits", tier.hits());
    field.accept("tier_flash_items", tier.flashItems());
    field.accept("tier_flash_bytes", tier.flashBytes());
    field.accept("tier_flash_hits", tier.misses());
    field.accept("tier_hit_ratio", decimal(tier.hitRatio()));
    field.accept("flash_reads", tier.reads());
    field.accept("flash_blocking_reads", tier.blockingReads());
    field.accept("flash_writes", tier.writes());
    field.accept("flash_read_count", reads.count());
    field.accept("flash_read_usec_sum", reads.totalNs() / 1000);
    field.accept("flash_read_usec_p50", reads.percentileNs(50) / 1000);
    field.accept("flash_read_usec_p99", reads.percentileNs(99) / 1000);
    field.accept("flash_read_usec_max", reads.longestNs() / 1000);
  }

  private static String decimal(double ratio) {
    return String.format(Locale.ROOT, "%.4f", ratio);
  }
}
