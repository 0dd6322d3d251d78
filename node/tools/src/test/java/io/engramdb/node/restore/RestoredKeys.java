package io.engramdb.node.restore;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The counters with which a restore seeds two new shards, and what it has told the user. */
@NullMarked
public record RestoredKeys(Map<String, Long> counters, String output) {

  public static RestoredKeys of(RestoreRequest request, Path parent) throws IOException {
    return of(new Restore(request), parent);
  }

  static RestoredKeys of(Restore restore, Path parent) throws IOException {
    Path directory = Files.createTempDirectory(parent, "restored");
    List<String> output = new ArrayList<>();
    List<Path> files = restore.fetch(directory, output::add);
    List<SeedFile.Shard> shards = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Path node = directory.resolve("node-" + i);
      shards.add(new SeedFile.Shard("ab".repeat(20), SlotSet.share(i, 2), List.of(node)));
    }
    SeedFile.plant(
        files, shards, 1, DataCapacity.ofMemory(64 << 20), ModulePolicy.FAIL, ReadWatcher.NONE);
    Map<String, Long> counters = new TreeMap<>();
    for (SeedFile.Shard shard : shards) {
      Path seeds = shard.nodeDirectories().getFirst().resolve(StorageNames.SNAPSHOT_DIRECTORY);
      try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(seeds))) {
        counters.putAll(countersIn(store, store.list().getFirst()));
      }
    }
    return new RestoredKeys(counters, String.join("\n", output));
  }

  /** The keys of a snapshot as an export has them. */
  public static Map<String, Long> countersIn(SnapshotStore store, StoredSnapshot snapshot)
      throws IOException {
    Map<String, Long> counters = new TreeMap<>();
    store.read(
        snapshot,
        new KeyVisitor() {
          @Override
          protected void begin(RdbKey key, Kind kind, long count) {
            throw new AssertionError(kind + " is no counter");
          }

          @Override
          public void string(RdbKey key, byte[] value) {
            counters.put(
                new String(key.name(), US_ASCII), Long.parseLong(new String(value, US_ASCII)));
          }
        });
    return counters;
  }
}
