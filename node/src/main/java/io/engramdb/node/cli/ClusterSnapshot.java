package io.engramdb.node.cli;

import io.engramdb.node.admin.BackupRecord;
import io.engramdb.node.replication.RespClient;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A snapshot that somebody wants of a cluster on this machine. */
final class ClusterSnapshot {
  private static final int TIMEOUT_MS = 5000;
  private static final long POLL_MS = 50;

  /** How long a member may take to catch up before the next one is looked at. */
  private static final long CATCH_UP_SECONDS = 10;

  private final ClusterDirectory files;
  private final ClusterFile cluster;
  private final OutputOptions output;
  private final long waitSeconds;
  private long takenMs;

  /**
   * A snapshot to be made.
   *
   * @param waitSeconds how long a member may take
   */
  ClusterSnapshot(
      ClusterDirectory files, ClusterFile cluster, OutputOptions output, long waitSeconds) {
    this.files = files;
    this.cluster = cluster;
    this.output = output;
    this.waitSeconds = waitSeconds;
  }

  /**
   * A member that has what is committed now, the one that is spared least.
   *
   * @param atLeast index that it must have as well
   */
  ClusterMember choose(long atLeast) throws CliException, InterruptedException {
    ClusterProbe probe = new ClusterProbe(files, cluster);
    ClusterReport report = probe.ask();
    long committed =
        report.primary().stream()
            .mapToLong(MemberReport::commitIndex)
            .findFirst()
            .orElseGet(
                () ->
                    report.members().stream()
                        .mapToLong(MemberReport::commitIndex)
                        .max()
                        .orElse(-1));
    long wanted = Math.max(committed, atLeast);
    for (MemberReport each : candidates(report)) {
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATCH_UP_SECONDS);
      while (true) {
        if (has(probe.ask(), each.name(), wanted)) {
          return cluster.members().stream()
              .filter(member -> member.name().equals(each.name()))
              .findFirst()
              .orElseThrow();
        }
        if (System.nanoTime() > endNanos) {
          break;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
      }
    }
    throw new CliException("no node with data is up that has everything up to index " + wanted);
  }

  private static boolean has(ClusterReport report, String member, long index) {
    return report.members().stream()
        .anyMatch(
            each -> each.name().equals(member) && each.isUp() && each.appliedIndex() >= index);
  }

  private static List<MemberReport> candidates(ClusterReport report) throws CliException {
    List<MemberReport> candidates =
        report.members().stream()
            .filter(MemberReport::isUp)
            .filter(each -> !each.role().equals(MemberReport.LOG_VOTER))
            .sorted(Comparator.comparing(ClusterSnapshot::burden))
            .toList();
    if (candidates.isEmpty()) {
      throw new CliException("no node with data is up");
    }
    return candidates;
  }

  /** Who is spared: clients of a primary notice most of it, a snapshotter has none. */
  private static int burden(MemberReport member) {
    return switch (member.role()) {
      case MemberReport.SNAPSHOTTER -> 0;
      case MemberReport.REPLICA -> 1;
      default -> 2;
    };
  }

  /** Has it make one of its own, with all that it has now. */
  void make(ClusterMember member) throws IOException, CliException {
    output.progress(member.name() + " makes a snapshot");
    takenMs = System.currentTimeMillis();
    try (RespClient client =
        RespClient.connect(files.address(member, cluster.settings()), TIMEOUT_MS)) {
      // One that runs may have begun before the newest writes: another one follows it.
      client.call("BGSAVE", "SCHEDULE");
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
      String info = String.valueOf(client.call("INFO", "persistence"));
      while (info.contains("rdb_bgsave_in_progress:1")) {
        if (System.nanoTime() > endNanos) {
          throw new CliException(member.name() + " has not made it within " + waitSeconds + " s");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        info = String.valueOf(client.call("INFO", "persistence"));
      }
      if (!info.contains("rdb_last_bgsave_status:ok")) {
        throw new CliException(member.name() + " could not make it, see " + files.logFile(member));
      }
    }
  }

  /**
   * Brings its newest one into a store, under a second name because the node deletes its older
   * snapshots whenever it likes.
   */
  StoredSnapshot publish(ClusterMember member, SnapshotStore store)
      throws IOException, CliException {
    Path own = files.of(member).resolve("snapshots");
    Path link = own.resolve(UUID.randomUUID() + ".tmp");
    try (SnapshotStore local = new SnapshotStore(new DirectoryObjects(own))) {
      StoredSnapshot newest = SnapshotOptions.find(local, SnapshotOptions.NEWEST);
      Files.createLink(link, own.resolve(newest.path() + ".rdb"));
      StoredSnapshot stored = store.publish(SnapshotSeries.MANUAL, newest.manifest(), link);
      recordBackup();
      return stored;
    } finally {
      Files.deleteIfExists(link);
    }
  }

  private void recordBackup() {
    for (ClusterMember member : cluster.members()) {
      try {
        if (member.keepsSnapshots() && Files.isDirectory(files.of(member))) {
          BackupRecord.advance(files.of(member), takenMs);
        }
      } catch (IOException e) {
        output.progress("warning: cannot record the backup for " + member.name() + ": " + e);
      }
    }
  }
}
