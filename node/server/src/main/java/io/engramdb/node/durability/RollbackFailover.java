package io.engramdb.node.durability;

import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to a current replica when the rebuild of a rollback takes long. A replica is
 * current if it serves reads and reports that it has applied all that the primary has committed.
 * The rebuild continues whatever the outcome, because this node needs its data in either role.
 *
 * <p>Shard thread only.
 */
@NullMarked
public final class RollbackFailover {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackFailover.class);

  /** A shorter rebuild keeps the primary in place, since not every client follows a failover. */
  private static final long GRACE_MS = 500;

  private static final long POLL_MS = 10;
  private static final long TRANSFER_TIMEOUT_MS = 2000;

  private final DurableShard durable;
  private final ShardScheduler scheduler;
  private final ReplicaProgress progress;
  private final Supplier<List<String>> dataReplicas;
  private @Nullable Search search;

  private RollbackFailover(
      DurableShard durable,
      ShardScheduler scheduler,
      ReplicaProgress progress,
      Supplier<List<String>> dataReplicas) {
    this.durable = durable;
    this.scheduler = scheduler;
    this.progress = progress;
    this.dataReplicas = dataReplicas;
  }

  /**
   * Watches the rollbacks of a shard from now on.
   *
   * @param dataReplicas names of the other voters that hold data
   */
  public static void install(
      DurableShard durable,
      ShardScheduler scheduler,
      ReplicaProgress progress,
      Supplier<List<String>> dataReplicas) {
    durable.onRollback(new RollbackFailover(durable, scheduler, progress, dataReplicas)::begin);
  }

  private void begin() {
    Search next = new Search();
    search = next;
    scheduler.schedule(next::poll, GRACE_MS);
  }

  /** Looks for a successor until one rollback ends, and tries each replica at most once. */
  private final class Search {
    private final Set<String> tried = new HashSet<>();
    private boolean reportsAreFresh;

    void poll() {
      if (!equals(search)
          || durable.shard().state() != ShardState.ROLLING_BACK
          || !durable.isRebuilding()) {
        return;
      }
      if (durable.isHandingOver()) {
        reportsAreFresh = false;
      } else {
        transferToCurrentReplica();
      }
      scheduler.schedule(this::poll, POLL_MS);
    }

    private void transferToCurrentReplica() {
      if (!reportsAreFresh) {
        // A replica may have stopped, restarted or become busy since its last report.
        progress.forgetReports();
        reportsAreFresh = true;
      }
      for (String replica : dataReplicas.get()) {
        if (!tried.contains(replica) && progress.confirm(replica, durable.appliedIndex())) {
          LOG.info("Transferring leadership to {} while the rollback continues", replica);
          tried.add(replica);
          durable.transferLeadership(replica, TRANSFER_TIMEOUT_MS, _ -> {});
          return;
        }
      }
    }
  }
}
