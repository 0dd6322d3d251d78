package io.engramdb.node.checkpoint;

import io.engramdb.node.base.UnsupportedFeatureVersionException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.UnknownStateException;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the newest snapshot of this node that is whole. Not for the shard's thread: it reads a file
 * of the size of the data.
 *
 * <p>Everything is compared twice: the file with its manifest, the keys with the digest that was
 * taken of the memory when the file was written. One that does not hold is passed over, loudly, for
 * the one before it, which only means more log. If none holds, the log must have everything; a log
 * that was cut refuses to start without a snapshot, so nobody ever begins empty by mistake.
 */
public final class ShardRestorer {

  private static final Logger LOG = LoggerFactory.getLogger(ShardRestorer.class);
  private static final long NANOS_PER_MS = 1_000_000;

  private final SnapshotDirectory directory;
  private final UUID shard;
  private final Supplier<Keyspaces> emptyKeyspaces;
  private final ValueLimits limits;

  /**
   * A restorer.
   *
   * @param shard whose snapshots are taken
   * @param limits how values are packed
   */
  public ShardRestorer(
      SnapshotDirectory directory,
      UUID shard,
      Supplier<Keyspaces> emptyKeyspaces,
      ValueLimits limits) {
    this.directory = directory;
    this.shard = shard;
    this.emptyKeyspaces = emptyKeyspaces;
    this.limits = limits;
  }

  /**
   * The newest snapshot that holds; null if there is none.
   *
   * @throws IOException if the directory can't be read at all, or a snapshot needs a later build
   */
  public @Nullable LoadedSnapshot newest(LoadProgress progress) throws IOException {
    return newest(progress, _ -> {});
  }

  /** The same; {@code onLoad} gets the log position of each snapshot before it is loaded. */
  public @Nullable LoadedSnapshot newest(LoadProgress progress, Consumer<LogPosition> onLoad)
      throws IOException {
    List<SnapshotManifest> all = directory.list();
    UUID incarnation = null;
    for (SnapshotManifest each : all) {
      if (!each.shard().equals(shard)) {
        LOG.warn("snapshot {} belongs to shard {}, it is passed over", each.name(), each.shard());
        continue;
      }
      // Histories can't be told apart by their positions: the newest file says which is ours.
      if (incarnation == null) {
        incarnation = newestHistory(all);
      }
      if (!each.incarnation().equals(incarnation)) {
        LOG.warn("snapshot {} is of another history, it is passed over", each.name());
        continue;
      }
      onLoad.accept(
          each.index() < 0 ? LogPosition.NONE : new LogPosition(each.term(), each.index()));
      LoadedSnapshot loaded = tryLoad(each, progress.beginSnapshot(each.sizeBytes()));
      if (loaded != null) {
        return loaded;
      }
    }
    for (SnapshotManifest each : all) {
      if (each.index() == ShardSeed.INDEX && each.shard().equals(shard)) {
        throw new IOException(
            "the file that this shard began with is damaged: "
                + directory.file(each)
                + "; the log does not have what is in it");
      }
    }
    if (!all.isEmpty()) {
      LOG.error("none of {} snapshots holds: all of the log is needed", all.size());
    }
    return null;
  }

  private @Nullable UUID newestHistory(List<SnapshotManifest> all) {
    SnapshotManifest newest = null;
    for (SnapshotManifest each : all) {
      if (each.shard().equals(shard) && (newest == null || each.createdMs() > newest.createdMs())) {
        newest = each;
      }
    }
    return newest == null ? null : newest.incarnation();
  }

  private @Nullable LoadedSnapshot tryLoad(SnapshotManifest manifest, LongConsumer onOffset)
      throws IOException {
    long startNanos = System.nanoTime();
    try {
      LoadedSnapshot loaded = load(manifest, onOffset);
      LOG.info(
          "snapshot {} is loaded: {} keys in {} ms",
          manifest.name(),
          manifest.keys(),
          (System.nanoTime() - startNanos) / NANOS_PER_MS);
      return loaded;
    } catch (MissingKeyException e) {
      throw e;
    } catch (UnknownStateException | UnsupportedFeatureVersionException e) {
      // The file is intact, and an older one would only lead to the same state in the log.
      throw new IOException(directory.file(manifest) + ": " + e.getMessage(), e);
    } catch (IOException e) {
      directory.reject(manifest);
      LOG.error("SNAPSHOT {} IS DAMAGED, the one before it is tried", manifest.name(), e);
      return null;
    }
  }

  private LoadedSnapshot load(SnapshotManifest manifest, LongConsumer onOffset) throws IOException {
    return LoadedSnapshot.loadInParallel(
        manifest, to -> directory.read(manifest, to, onOffset), emptyKeyspaces.get(), limits);
  }
}
