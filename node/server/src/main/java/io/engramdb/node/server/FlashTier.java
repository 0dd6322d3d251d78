package io.engramdb.node.server;

import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.tier.FlashSettings;
import io.engramdb.node.tier.RocksColdStore;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A shard's flash store as its directives describe it. Does nothing if the tier is off. */
final class FlashTier implements AutoCloseable {
  private static final String DEFAULT_DIRECTORY = "flash-tier";

  private final Configuration configuration;
  private final MemoryBudget budget;
  private final @Nullable RocksColdStore store;

  private FlashTier(
      Configuration configuration, MemoryBudget budget, @Nullable RocksColdStore store) {
    this.configuration = configuration;
    this.budget = budget;
    this.store = store;
  }

  static void checkSize(Configuration configuration) throws ConfigException {
    long sizeBytes = configuration.number("flash-size");
    if (sizeBytes == 0 && configuration.flag("flash-spill-all")) {
      throw new ConfigException("flash-spill-all needs flash-size");
    }
    if (sizeBytes != 0 && sizeBytes < FlashSizing.MIN_SIZE_BYTES) {
      throw new ConfigException(
          "flash-size must be 0 or at least " + (FlashSizing.MIN_SIZE_BYTES >> 20) + "mb");
    }
  }

  /**
   * Opens an empty store.
   *
   * @param onFailure must have the shard rebuilt with a new store; runs on any thread
   */
  static FlashTier open(
      Configuration configuration,
      TxLogConfig log,
      MemoryBudget budget,
      NodeMetrics metrics,
      Runnable onFailure)
      throws ConfigException, IOException {
    checkSize(configuration);
    long sizeBytes = configuration.number("flash-size");
    Path directory = directory(configuration, log);
    if (sizeBytes == 0) {
      if (Files.isDirectory(directory)) {
        // Left by a crash before the tier was switched off.
        RocksColdStore.discard(directory);
      }
      return new FlashTier(configuration, budget, null);
    }
    // The reserve applies on any disk: a different mount may still share space with the log.
    FlashSettings settings =
        new FlashSettings(
            directory,
            sizeBytes,
            budget.heapBytes(),
            budget.flashBytes(),
            () -> configuration.number("log-disk-reserve"),
            !configuration.text("data-key-file").isEmpty());
    RocksColdStore store =
        RocksColdStore.open(settings, metrics.flashReadLatency::record, onFailure);
    budget.track(MemoryBudget.Use.TEMPORARY, store::queuedBytes);
    budget.track(MemoryBudget.Use.FLASH, store::nativeBytes);
    return new FlashTier(configuration, budget, store);
  }

  /** Members may share a {@code flash-dir}, so each has its own directory in it. */
  private static Path directory(Configuration configuration, TxLogConfig log) {
    String parent = configuration.text("flash-dir");
    return parent.isEmpty()
        ? log.directory().resolveSibling(DEFAULT_DIRECTORY)
        : log.directory().resolveSibling(parent).resolve(log.shardId() + "-" + log.self());
  }

  /** Gives empty keyspaces the tier. Any thread. */
  Keyspaces attach(Keyspaces empty) {
    if (store != null) {
      empty.enableTier(store, budget, configuration.flag("flash-spill-all"));
      // A snapshot or a rebuild then fills no more memory than the shard may keep.
      empty.limitMemory(Math.min(configuration.number("maxmemory"), budget.dataLimitBytes()));
    }
    return empty;
  }

  @Override
  public void close() {
    if (store != null) {
      store.close();
    }
  }
}
