package io.engramdb.node.monitoring;

import io.engramdb.node.engine.ColdStore;
import io.engramdb.node.engine.TierStats;
import io.engramdb.node.metrics.LatencyHistogram;

/** The metrics of a member with a flash tier. */
final class FlashMetrics {
  private static final String[] MEMORY = {"tier", "memory"};
  private static final String[] FLASH = {"tier", "flash"};

  private FlashMetrics() {}

  static void addTo(MetricsText text, TierStats tier, LatencyHistogram readLatency) {
    String items = "Keys by the place of their value";
    text.gauge("engram_tier_items", items, (double) tier.memoryItems(), MEMORY);
    text.gauge("engram_tier_items", items, (double) tier.flashItems(), FLASH);
    String bytes = "Data in memory, and values that are only on flash";
    text.gauge("engram_tier_bytes", bytes, (double) tier.memoryBytes(), MEMORY);
    text.gauge("engram_tier_bytes", bytes, (double) tier.flashBytes(), FLASH);
    String hits = "Reads of keys by the place of their value";
    text.counter("engram_tier_hits", hits, (double) tier.hits(), MEMORY);
    text.counter("engram_tier_hits", hits, (double) tier.misses(), FLASH);

    text.gauge(
        "engram_flash_size_bytes", "The directive flash-size", (double) tier.capacityBytes());
    text.gauge("engram_flash_disk_bytes", "Files of the flash tier", (double) tier.diskBytes());
    text.gauge(
        "engram_flash_fill_ratio", "Share of memory and flash that data need", tier.fillRatio());
    text.flag(
        "engram_flash_disk_full",
        "Whether the disk takes no more values",
        tier.space() == ColdStore.Space.FULL);
    text.counter("engram_flash_writes", "Values written to flash", (double) tier.writes());
    text.counter(
        "engram_flash_blocking_reads",
        "Reads that blocked the shard thread",
        (double) tier.blockingReads());
    text.histogram("engram_flash_read_duration_seconds", "Reads of one value", readLatency);
  }
}
