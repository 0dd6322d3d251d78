package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.ClusterBackup;
import io.engramdb.node.orchestration.FinalBackup;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.TransactionPause;
import io.engramdb.node.orchestration.WritePause;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.time.RunningClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stops all members at once. Nothing acknowledged depends on a graceful end, so late processes are
 * killed.
 */
record ClusterStop(ClusterDirectory files, ClusterFile cluster, Progress progress) {
  private static final Duration TRANSACTION_LIMIT = Duration.ofSeconds(15);

  LocalCluster.Stopped withSnapshot(
      @Nullable StoreUrl store, Duration snapshotLimit, Duration limit) {
    // The pause lasts until all have stopped: a write in between would be in no snapshot.
    try (WritePause pause = WritePause.begin(dataNodes(cluster.members()))) {
      try {
        FinalBackup.take(
            pause,
            cluster.currentShards().stream()
                .map(each -> dataNodes(cluster.membersOf(each)))
                .toList(),
            progress,
            () -> {
              snapshot(store == null ? cluster.settings().store() : store, snapshotLimit);
              archive(limit);
            });
      } catch (AdminException e) {
        throw new AdminException(e.reason(), "no snapshot, so nothing was stopped", e);
      }
      files.setStopped(true);
      return endProcesses(limit);
    }
  }

  private List<ServerAddress> dataNodes(List<ClusterMember> members) {
    return members.stream()
        .filter(ClusterMember::holdsData)
        .map(each -> files.address(each, cluster.settings()))
        .toList();
  }

  private void snapshot(@Nullable StoreUrl store, Duration limit) {
    LocalAccess access = new LocalAccess(files);
    if (store != null) {
      new ClusterBackup(access, limit, progress)
          .run(store)
          .forEach(
              stored -> progress.message(stored.snapshot().path() + " is in " + stored.store()));
      return;
    }
    // A prepared transaction ends despite the pause, and must not do so between two snapshots.
    if (!TransactionPause.awaitOpenOnes(access, TRANSACTION_LIMIT)) {
      throw new AdminException(Reason.BUSY, "a transaction across shards has not ended");
    }
    for (ShardEntry shard : cluster.currentShards()) {
      long index = WritePause.awaitCommit(dataNodes(cluster.membersOf(shard)));
      ClusterSnapshot snapshot =
          access.snapshotOf(ClusterBackup.requireSource(access.observe().shard(shard.id())));
      snapshot.make(index, limit);
      progress.message("the snapshot is in " + snapshot.directory());
    }
  }

  LocalCluster.Stopped run(Duration limit) {
    files.setStopped(true);
    archive(limit);
    return endProcesses(limit);
  }

  private Map<String, ProcessHandle> running() {
    return new Processes(files, cluster, progress).running();
  }

  /** Needs a quorum. Each node archives any later writes as it stops. */
  private void archive(Duration limit) {
    try {
      if (ClusterArchiver.isEnabled(cluster) && !running().isEmpty()) {
        ClusterArchiver.archive(files, cluster, limit);
      }
    } catch (AdminException e) {
      progress.message("warning: " + e.getMessage());
    }
  }

  private LocalCluster.Stopped endProcesses(Duration limit) {
    Map<String, ProcessHandle> running = running();
    running.values().forEach(ProcessHandle::destroy);
    List<String> stopped = new ArrayList<>();
    List<String> killed = new ArrayList<>();
    long start = RunningClock.nanoTime();
    running.forEach(
        (name, process) -> {
          boolean ended = MemberProcess.awaitExit(process, limit.minus(RunningClock.since(start)));
          (ended ? stopped : killed).add(name);
          progress.message(
              name + (ended ? " stopped" : " did not stop in " + limit.toSeconds() + " s, killed"));
        });
    return new LocalCluster.Stopped(stopped, killed);
  }
}
