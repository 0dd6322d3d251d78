package io.engramdb.node.backup;

import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.shard.ShardQuestion;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.objects.HardLinks;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot that somebody wants of a node before it ends: one of its own, and a copy in the
 * store if there is one. Blocks; not for the shard's thread.
 */
public final class FinalSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(FinalSnapshot.class);
  private static final long LOOK_MS = 20;

  private final Configuration configuration;
  private final StoreOpener stores;
  private final SnapshotDirectory directory;
  private final DurableShard durable;
  private final ShardQuestion shard;

  public FinalSnapshot(
      Configuration configuration,
      StoreOpener stores,
      SnapshotSettings snapshots,
      DurableShard durable,
      ShardScheduler scheduler) {
    this.configuration = configuration;
    this.stores = stores;
    this.directory = snapshots.directory();
    this.durable = durable;
    shard = new ShardQuestion(scheduler);
  }

  /** Makes it; returns when it is complete, everywhere. */
  public void make() throws IOException {
    String refusal = shard.ask(() -> durable.startNextSnapshot());
    if (refusal != null) {
      throw new IOException(refusal);
    }
    SnapshotStatus status = status();
    while (status.running()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MS));
      status = status();
    }
    if (status.lastFailed()) {
      throw new IOException("this node could not make one");
    }
    String store = configuration.text("snapshot-store");
    if (!store.isEmpty()) {
      bring(StoreUrl.parse(store));
    }
  }

  private SnapshotStatus status() {
    return shard.ask(() -> durable.snapshotStatus());
  }

  private void bring(StoreUrl url) throws IOException {
    Genesis born = shard.ask(() -> durable.genesis());
    List<SnapshotManifest> kept = born == null ? List.of() : directory.kept(born.incarnation(), 1);
    if (kept.isEmpty()) {
      throw new IOException("there is none to bring into the store");
    }
    SnapshotManifest newest = kept.getFirst();
    // A second name: the node deletes its older snapshots whenever it likes.
    Path file = directory.root().resolve("final-" + UUID.randomUUID() + ".tmp");
    try (SnapshotStore store = stores.open(url)) {
      HardLinks.linkOrCopy(file, directory.file(newest));
      StoredSnapshot stored =
          store.publishVerified(SnapshotSeries.MANUAL, newest, directory.content(file));
      LOG.info("snapshot {} is in {}, read back and equal", stored.path(), store.description());
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
