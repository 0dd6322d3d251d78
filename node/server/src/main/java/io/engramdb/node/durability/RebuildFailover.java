package io.engramdb.node.durability;

import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.IndexState;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leadership from a primary that still rebuilds its indexes to a replica that has them. The
 * primary leads until the transfer, so the shard is never left without one. Shard thread only.
 */
@NullMarked
public final class RebuildFailover {
  private static final Logger LOG = LoggerFactory.getLogger(RebuildFailover.class);
  private static final long TRANSFER_TIMEOUT_MS = 1000;

  /** Outlasts a pause of the member or a few lost messages. */
  private static final long REBUILDING_VALID_NS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A member that has transferred leadership may be stopping or leaving, and does not take it back.
   */
  private static final long AFTER_OWN_TRANSFER_NS = TimeUnit.SECONDS.toNanos(5);

  private final DurableShard durable;
  private final ShardScheduler scheduler;
  private final MessageRouter messages;
  private final ReplicaProgress progress;
  private final Supplier<List<String>> dataReplicas;
  private final Map<String, Long> rebuildingUntilNs = new HashMap<>();

  /** Clients wait during a transfer, so each replica gets one attempt per rebuild. */
  private final Set<String> tried = new HashSet<>();

  /** An index of this primary's term, which a successor must have applied; -1 on a replica. */
  private long requiredIndex = -1;

  private long ownTransfers;
  private long silentUntilNs;

  /**
   * Creates the watcher of one node, which serves both roles.
   *
   * @param dataReplicas names of the other voters that hold data
   */
  public RebuildFailover(
      DurableShard durable,
      ShardScheduler scheduler,
      MessageRouter messages,
      ReplicaProgress progress,
      Supplier<List<String>> dataReplicas) {
    this.durable = durable;
    this.scheduler = scheduler;
    this.messages = messages;
    this.progress = progress;
    this.dataReplicas = dataReplicas;
    silentUntilNs = scheduler.nanoTime();
    messages.onShardThread(ShardMessages.INDEX_STATE, this::received);
  }

  /** Whether another member is known to rebuild its indexes. */
  public boolean isRebuilding(String member) {
    return rebuildingUntilNs.containsKey(member);
  }

  /** Call about ten times a second. */
  public void tick() {
    long nowNs = scheduler.nanoTime();
    rebuildingUntilNs.values().removeIf(endNs -> nowNs - endNs > 0);
    noteOwnTransfer();
    Shard shard = durable.shard();
    if (!shard.state().leads()) {
      requiredIndex = -1;
    } else if (requiredIndex < 0) {
      requiredIndex = durable.appliedIndex();
    }
    if (!shard.indexRebuilds().isRunning()) {
      tried.clear();
    } else if (shard.keyspaces().features().current().supportsExtendedSearch()) {
      dataReplicas.get().forEach(member -> send(member, true));
    }
  }

  private void noteOwnTransfer() {
    if (ownTransfers != durable.handOverCount()) {
      ownTransfers = durable.handOverCount();
      silentUntilNs = scheduler.nanoTime() + AFTER_OWN_TRANSFER_NS;
    }
  }

  private void send(String member, boolean rebuilding) {
    messages.send(
        member,
        ShardMessages.INDEX_STATE,
        IndexState.newBuilder().setRebuilding(rebuilding).build());
  }

  private void received(String from, IndexState state) {
    Shard shard = durable.shard();
    long nowNs = scheduler.nanoTime();
    if (!dataReplicas.get().contains(from)) {
      return;
    }
    if (state.getRebuilding()) {
      rebuildingUntilNs.put(from, nowNs + REBUILDING_VALID_NS);
      noteOwnTransfer();
      if (shard.state() == ShardState.FOLLOWING
          && shard.indexRebuilds().areComplete()
          && nowNs - silentUntilNs >= 0) {
        send(from, false);
      }
    } else if (shard.state() == ShardState.LEADING
        && shard.indexRebuilds().isRunning()
        && !durable.isHandingOver()
        && requiredIndex >= 0
        && progress.confirm(from, requiredIndex)
        && !progress.isLagging(from)
        && tried.add(from)) {
      LOG.info("Transferring leadership to {}, which has its indexes", from);
      shard.beginTurn();
      durable.transferLeadership(from, TRANSFER_TIMEOUT_MS, _ -> {});
    }
  }
}
