package io.engramdb.control.snapshot;

import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.restore.ClusterCut;
import io.engramdb.node.restore.RebuiltSnapshots;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.TemporaryFiles;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps half transactions out of what is made from a snapshot. Daily snapshots that the shards
 * could not take together need the archive.
 */
record WholeSnapshots(ClusterHandles handles) {

  /** Reads the parts of a snapshot in a store. */
  interface Reader {
    void read(StoreUrl store, List<Snapshot.Part> parts) throws IOException;
  }

  /** The restore that gives whole transactions; null if the keys of the parts already do. */
  @Nullable RestoreRequest repair(Snapshot snapshot) throws IOException {
    if (snapshot.parts().size() == 1) {
      return null;
    }
    StoreUrl root = StoreUrl.parse(snapshot.store());
    ClusterCut cut = new ClusterCut();
    for (Snapshot.Part part : snapshot.parts()) {
      try (SnapshotStore store = SnapshotParts.open(root, part.folder())) {
        cut.add(store, store.get(part.path()));
      }
    }
    if (cut.isComplete()) {
      return null;
    }
    if (!snapshot.automated()) {
      return RestoreRequest.of(List.of(root));
    }
    if (cut.isConsistent()) {
      String path = snapshot.parts().getFirst().path();
      return new RestoreRequest(List.of(root), path, null, null, null, null);
    }
    handles.archive(snapshot.cluster());
    return RestoreRequest.at(root, Instant.ofEpochMilli(cut.newestSnapshotMs()));
  }

  /** Replaces the target's content with a copy that needs no archive. */
  List<Snapshot.Part> copy(Snapshot source, StoreUrl target) throws IOException {
    RestoreRequest repair = repair(source);
    return repair == null ? SnapshotParts.copy(source, target) : rebuild(source, repair, target);
  }

  /** Passes on the snapshot's own parts, or temporary ones that replace them. */
  void read(Snapshot snapshot, Reader reader) throws IOException {
    StoreUrl root = StoreUrl.parse(snapshot.store());
    RestoreRequest repair = repair(snapshot);
    if (repair == null) {
      reader.read(root, snapshot.parts());
      return;
    }
    Path directory = Files.createTempDirectory(TemporaryFiles.directory(), "engram-export-");
    try {
      String key = root.option(StoreUrl.KEY_FILE);
      Map<String, String> options = key == null ? Map.of() : Map.of(StoreUrl.KEY_FILE, key);
      StoreUrl copy =
          new StoreUrl(StoreUrl.FILE, directory.resolve("store").toString(), "", options);
      reader.read(copy, rebuild(snapshot, repair, copy));
    } finally {
      PrivateFiles.deleteTree(directory);
    }
  }

  private static List<Snapshot.Part> rebuild(
      Snapshot source, RestoreRequest repair, StoreUrl target) throws IOException {
    int count = source.parts().size();
    Path scratch = Files.createTempDirectory(TemporaryFiles.directory(), "engram-rebuild-");
    try {
      RebuiltSnapshots rebuilt = new RebuiltSnapshots(repair, count, scratch);
      SnapshotParts.clear(target);
      List<Snapshot.Part> parts = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String folder = SnapshotStore.SHARDS + (i + 1);
        try (SnapshotStore store = SnapshotParts.open(target, folder)) {
          SnapshotParts.Located part = new SnapshotParts.Located(folder, rebuilt.publish(i, store));
          parts.add(part.toPart(SlotSet.share(i, count).toString()));
        }
      }
      return parts;
    } finally {
      PrivateFiles.deleteTree(scratch);
    }
  }
}
