package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.ServerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Keeps clients that write to a cluster waiting while it is open. It is renewed all the time, so
 * that they soon go on if this process dies.
 */
public final class WritePause implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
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

  /** Begins: on all data nodes, because each may become the primary meanwhile. */
  public static WritePause begin(List<ServerAddress> dataNodes) {
    WritePause pause = new WritePause(dataNodes);
    pause.renew();
    pause.thread.scheduleWithFixedDelay(pause::renew, RENEW_MS, RENEW_MS, TimeUnit.MILLISECONDS);
    return pause;
  }

  private void renew() {
    sendToAll("CLIENT", "PAUSE", Integer.toString(PAUSE_MS), "WRITE");
  }

  private void sendToAll(String... command) {
    askAll(nodes, client -> Replies.text(client.call(command)));
  }

  private static <T> List<T> askAll(List<ServerAddress> nodes, Function<MemberClient, T> request) {
    List<T> answers = new ArrayList<>();
    for (ServerAddress node : nodes) {
      try (MemberClient client = new MemberClient(node, TIMEOUT)) {
        answers.add(request.apply(client));
      } catch (AdminException away) {
        // A node that does not answer takes no writes either.
      }
    }
    return answers;
  }

  /** Waits until one shard has committed its writes from before the pause. Returns their index. */
  public static long awaitCommit(List<ServerAddress> nodes) {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MS);
    boolean leads = true;
    while (leads && System.nanoTime() < endNs) {
      leads = false;
      for (Map<String, String> each : askAll(nodes, client -> client.info("raft"))) {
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
      thread.awaitTermination(TIMEOUT.toMillis() * nodes.size(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    sendToAll("CLIENT", "UNPAUSE");
  }
}
