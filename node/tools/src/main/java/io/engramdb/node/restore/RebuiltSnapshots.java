package io.engramdb.node.restore;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The result of a restore as one snapshot per shard, which needs no archive and has no prepare. */
@NullMarked
public final class RebuiltSnapshots {
  private final KeyRing keys = KeyRing.of(SealKey.random());
  private final List<Path> directories = new ArrayList<>();

  /**
   * Runs the restore.
   *
   * @param count how many snapshots share the slots, as in {@link SlotSet#share}
   * @param scratch an empty directory, which the caller deletes. Its files are encrypted
   */
  public RebuiltSnapshots(RestoreRequest request, int count, Path scratch) throws IOException {
    List<SeedFile.Shard> shards = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String id = UUID.randomUUID().toString().replace("-", "");
      shards.add(new SeedFile.Shard(id, SlotSet.share(i, count), List.of(scratch.resolve(id))));
      directories.add(scratch.resolve(id).resolve(StorageNames.SNAPSHOT_DIRECTORY));
    }
    Path downloads = Files.createDirectory(scratch.resolve("downloads"));
    SeedFile.plant(
        new Restore(request, keys).fetch(downloads, _ -> {}),
        shards,
        DatabaseSlots.COUNT,
        DataCapacity.ofMemory(Long.MAX_VALUE),
        ModulePolicy.FAIL,
        ReadWatcher.NONE,
        keys);
  }

  /** Publishes the snapshot with this number, from 0, in the manual series of a store. */
  public StoredSnapshot publish(int number, SnapshotStore store) throws IOException {
    Path directory = directories.get(number);
    try (SnapshotStore local = new SnapshotStore(new DirectoryObjects(directory))) {
      StoredSnapshot seed = HistoryChoice.findInAnyHistory(local, null);
      Path file = directory.resolve(seed.path() + ".rdb");
      return store.publish(SnapshotSeries.MANUAL, seed.manifest(), FileCipher.content(file, keys));
    }
  }
}
