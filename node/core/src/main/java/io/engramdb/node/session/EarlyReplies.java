package io.engramdb.node.session;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.shard.Outcome;
import io.engramdb.node.shard.Shard;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one session that may leave before their commit, because the connection was async
 * when they were computed. Shard thread only.
 */
@NullMarked
final class EarlyReplies {
  private final Shard shard;
  private final ClientState client;
  private final ReplyQueue queue;
  private final AsyncMetrics metrics;

  /** The newest record of this epoch that one of them depends on. */
  private long newestSequence;

  EarlyReplies(Shard shard, ClientState client, ReplyQueue queue, AsyncMetrics metrics) {
    this.shard = shard;
    this.client = client;
    this.queue = queue;
    this.metrics = metrics;
  }

  /**
   * Decides about a finished reply, before it is framed.
   *
   * @param needed the record that it depends on; 0 for none
   * @return whether it may leave early
   */
  boolean admit(Outcome outcome, long needed, @Nullable Relay relay) {
    if (needed == 0
        || !client.isAsync()
        || outcome.rejected
        || outcome.alwaysSync
        || outcome.changesWhenCommitted
        || outcome.catalogCalls != null
        || (relay != null && !relay.announceEarlyReply())) {
      return false;
    }
    include(needed);
    shard.lossWindow().include(needed);
    metrics.replies++;
    return true;
  }

  void include(long sequence) {
    newestSequence = Math.max(newestSequence, sequence);
  }

  boolean hasUncommitted() {
    return newestSequence > shard.pipeline().committedSequence();
  }

  /** Holds the output from this position on until every early reply has committed. */
  void fence(long position) {
    if (hasUncommitted()) {
      queue.close(position, newestSequence, 0);
    }
  }

  /** Returns the bytes that may leave now. The window is checked here, when they do. */
  int releasable(long committedSequence) {
    int bytes = queue.releasable(committedSequence);
    if (!queue.isFirstEarly()) {
      return bytes;
    }
    if (!shard.lossWindow().isOpen()) {
      metrics.waits++;
      return bytes;
    }
    return queue.releasableEarly(committedSequence);
  }

  /** Ends the epoch. Returns whether the client may have been told something that is lost. */
  boolean mayBeLost() {
    boolean uncommitted = hasUncommitted();
    metrics.disconnections += uncommitted ? 1 : 0;
    newestSequence = 0;
    return uncommitted;
  }
}
