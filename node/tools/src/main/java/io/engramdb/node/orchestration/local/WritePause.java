package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps clients that write to a cluster waiting while it is open. It is renewed all the time, so
 * that they soon go on if this process dies.
 */
public final class WritePause implements AutoCloseable {
  private static final int TIMEOUT_MS = 5000;
  private static final int PAUSE_MS = 30_000;
  private static final int RENEW_MS = 5_000;
  private static final int POLL_MS = 5;

  private final List<ServerAddress> nodes;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("write-pause").daemon().factory());

  private WritePause(List<ServerAddress> nodes) {
    this.nodes = nodes;
  }

  static WritePause begin(ClusterDirectory files, ClusterFile cluster) {
    return begin(dataNodes(files, cluster));
  }

  /** Begins: on all data nodes, because each may become the primary meanwhile. */
  public static WritePause begin(List<ServerAddress> dataNodes) {
    WritePause pause = new WritePause(dataNodes);
    pause.renew();
    pause.thread.scheduleWithFixedDelay(pause::renew, RENEW_MS, RENEW_MS, TimeUnit.MILLISECONDS);
    return pause;
  }

  private static List<ServerAddress> dataNodes(ClusterDirectory files, ClusterFile cluster) {
    return cluster.members().stream()
        .filter(ClusterMember::holdsData)
        .map(each -> files.address(each, cluster.settings()))
        .toList();
  }

  private void renew() {
    tell(nodes, "CLIENT", "PAUSE", Integer.toString(PAUSE_MS), "WRITE");
  }

  /** A node that does not answer takes no writes either. */
  private static List<Map<String, String>> tell(List<ServerAddress> nodes, String... words) {
    List<Map<String, String>> answers = new ArrayList<>();
    for (ServerAddress node : nodes) {
      try (RespClient client = RespClient.connect(node, TIMEOUT_MS)) {
        answers.add(ClusterProbe.facts(client.call(words)));
      } catch (IOException away) {
        // See above.
      }
    }
    return answers;
  }

  /** Position of a shard's last write before the pause in its log. */
  static long newestIndex(ClusterDirectory files, ClusterFile cluster, ShardEntry shard) {
    return awaitCommit(dataNodes(files, cluster.withShards(List.of(shard))));
  }

  /** Waits until one shard has committed its writes from before the pause. Returns their index. */
  public static long awaitCommit(List<ServerAddress> nodes) {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MS);
    boolean leads = true;
    while (leads && System.nanoTime() < endNs) {
      leads = false;
      for (Map<String, String> each : tell(nodes, "INFO", "raft")) {
        if (each.getOrDefault("raft_state", "").equals("leading")) {
          leads = true;
          // What was executed before the pause may still be on its way into the log.
          if (each.get("raft_parked_replies").equals("0")
              && each.get("raft_records_in_flight").equals("0")) {
            return Long.parseLong(each.get("raft_commit_index"));
          }
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    }
    throw new AdminException(
        Reason.OPERATION_FAILED,
        leads
            ? "writes from before the pause are not committed"
            : "no primary serves, so there can't be a snapshot of the newest state");
  }

  @Override
  public void close() {
    thread.shutdownNow();
    try {
      thread.awaitTermination((long) TIMEOUT_MS * nodes.size(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    tell(nodes, "CLIENT", "UNPAUSE");
  }
}
