package io.engramdb.node.search;

import io.engramdb.node.base.Failures;
import io.engramdb.node.search.fanout.Part;
import io.engramdb.node.search.fanout.RetryException;
import io.engramdb.node.search.live.IndexUnavailableException;
import io.engramdb.node.search.model.QueryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Computes this node's part of an operation, and merges the parts of all shards. */
final class Parts {

  /** Which node may answer for a shard. */
  enum Freshness {
    PRIMARY,
    /** A replica that has passed a read barrier. */
    LINEARIZABLE_REPLICA,
    ANY_REPLICA
  }

  private Parts() {}

  /** Fails with a {@link RetryException} if this node cannot answer for its shard now. */
  static <P> CompletableFuture<Part.Local<P>> runHere(
      SearchNode node, Operation<P> operation, Freshness freshness, QueryBudget budget) {
    if (freshness == Freshness.PRIMARY && !node.state().leads()) {
      return CompletableFuture.failedFuture(notPrimary());
    }
    if (!node.knowsOwnSlots()) {
      return CompletableFuture.failedFuture(new RetryException("their shard is starting"));
    }
    return operation
        .run(budget)
        .handle(
            (answer, failure) -> {
              if (answer == null) {
                RuntimeException cause = Failures.causeOf(failure);
                throw cause instanceof IndexUnavailableException unavailable
                    ? new RetryException(String.valueOf(unavailable.error().getMessage()))
                    : cause;
              }
              // A key that only the replica's clock has expired could reappear after a failover.
              boolean sufficient =
                  freshness == Freshness.ANY_REPLICA
                      || (freshness == Freshness.LINEARIZABLE_REPLICA && !answer.hidExpired());
              if (!answer.asPrimary() && !sufficient) {
                throw notPrimary();
              }
              return new Part.Local<>(answer.slots(), answer.part());
            });
  }

  private static RetryException notPrimary() {
    return new RetryException("their shard is changing its primary");
  }

  /** Any thread. */
  static <P> Reply merge(Operation<P> operation, List<Part<P>> parts, QueryBudget budget) {
    return operation.merge(decode(operation, parts, budget), budget);
  }

  /** Any thread. */
  static <P> List<P> decode(Operation<P> operation, List<Part<P>> parts, QueryBudget budget) {
    List<P> values = new ArrayList<>(parts.size());
    for (Part<P> part : parts) {
      values.add(
          switch (part) {
            case Part.Local<P> local -> local.value();
            case Part.Remote<P> remote -> operation.decode(remote.encoded().bytes(), budget);
          });
    }
    return values;
  }
}
