package io.engramdb.node.changes;

import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.extension.ShardLog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Waits for conditions that only a commit can make true. Shard thread only. */
final class CommitWatch {
  private static final long CONFIRM_MS = 1000;

  private record Waiter(BooleanSupplier condition, CompletableFuture<Boolean> result) {}

  private final ServerFeature.Host host;
  private final ShardLog durable;
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private boolean scheduled;

  CommitWatch(ServerFeature.Host host) {
    this.host = host;
    durable = host.durable();
    durable.onApplied(this::applied);
  }

  private void applied() {
    if (!waiters.isEmpty() && !scheduled) {
      scheduled = true;
      host.scheduler().execute(this::check);
    }
  }

  private void check() {
    scheduled = false;
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.condition().getAsBoolean()) {
        end(waiter, true);
      }
    }
    if (!waiters.isEmpty()) {
      durable.expediteDelivery();
    }
  }

  private void end(Waiter waiter, boolean holds) {
    waiters.remove(waiter);
    waiter.result().complete(holds);
  }

  private CompletableFuture<Boolean> await(BooleanSupplier condition, long timeoutMs) {
    if (condition.getAsBoolean()) {
      return CompletableFuture.completedFuture(true);
    }
    Waiter waiter = new Waiter(condition, new CompletableFuture<>());
    waiters.add(waiter);
    durable.expediteDelivery();
    host.scheduler().schedule(() -> end(waiter, false), timeoutMs);
    return waiter.result();
  }

  /** Completes with whether the log could be read up to an index in time. */
  CompletableFuture<Boolean> awaitIndex(long index, long timeoutMs) {
    return await(() -> durable.appliedInOrder() >= index, timeoutMs);
  }

  /** Completes with a readable index after which no write lies that was acknowledged by now. */
  CompletableFuture<Long> confirmedEnd() {
    return confirm()
        .thenCompose(_ -> awaitIndex(durable.appliedIndex(), CONFIRM_MS))
        .thenApply(
            readable -> {
              if (!readable) {
                throw Refusal.retry("the log lags");
              }
              return durable.appliedInOrder();
            });
  }

  /** Completes when everything that this shard has executed by now is applied on this node. */
  CompletableFuture<Boolean> confirm() {
    return host.shard()
        .reads()
        .read(() -> true, CONFIRM_MS)
        .exceptionally(
            _ -> {
              throw Refusal.retry("no primary has confirmed the end of the log");
            });
  }
}
