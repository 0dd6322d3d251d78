package io.engramdb.node.search.live;

import io.engramdb.node.base.Futures;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.RecordPosition;
import io.engramdb.node.shard.ShardState;
import java.util.concurrent.CompletableFuture;

/** The role in which a query reads, and in which it must end. Shard thread only. */
final class ReadRoles {
  /** The {@link #role} of a replica. */
  static final long REPLICA = 0;

  /** The role of a node that can answer nothing. */
  static final long NONE = -1;

  private final FeatureShard shard;
  private long slotsVersion = -1;
  private RecordPosition slotsPosition = new RecordPosition(0, 0);

  ReadRoles(FeatureShard shard) {
    this.shard = shard;
  }

  /** The epoch of a primary, {@link #REPLICA} or {@link #NONE}. */
  long role() {
    if (!shard.state().showsData() || shard.keyspaces().source().isLoading()) {
      return NONE;
    }
    return shard.state() == ShardState.LEADING ? shard.epoch() : REPLICA;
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
    if (version != slotsVersion || slotsPosition.epoch() != shard.epoch()) {
      slotsVersion = version;
      slotsPosition = shard.position();
    }
    return slotsPosition.sequence();
  }

  /**
   * Completes a result, at once if possible, or fails it.
   *
   * @param role in which it was read
   * @param sequence the newest record that it may show
   */
  <T> void confirm(long role, long sequence, CompletableFuture<T> result, T value) {
    CompletableFuture<Boolean> confirmed =
        role == REPLICA
            ? CompletableFuture.completedFuture(true)
            : shard.reads().confirm(new RecordPosition(role, sequence));
    Futures.whenDone(
        confirmed,
        (yes, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else if (yes && role == role()) {
            result.complete(value);
          } else {
            result.completeExceptionally(unavailable());
          }
        },
        result::completeExceptionally);
    if (!confirmed.isDone()) {
      Futures.whenDone(result, (_, _) -> confirmed.cancel(false));
    }
  }
}
