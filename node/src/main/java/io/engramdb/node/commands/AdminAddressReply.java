package io.engramdb.node.commands;

import io.engramdb.node.command.AdminAddress;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ReplyWriter;
import java.util.concurrent.CompletableFuture;

/** The reply to ENGRAM ADMIN, which waits until the admin port is open. */
record AdminAddressReply(CompletableFuture<AdminAddress> opening) implements DeferredReply {

  @Override
  public boolean tryComplete(ReplyWriter reply, boolean expired) {
    if (!opening.isDone()) {
      return false;
    }
    if (opening.isCompletedExceptionally()) {
      reply.error(CommandError.err(String.valueOf(opening.exceptionNow().getMessage())));
      return true;
    }
    AdminAddress address = opening.join();
    reply.map(3);
    reply.bulk("host");
    reply.bulk(address.host());
    reply.bulk("port");
    reply.integer(address.port());
    reply.bulk("tls");
    reply.integer(address.tls() ? 1 : 0);
    return true;
  }

  @Override
  public long deadlineMs() {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean outlivesRole() {
    return true;
  }

  @Override
  public boolean outlivesInput() {
    return true;
  }
}
