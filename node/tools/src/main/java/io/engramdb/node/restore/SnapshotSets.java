package io.engramdb.node.restore;

import io.engramdb.node.restore.SnapshotSet.Member;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the snapshots that belong together in a cluster's store. It reads only their heads. */
@NullMarked
final class SnapshotSets {
  /** Snapshots that are further apart are of different backups. */
  static final long MAX_SPREAD_MS = Duration.ofHours(12).toMillis();

  private static final long NOT_REMOVED = Long.MAX_VALUE;

  /** A shard's snapshots, newest first. */
  private record Folder(List<StoredSnapshot> snapshots, long removedMs) {}

  private final List<Folder> folders = new ArrayList<>();
  private final Map<StoredSnapshot, SnapshotStore> stores = new HashMap<>();
  private final Map<StoredSnapshot, Member> heads = new HashMap<>();

  /** Adds a shard. The first of a cluster that has grown may have two stores. */
  void add(List<SnapshotStore> places) throws IOException {
    List<StoredSnapshot> snapshots = new ArrayList<>();
    long removedMs = NOT_REMOVED;
    for (SnapshotStore store : places) {
      for (StoredSnapshot each : store.list("", _ -> {})) {
        if (stores.putIfAbsent(each, store) == null) {
          snapshots.add(each);
        }
      }
      removedMs = RemovedShards.removedMs(store.objects()).orElse(removedMs);
    }
    if (places.size() > 1) {
      snapshots.sort(Comparator.comparingLong(SnapshotSets::createdMs).reversed());
    }
    if (!snapshots.isEmpty()) {
      folders.add(new Folder(snapshots, removedMs));
    }
  }

  private static long createdMs(StoredSnapshot snapshot) {
    return snapshot.manifest().createdMs();
  }

  private Member read(StoredSnapshot snapshot) throws IOException {
    Member member = heads.get(snapshot);
    if (member == null) {
      member = Member.read(Objects.requireNonNull(stores.get(snapshot)), snapshot);
      heads.put(snapshot, member);
    }
    return member;
  }

  /** The snapshots of the shards that have not been removed, newest first. */
  List<StoredSnapshot> all() {
    return folders.stream()
        .filter(folder -> folder.removedMs == NOT_REMOVED)
        .flatMap(folder -> folder.snapshots.stream())
        .sorted(Comparator.comparingLong(SnapshotSets::createdMs).reversed())
        .toList();
  }

  SnapshotSet newest() throws IOException {
    return newestExcept(Set.of());
  }

  /** Moves shards back to older snapshots until all agree. Null if they never do. */
  @Nullable SnapshotSet newestThatAgrees() throws IOException {
    Set<StoredSnapshot> excluded = new HashSet<>();
    while (true) {
      SnapshotSet set = newestExcept(excluded);
      if (set.members.isEmpty()) {
        return null;
      }
      if (set.agrees()) {
        // Only the slots can prove that no shard is missing.
        return set.namesSlots() ? set : null;
      }
      excluded.add(
          set.members.stream().filter(set::isAhead).findFirst().orElse(set.newest()).snapshot());
    }
  }

  /** Omits the shards that were removed before the snapshots of all others. */
  private SnapshotSet newestExcept(Set<StoredSnapshot> excluded) throws IOException {
    long oldestMs =
        folders.stream()
            .filter(folder -> folder.removedMs == NOT_REMOVED)
            .flatMap(folder -> newestIn(folder, excluded).stream())
            .mapToLong(SnapshotSets::createdMs)
            .min()
            .orElse(0);
    List<Member> members = new ArrayList<>();
    for (Folder folder : foldersAt(oldestMs)) {
      Optional<StoredSnapshot> newest = newestIn(folder, excluded);
      if (newest.isPresent()) {
        members.add(read(newest.get()));
      }
    }
    return new SnapshotSet(members, shardsAt(oldestMs));
  }

  private static Optional<StoredSnapshot> newestIn(Folder folder, Set<StoredSnapshot> excluded) {
    return folder.snapshots.stream()
        .filter(each -> each.history().equals(folder.snapshots.getFirst().history()))
        .filter(each -> !excluded.contains(each))
        .findFirst();
  }

  private List<Folder> foldersAt(long timeMs) {
    return folders.stream().filter(folder -> folder.removedMs > timeMs).toList();
  }

  private Set<UUID> shardsAt(long timeMs) {
    return foldersAt(timeMs).stream()
        .flatMap(folder -> folder.snapshots.stream())
        .map(each -> each.manifest().shard())
        .collect(Collectors.toSet());
  }

  /**
   * The set of which this snapshot is a member. The snapshots of one daily round have the same
   * time. Otherwise the closest ones are added until the set agrees.
   */
  SnapshotSet containing(String path) throws IOException {
    StoredSnapshot named =
        stores.keySet().stream()
            .filter(each -> each.path().equals(path))
            .findAny()
            .orElseThrow(() -> new IOException("no shard has the snapshot " + path));
    Member anchor = read(named);
    List<StoredSnapshot> others = new ArrayList<>();
    for (Folder folder : foldersAt(anchor.createdMs())) {
      if (!folder.snapshots.contains(named)) {
        companion(anchor, folder).ifPresent(others::add);
      }
    }
    others.sort(Comparator.comparingLong(each -> distanceMs(anchor, each)));
    Set<UUID> shards = shardsAt(anchor.createdMs());
    List<Member> members = new ArrayList<>(List.of(anchor));
    for (StoredSnapshot each : others) {
      SnapshotSet soFar = new SnapshotSet(members, shards);
      if (distanceMs(anchor, each) == 0 || !soFar.namesSlots() || !soFar.agrees()) {
        members.add(read(each));
      }
    }
    return new SnapshotSet(members, shards);
  }

  private static long distanceMs(Member anchor, StoredSnapshot other) {
    return Math.abs(createdMs(other) - anchor.createdMs());
  }

  /** Prefers a snapshot that agrees with the anchor to a closer one. */
  private Optional<StoredSnapshot> companion(Member anchor, Folder folder) throws IOException {
    List<StoredSnapshot> candidates = candidates(anchor, folder);
    if (candidates.stream().map(StoredSnapshot::history).distinct().count() > 1) {
      throw new AmbiguousSetException(anchor.snapshot().path());
    }
    for (StoredSnapshot each : candidates) {
      if (new SnapshotSet(List.of(anchor, read(each)), Set.of()).cut.isConsistent()) {
        return Optional.of(each);
      }
    }
    return candidates.stream().findFirst();
  }

  private static List<StoredSnapshot> candidates(Member anchor, Folder folder) {
    boolean isDaily = anchor.snapshot().isAutomatic();
    List<StoredSnapshot> series =
        folder.snapshots.stream()
            .filter(each -> each.isAutomatic() == isDaily)
            .sorted(Comparator.comparingLong(each -> distanceMs(anchor, each)))
            .toList();
    for (long limitMs : List.of(0L, MAX_SPREAD_MS)) {
      List<StoredSnapshot> close =
          series.stream().filter(each -> distanceMs(anchor, each) <= limitMs).toList();
      if (!close.isEmpty()) {
        return close;
      }
    }
    // In a manual backup, an idle shard repeats its last snapshot.
    return series.stream()
        .filter(each -> !isDaily && createdMs(each) < anchor.createdMs())
        .toList();
  }

  /** Nothing tells which of several clusters' snapshots belong together. */
  static final class AmbiguousSetException extends IOException {
    private static final long serialVersionUID = 1L;

    AmbiguousSetException(String path) {
      super(
          "several clusters have stored snapshots at the time of "
              + path
              + "; copy one of each shard to another store with engram snapshot copy");
    }
  }
}
