package io.engramdb.node.commands;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** A reply that waits for an operation, even if the node stops being the primary meanwhile. */
@NullMarked
record FutureReply<T>(CompletableFuture<T> operation, BiConsumer<ReplyWriter, T> success)
    implements DeferredReply.Untimed {

  /** Starts the operation, and answers now or once it has ended. */
  static <T> void await(
      ExecutionContext context,
      ReplyWriter reply,
      Supplier<CompletableFuture<T>> operation,
      BiConsumer<ReplyWriter, T> success) {
    if (!context.mayDefer()) {
      throw CommandError.NOT_IN_TRANSACTION;
    }
    FutureReply<T> pending = new FutureReply<>(operation.get(), success);
    if (!pending.tryComplete(reply, false)) {
      context.defer(pending);
    }
  }

  @Override
  public boolean tryComplete(ReplyWriter reply, boolean expired) {
    if (!operation.isDone()) {
      return false;
    }
    if (operation.isCompletedExceptionally()) {
      reply.error(CommandError.err(String.valueOf(operation.exceptionNow().getMessage())));
    } else {
      success.accept(reply, operation.join());
    }
    return true;
  }

  @Override
  public boolean outlivesInput() {
    return true;
  }
}
