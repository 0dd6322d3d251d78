package io.engramdb.node.backup.cut;

import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.snapshot.retention.SnapshotWindow;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A member's three roles in the rounds of daily snapshots. */
public final class DailyCut {
  /**
   * What the node provides.
   *
   * @param nowMs the clock of the windows
   * @param requestTimeoutMs how long a client's request may remain undecided
   */
  public record Parts(
      DurableShard durable,
      ShardScheduler scheduler,
      CutPeers peers,
      CutStore store,
      Executor storeThread,
      LongSupplier nowMs,
      LongSupplier requestTimeoutMs) {}

  public final CutPrimary primary;
  public final CutMember member;
  private final CutLeader leader;
  private final Shard shard;

  public DailyCut(Parts parts) {
    shard = parts.durable.shard();
    primary = new CutPrimary(parts.durable, parts.scheduler, parts.peers, parts.requestTimeoutMs);
    member = new CutMember(parts.durable, parts.scheduler, parts.store, parts.storeThread);
    leader = new CutLeader(parts.scheduler, parts.peers, primary, parts.nowMs);
  }

  /** Otherwise the shard takes its snapshot alone, but still serves the rounds of others. */
  public boolean isNeeded() {
    return shard.keyspaces().features().current().supportsExtendedTransactions()
        && !TransactionRecords.of(shard.keyspaces()).dependenciesWithMoves().isEmpty();
  }

  /** Call it about once a second, with the window that is open. */
  public void tick(SnapshotWindow.@Nullable Span window) {
    primary.tick();
    member.tick();
    if (window != null && isNeeded()) {
      leader.tick(window);
    }
  }
}
