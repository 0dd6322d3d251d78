package io.engramdb.control.snapshot;

import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.node.restore.SnapshotFiles;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists, copies and deletes the snapshots of single shards in a store. */
final class SnapshotParts {
  /** A shard's snapshot and the folder that it was found in. */
  record Located(String folder, StoredSnapshot stored) {
    Instant time() {
      return Instant.ofEpochMilli(stored.manifest().createdMs());
    }

    Snapshot.Part toPart(@Nullable String slots) {
      return new Snapshot.Part(folder, stored.path(), slots, stored.manifest().sizeBytes(), time());
    }
  }

  private SnapshotParts() {}

  static SnapshotStore open(StoreUrl root, String folder) throws IOException {
    return SnapshotStore.open(folder.isEmpty() ? root : root.child(folder));
  }

  /** Returns the snapshots in the root and in the folders of shards, oldest first. */
  static List<Located> list(StoreUrl root, SnapshotSeries series) throws IOException {
    if (root.scheme().equals(StoreUrl.FILE) && Files.notExists(Path.of(root.place()))) {
      return new ArrayList<>();
    }
    List<String> folders = new ArrayList<>(List.of(""));
    try (ObjectStore objects = ObjectStores.open(root)) {
      objects.children().stream()
          .filter(name -> name.matches(SnapshotStore.SHARDS + "\\d+/"))
          .forEach(name -> folders.add(name.replace("/", "")));
    }
    List<Located> found = new ArrayList<>();
    for (String folder : folders) {
      try (SnapshotStore store = open(root, folder)) {
        store.list(series.folder() + "/").forEach(stored -> found.add(new Located(folder, stored)));
      }
    }
    found.sort(Comparator.comparing(Located::time));
    return found;
  }

  /** Keeps the newest manual snapshot of each folder. A final backup may have been repeated. */
  static void deleteSuperseded(StoreUrl root) throws IOException {
    Set<String> folders = new HashSet<>();
    for (Located each : list(root, SnapshotSeries.MANUAL).reversed()) {
      if (!folders.add(each.folder())) {
        try (SnapshotStore store = open(root, each.folder())) {
          store.delete(each.stored());
        }
      }
    }
  }

  /** Returns a part for each shard, or none if the snapshots are not one of each shard. */
  static List<Snapshot.Part> match(List<Located> found, Topology topology) {
    List<Snapshot.Part> parts =
        topology.shards().stream()
            .flatMap(
                shard ->
                    found.stream()
                        .filter(each -> shard.made(each.stored()))
                        .limit(1)
                        .map(each -> each.toPart(shard.slots())))
            .toList();
    return parts.size() == topology.shards().size() && parts.size() == found.size()
        ? parts
        : List.of();
  }

  /** Replaces the target's content with a verified copy that a restore can read as a whole. */
  static List<Snapshot.Part> copy(Snapshot source, StoreUrl target) throws IOException {
    clear(target);
    List<Snapshot.Part> copies = new ArrayList<>();
    for (Snapshot.Part part : source.parts()) {
      String folder = SnapshotStore.SHARDS + (copies.size() + 1);
      try (SnapshotStore from = open(StoreUrl.parse(source.store()), part.folder());
          SnapshotStore to = open(target, folder)) {
        copies.add(
            new Located(folder, SnapshotFiles.copy(from, from.get(part.path()), to))
                .toPart(part.slots()));
      }
    }
    return copies;
  }

  static void delete(Snapshot snapshot) throws IOException {
    StoreUrl root = StoreUrl.parse(snapshot.store());
    if (!snapshot.automated()) {
      clear(root);
      return;
    }
    for (Snapshot.Part part : snapshot.parts()) {
      try (SnapshotStore store = open(root, part.folder())) {
        for (StoredSnapshot stored : store.list(part.path())) {
          store.delete(stored);
        }
      }
    }
  }

  /** Deletes a whole store, which must be one that {@link BackupStores} allocated. */
  static void clear(StoreUrl root) throws IOException {
    if (root.scheme().equals(StoreUrl.FILE)) {
      PrivateFiles.deleteTree(Path.of(root.place()));
      return;
    }
    try (ObjectStore objects = ObjectStores.open(root)) {
      objects.each(
          "",
          "",
          object -> {
            objects.delete(object.name());
            return true;
          });
    }
  }
}
