package io.engramdb.node.restore;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.tier.FlashSettings;
import io.engramdb.node.tier.RocksColdStore;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The keyspaces of an {@link ArchiveReplay}, with a temporary flash tier if it may need one. */
final class ReplayScratch implements AutoCloseable {

  /** Data takes less than this multiple of its stored size, even if its elements are tiny. */
  private static final int MAX_EXPANSION = 16;

  private static final long UNLIMITED_BYTES = 1L << 50;
  private static final long DISK_RESERVE_BYTES = 256L << 20;

  private final Keyspaces keyspaces = Keyspaces.growing();
  private final @Nullable Path directory;
  private final @Nullable RocksColdStore store;

  /** Creates the tier, if any, encrypted and in a private directory inside {@code parent}. */
  ReplayScratch(RestorePlan plan, Path parent) throws IOException {
    MemoryBudget budget = MemoryBudget.ofHeap();
    if (storedBytes(plan) < budget.heapBytes() / MAX_EXPANSION) {
      directory = null;
      store = null;
      return;
    }
    directory = Files.createTempDirectory(parent, "engram-replay-");
    store =
        RocksColdStore.open(
            new FlashSettings(
                directory, UNLIMITED_BYTES, budget.heapBytes(), () -> DISK_RESERVE_BYTES, true),
            _ -> {},
            () -> {});
    keyspaces.enableTier(store, budget, false);
    // The tools' collector keeps a third of the heap for new objects.
    keyspaces.limitMemory(budget.heapBytes() / 3);
  }

  private static long storedBytes(RestorePlan plan) {
    StoredSnapshot base = plan.base();
    return (base == null ? 0 : base.manifest().sizeBytes())
        + plan.segments().stream().mapToLong(SegmentHead::sizeBytes).sum();
  }

  Keyspaces keyspaces() {
    return keyspaces;
  }

  @Override
  public void close() throws IOException {
    if (store != null) {
      store.close();
    }
    if (directory != null) {
      Files.deleteIfExists(directory);
    }
  }
}
