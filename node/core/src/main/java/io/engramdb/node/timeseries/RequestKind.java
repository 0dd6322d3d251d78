package io.engramdb.node.timeseries;

import io.engramdb.node.command.ExecutionContext;

/** Tells the requests of clients from the effects that a primary has made of them. */
final class RequestKind {
  private RequestKind() {}

  /**
   * Whether the command is an effect: in replay, a slot move, a transaction across shards or a
   * region's operation. A server that this one follows passes its clients' requests on instead.
   */
  static boolean isEffect(ExecutionContext context) {
    return context.replaying() || (context.fromSource() && !context.keyspaces().source().exists());
  }
}
