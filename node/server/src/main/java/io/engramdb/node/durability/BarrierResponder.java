package io.engramdb.node.durability;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.BarrierAnswer;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import org.jspecify.annotations.NullMarked;

/**
 * The primary's side of read barriers. A query counts as a read of every key: it deletes expired
 * keys (R5), waits for all executed writes (R16), which another replica may show before the primary
 * learns of their commit, and then needs the lease or a later commit (R10, R11).
 */
@NullMarked
final class BarrierResponder {

  /** Further queries are dropped, and their senders repeat them. */
  private static final int MAX_PENDING = 1024;

  private final DurableShard durable;
  private final Shard shard;
  private final MessageRouter messages;
  private int pending;

  BarrierResponder(DurableShard durable, MessageRouter messages) {
    this.durable = durable;
    this.shard = durable.shard();
    this.messages = messages;
  }

  void received(String replica, long id) {
    if (shard.state() != ShardState.LEADING || pending >= MAX_PENDING) {
      return;
    }
    BarrierAnswer.Builder answer =
        BarrierAnswer.newBuilder().setId(id).setTimeMs(shard.expireForRead());
    pending++;
    Futures.whenDone(
        shard.reads().confirm(),
        (confirmed, failure) -> {
          pending--;
          if (failure != null) {
            throw Failures.causeOf(failure);
          }
          if (confirmed) {
            answer.setIndex(durable.appliedIndex());
            messages.send(replica, ShardMessages.BARRIER_ANSWER, answer.build());
          }
        });
  }
}
