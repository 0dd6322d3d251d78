package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.PauseCoverage.Moment;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.snapshot.time.RunningClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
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

  /** Outlasts a pause of the machine between the end of a backup and that of the members. */
  private static final long HOLD_MS = Duration.ofDays(1).toMillis();

  /** Long enough for an election. */
  private static final Duration PRIMARY_LIMIT = Duration.ofSeconds(10);

  private final List<ServerAddress> nodes;
  private final PauseCoverage coverage = new PauseCoverage();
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
    extend(PAUSE_MS);
  }

  /** Makes the pause last without renewals. */
  void hold() {
    extend(HOLD_MS);
  }

  /** Returns to the short pause after {@link #hold}. Writes may pass in between. */
  synchronized void restart() {
    sendToAll("CLIENT", "UNPAUSE");
    coverage.clear();
    renew();
  }

  /** Returns whether a node may have accepted writes between the renewals since the last call. */
  boolean takeGap() {
    return coverage.takeGap();
  }

  private synchronized void extend(long ms) {
    for (ServerAddress node : nodes) {
      try (MemberClient client = new MemberClient(node, TIMEOUT)) {
        Moment sent = Moment.now();
        client.call("CLIENT", "PAUSE", Long.toString(ms), "WRITE");
        String runId = client.info("server").getOrDefault("run_id", "");
        coverage.renewed(node, runId, Moment.now(), sent.plus(ms));
      } catch (AdminException away) {
        // Its next answer shows whether its pause has lasted.
      }
    }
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
    long startNs = RunningClock.nanoTime();
    boolean leads = true;
    while (RunningClock.since(startNs).toMillis() < (leads ? PAUSE_MS : PRIMARY_LIMIT.toMillis())) {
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
      Poll.pause(Duration.ofMillis(leads ? POLL_MS : 20 * POLL_MS));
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
