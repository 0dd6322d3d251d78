package io.engramdb.node.search.live;

import io.engramdb.node.command.ShardControl;
import io.engramdb.node.shard.CommitWaiter;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Holds a primary's results back until what they show has committed and the lease has held after
 * they were read (R10, R11, R16). Shard thread only.
 */
final class ReadConfirmer implements CommitWaiter {
  /** The {@link #role} of a replica. */
  static final long REPLICA = 0;

  /** The role of a node that can answer nothing. */
  static final long NONE = -1;

  private record Read(
      long epoch, ShardControl.ReadPoint point, CompletableFuture<?> result, Runnable complete) {}

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Set<Long> awaitedRecords = new HashSet<>();
  private List<Read> pending = new ArrayList<>();
  private boolean scheduled;
  private long slotsVersion = -1;
  private long slotsEpoch;
  private long slotsSequence;

  ReadConfirmer(Shard shard, ShardScheduler scheduler) {
    this.shard = shard;
    this.scheduler = scheduler;
  }

  /** The epoch of a primary, {@link #REPLICA} or {@link #NONE}. */
  long role() {
    if (!shard.state().showsData() || shard.keyspaces().source().isLoading()) {
      return NONE;
    }
    return shard.state() == ShardState.LEADING ? shard.pipeline().epoch() : REPLICA;
  }

  /** Why a query cannot start, or cannot end in the role in which it started. */
  IndexUnavailableException unavailable() {
    ShardState state = shard.state();
    boolean loads =
        state == ShardState.LOADING
            || state == ShardState.TAINTED
            || state == ShardState.ROLLING_BACK
            || shard.keyspaces().source().isLoading();
    return loads ? IndexUnavailableException.loading() : IndexUnavailableException.roleChanged();
  }

  /** A record of this epoch that is no older than the last change of the shard's slots. */
  long slotsSequence() {
    long version = shard.keyspaces().slots().version();
    if (version != slotsVersion || slotsEpoch != shard.pipeline().epoch()) {
      slotsVersion = version;
      slotsEpoch = shard.pipeline().epoch();
      slotsSequence = shard.leaseKeeper().readPoint().newest();
    }
    return slotsSequence;
  }

  /**
   * Completes a result, at once if possible, or fails it.
   *
   * @param role in which it was read
   * @param sequence the newest record that it may show
   */
  <T> void confirm(long role, long sequence, CompletableFuture<T> result, T value) {
    if (role == REPLICA && role() == REPLICA) {
      result.complete(value);
      return;
    }
    long next = shard.pipeline().openSequence();
    settle(
        new Read(
            role,
            new ShardControl.ReadPoint(sequence, next),
            result,
            () -> result.complete(value)));
  }

  private void settle(Read read) {
    if (read.epoch() != role()) {
      read.result().completeExceptionally(unavailable());
      return;
    }
    shard.beginTurn();
    shard.leaseKeeper().want();
    ShardControl.ReadPoint point = read.point();
    if (shard.leaseKeeper().mayTell(point)) {
      read.complete().run();
      return;
    }
    pending.add(read);
    long committed = shard.pipeline().committedSequence();
    long awaited = committed < point.newest() ? point.newest() : point.next();
    if (awaitedRecords.add(awaited)) {
      shard.pipeline().await(awaited, this);
    }
  }

  /** Settles the results that can be settled. */
  void advance() {
    scheduled = false;
    if (!pending.isEmpty()) {
      List<Read> reads = pending;
      pending = new ArrayList<>();
      for (Read read : reads) {
        if (!read.result().isDone()) {
          settle(read);
        }
      }
    }
  }

  /** A completion may run a client's next command, which must not happen within a commit. */
  private void advanceSoon() {
    if (!scheduled) {
      scheduled = true;
      scheduler.execute(this::advance);
    }
  }

  @Override
  public void recordCommitted() {
    awaitedRecords.removeIf(sequence -> sequence <= shard.pipeline().committedSequence());
    advanceSoon();
  }

  @Override
  public void leadershipLost() {
    awaitedRecords.clear();
    advanceSoon();
  }
}
