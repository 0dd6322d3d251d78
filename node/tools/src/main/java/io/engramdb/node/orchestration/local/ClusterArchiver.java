package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.restore.RemovedShards;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/** Brings a local cluster's own snapshot store up to date. */
@NullMarked
final class ClusterArchiver {
  private ClusterArchiver() {}

  /** Whether the cluster was created with settings that archive its log. */
  static boolean isEnabled(ClusterFile cluster) {
    Map<String, String> directives = cluster.settings().directives();
    return directives.containsKey(ClusterSettings.SNAPSHOT_STORE)
        && !"no".equalsIgnoreCase(directives.get("archive"))
        && !"0".equals(directives.get("snapshot-retention-days"));
  }

  /**
   * Sends {@code ENGRAM ARCHIVE} to all primaries in parallel. The error names each shard that
   * failed.
   */
  static void archive(ClusterDirectory files, ClusterFile cluster, Duration limit) {
    ObservedCluster observed = new ClusterProbe(files, cluster).ask();
    Set<String> failures = new ConcurrentSkipListSet<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (ShardEntry shard : cluster.currentShards()) {
        threads.execute(
            () -> {
              try {
                ObservedMember primary =
                    observed
                        .shard(shard.id())
                        .primary()
                        .orElseThrow(
                            () -> new AdminException(Reason.UNAVAILABLE, "no primary answers"));
                ServerAddress address =
                    files.address(cluster.requireMember(primary.name()), cluster.settings());
                try (MemberClient client = new MemberClient(address, limit)) {
                  client.archiveLog();
                }
              } catch (AdminException e) {
                failures.add("can't archive the log of " + shard.name() + ": " + e.getMessage());
              }
            });
      }
    }
    if (!failures.isEmpty()) {
      throw new AdminException(Reason.UNAVAILABLE, String.join("; ", failures));
    }
  }

  static void markRemoved(ClusterSettings settings, int shard, long timeMs) {
    StoreUrl store = settings.store();
    try {
      if (store != null) {
        RemovedShards.mark(store.child(ClusterFile.shardName(shard)), timeMs);
      }
    } catch (IOException e) {
      throw new AdminException(Reason.UNAVAILABLE, "cannot write to " + store, e);
    }
  }
}
