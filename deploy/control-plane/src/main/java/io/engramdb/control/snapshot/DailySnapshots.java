package io.engramdb.control.snapshot;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.BackupStatus;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.tag.Tags;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotSeries;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the daily snapshots of one cluster. Its nodes take them and apply the retention, so that
 * backups continue without the control plane.
 */
public final class DailySnapshots {
  private static final Duration RESCAN_INTERVAL = Duration.ofMinutes(5);
  private static final Duration MAX_SPREAD = Duration.ofHours(12);
  private static final DateTimeFormatter NAME_TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd-HH-mm", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Resources resources;
  private final ClusterHandles handles;
  private final Events events;
  private final Tags tags;
  private final Clock clock;
  private final Set<String> reportedFailures = new HashSet<>();
  private List<Instant> scannedAt = List.of();
  private Instant nextScan = Instant.EPOCH;

  public DailySnapshots(
      Resources resources, ClusterHandles handles, Events events, Tags tags, Clock clock) {
    this.resources = resources;
    this.handles = handles;
    this.events = events;
    this.tags = tags;
    this.clock = clock;
  }

  /** Reports failures, and reads the store when the nodes report a new snapshot. */
  public void refresh(Cluster cluster) throws IOException {
    Topology topology = handles.topology(cluster);
    List<Instant> newest = new ArrayList<>();
    for (Topology.Shard shard : topology.shards()) {
      BackupStatus status = BackupStatus.read(handles.of(cluster), shard);
      newest.add(requireNonNullElse(status.lastSnapshot(), Instant.EPOCH));
      report(
          cluster,
          "SnapshotFailed",
          "The daily snapshot of shard " + shard.name(),
          status.snapshotError());
      report(
          cluster,
          "ArchiveFailed",
          "Archiving the log of shard " + shard.name(),
          status.archiveError());
    }
    if (cluster.isIdle() && (!newest.equals(scannedAt) || clock.instant().isAfter(nextScan))) {
      List<SnapshotParts.Located> found =
          SnapshotParts.list(
              StoreUrl.parse(cluster.site().backupStore()), SnapshotSeries.AUTOMATIC);
      resources.store().atomically(() -> index(cluster, topology, found));
      scannedAt = newest;
      nextScan = clock.instant().plus(RESCAN_INTERVAL);
    }
  }

  private void report(Cluster cluster, String event, String subject, @Nullable String error) {
    if (error == null) {
      reportedFailures.remove(subject);
    } else if (reportedFailures.add(subject)) {
      events.publish(cluster, event, subject + " failed: " + handles.explain(cluster, error));
    }
  }

  private void index(Cluster cluster, Topology topology, List<SnapshotParts.Located> found) {
    if (resources.clusters().find(cluster.name()).filter(Cluster::isRunning).isEmpty()) {
      return;
    }
    Set<String> unlisted =
        found.stream()
            .map(each -> each.stored().path())
            .collect(Collectors.toCollection(HashSet::new));
    for (Snapshot known : resources.automatedSnapshots(cluster)) {
      List<String> paths = known.parts().stream().map(Snapshot.Part::path).toList();
      if (!unlisted.containsAll(paths) && !resources.isInUse(known)) {
        resources.snapshots().delete(known.name());
        tags.removeAll(known);
      }
      paths.forEach(unlisted::remove);
    }
    List<SnapshotParts.Located> candidates =
        found.stream().filter(each -> unlisted.contains(each.stored().path())).toList();
    for (List<SnapshotParts.Located> round : sets(candidates, topology.shards().size())) {
      Instant time = round.getFirst().time();
      String name = "automatic." + cluster.name() + "-" + NAME_TIME.format(time);
      List<Snapshot.Part> parts = SnapshotParts.match(round, topology);
      if (!parts.isEmpty() && resources.snapshots().find(name).isEmpty()) {
        resources
            .snapshots()
            .put(
                new Snapshot(
                    name,
                    true,
                    time,
                    cluster,
                    resources.multiRegionOf(cluster).orElse(null),
                    cluster.site().kmsKeyId(),
                    cluster.site().backupStore(),
                    parts,
                    null,
                    null));
        events.publish(cluster, "SnapshotComplete", "Snapshot " + name + " is complete.");
      }
    }
  }

  /**
   * Groups the snapshots that shards took together, which have the same time, and then the others.
   * Failed attempts may have left further snapshots in the same window.
   */
  static List<List<SnapshotParts.Located>> sets(List<SnapshotParts.Located> found, int shards) {
    List<List<SnapshotParts.Located>> sets =
        new ArrayList<>(
            found.stream()
                .collect(
                    Collectors.groupingBy(
                        SnapshotParts.Located::time, TreeMap::new, Collectors.toList()))
                .values());
    sets.removeIf(set -> set.size() != shards);
    List<SnapshotParts.Located> others = new ArrayList<>(found);
    sets.forEach(others::removeAll);
    sets.addAll(rounds(others));
    return sets;
  }

  /** Groups snapshots, oldest first, that different shards took in the same window. */
  static List<List<SnapshotParts.Located>> rounds(List<SnapshotParts.Located> found) {
    List<List<SnapshotParts.Located>> rounds = new ArrayList<>();
    for (SnapshotParts.Located next : found) {
      if (rounds.isEmpty()
          || rounds.getLast().stream()
              .anyMatch(
                  each ->
                      each.folder().equals(next.folder())
                          || each.time().plus(MAX_SPREAD).isBefore(next.time()))) {
        rounds.add(new ArrayList<>());
      }
      rounds.getLast().add(next);
    }
    return rounds;
  }
}
