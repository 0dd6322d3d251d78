package io.engramdb.node.durability;

import io.engramdb.node.command.ShardControl;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.BarrierAnswer;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayDeque;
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

  private record Query(
      String replica, long id, long epoch, ShardControl.ReadPoint point, long timeMs) {}

  private final DurableShard durable;
  private final Shard shard;
  private final MessageRouter messages;
  private final ArrayDeque<Query> pending = new ArrayDeque<>();

  BarrierResponder(DurableShard durable, MessageRouter messages) {
    this.durable = durable;
    this.shard = durable.shard();
    this.messages = messages;
  }

  void received(String replica, long id) {
    if (shard.state() == ShardState.LEADING && pending.size() < MAX_PENDING) {
      long timeMs = shard.expireForRead();
      shard.leaseKeeper().want();
      ShardControl.ReadPoint point = shard.leaseKeeper().readPoint();
      pending.add(new Query(replica, id, shard.pipeline().epoch(), point, timeMs));
    }
  }

  boolean isIdle() {
    return pending.isEmpty();
  }

  /** Answers the queries that are safe to answer, and drops those of an ended epoch. */
  void advance() {
    while (!pending.isEmpty()) {
      Query query = pending.getFirst();
      if (shard.state() == ShardState.LEADING && shard.pipeline().epoch() == query.epoch()) {
        shard.beginTurn();
        if (!shard.leaseKeeper().mayTell(query.point())) {
          return;
        }
        messages.send(
            query.replica(),
            ShardMessages.BARRIER_ANSWER,
            BarrierAnswer.newBuilder()
                .setId(query.id())
                .setIndex(durable.appliedIndex())
                .setTimeMs(query.timeMs())
                .build());
      }
      pending.removeFirst();
    }
  }
}
