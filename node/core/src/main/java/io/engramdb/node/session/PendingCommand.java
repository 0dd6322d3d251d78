package io.engramdb.node.session;

import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.SpanningReply;
import org.jspecify.annotations.NullMarked;

/**
 * A command that has started and waits for an event before it replies, such as {@code BLPOP} or
 * {@code WAIT}.
 *
 * @param needsPeer whether it is abandoned when the client closes its side
 * @param needsPrimary whether a demotion ends it by closing the connection
 * @param blocks whether the client counts as blocked, rather than as served slowly
 * @param spansShards whether it runs as a transaction across shards
 */
@NullMarked
record PendingCommand(
    boolean needsPeer, boolean needsPrimary, boolean blocks, boolean spansShards) {
  static final PendingCommand BLOCKED_ON_KEYS = new PendingCommand(true, true, true, false);

  /** Only a command that waits for others gives up when its client closes. */
  static PendingCommand ofAsync(AsyncReply reply) {
    return new PendingCommand(
        !reply.outlivesInput(), false, !reply.outlivesInput(), reply instanceof SpanningReply);
  }

  static PendingCommand of(DeferredReply reply) {
    return new PendingCommand(!reply.outlivesInput(), reply.disconnectsAtDemotion(), true, false);
  }
}
