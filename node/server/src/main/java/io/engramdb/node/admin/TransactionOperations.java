package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.ListTransactionsRequest;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SettleTransactionsRequest;
import io.engramdb.node.admin.v1.TransactionList;
import io.engramdb.node.command.ShardStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lists and settles the transactions across shards that wait for another shard.
 *
 * @param port null if cluster mode is off
 */
public record TransactionOperations(ShardInvoker invoker, ShardStatus status, @Nullable Port port) {
  /** Shard thread only. A result fails with an {@link AdminException}. */
  public interface Port {
    CompletableFuture<TransactionList> list(List<String> shardIds);

    /** Returns whether it has changed anything. */
    CompletableFuture<Boolean> settle(SettleTransactionsRequest request);
  }

  TransactionList list(ListTransactionsRequest request) {
    return port == null
        ? TransactionList.getDefaultInstance()
        : onPrimary(present -> present.list(request.getShardIdsList()));
  }

  boolean settle(SettleTransactionsRequest request) {
    if (request.getShardIdsCount() == 0) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "a shard id is required");
    }
    return onPrimary(present -> present.settle(request));
  }

  private <T> T onPrimary(Function<Port, CompletableFuture<T>> operation) {
    Port present = port;
    if (present == null) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "cluster mode is off");
    }
    CompletableFuture<T> result =
        invoker.call(
            () -> {
              MemberOperations.requirePrimary(status);
              return operation.apply(present);
            });
    invoker.await(result);
    if (result.isCompletedExceptionally() && result.exceptionNow() instanceof AdminException e) {
      throw e;
    }
    return result.join();
  }
}
