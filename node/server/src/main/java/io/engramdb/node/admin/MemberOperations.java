package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.ReplicaProgress;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MembershipException;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leadership transfer and changes of members. These return whether they changed anything. */
public record MemberOperations(
    ShardInvoker invoker,
    ShardStatus status,
    ShardControl control,
    DurableShard durable,
    ReplicaProgress progress,
    RatisTxLog log) {

  private static final Logger LOG = LoggerFactory.getLogger(MemberOperations.class);
  private static final long TRANSFER_TIMEOUT_MS = 10_000;

  /** Returns whether a failover to this member should still wait. */
  boolean warmUp() {
    return invoker.call(
        () -> {
          progress.ownWarmUp().request();
          return progress.ownWarmUp().isPending();
        });
  }

  boolean failover(String target) {
    CompletableFuture<Boolean> transferred = new CompletableFuture<>();
    if (!invoker.call(() -> startTransfer(target, transferred))) {
      return false;
    }
    invoker.await(transferred);
    if (!transferred.join()) {
      throw new AdminException(
          Reason.OPERATION_FAILED, target + " did not take over; the primary is unchanged");
    }
    invoker.until(() -> hasWon(target));
    return true;
  }

  /** Returns false while the election is open, and throws if another member has won it. */
  private boolean hasWon(String target) {
    String winner = primaryName(status);
    if (winner.equals(target)) {
      return true;
    }
    // This node also lists itself while it is elected but may still pass the role on.
    if (winner.isEmpty() || (winner.equals(status.self().name()) && !status.isPrimary())) {
      return false;
    }
    throw new AdminException(Reason.OPERATION_FAILED, target + " did not win the election");
  }

  private boolean startTransfer(String target, CompletableFuture<Boolean> transferred) {
    if (!member(target).holdsData()) {
      throw new AdminException(Reason.INVALID_ARGUMENT, target + " is not a data node");
    }
    if (primaryName(status).equals(target)
        && (status.isPrimary() || !status.self().name().equals(target))) {
      return false;
    }
    requirePrimary(status);
    if (!isOnline(target)) {
      throw new AdminException(Reason.FAILED_PRECONDITION, target + " is not online");
    }
    durable.shard().beginTurn();
    if (!durable.handOver(target, TRANSFER_TIMEOUT_MS, transferred::complete)) {
      throw new AdminException(Reason.BUSY, "the primary is " + status.stateName());
    }
    LOG.info("Transferring leadership to {}", target);
    return true;
  }

  boolean add(String name) {
    return change(name, control.membership()::add);
  }

  boolean remove(String name) {
    return change(name, control.membership()::remove);
  }

  boolean removeShard(String id) {
    return change(id, control.membership()::removeShard);
  }

  boolean replace(String lost, String successor, boolean force) {
    return change(
        lost,
        _ -> {
          boolean begun =
              log.members().stream()
                  .anyMatch(
                      each -> each.name().equals(successor) && each.replaced().contains(lost));
          if (!begun && !force && !member(lost).equals(status.self()) && isOnline(lost)) {
            throw new AdminException(
                Reason.FAILED_PRECONDITION, lost + " is online; stop it or force the replacement");
          }
          return control.membership().replace(lost, successor);
        });
  }

  boolean recordOperation(String description) {
    if (!description.matches("\\P{Cc}{0,1024}")) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT, "a description is one line of at most 1024 characters");
    }
    return onPrimary(
        () -> {
          CatalogPort catalog = durable.shard().services().catalog();
          if (catalog == null) {
            throw new AdminException(Reason.FAILED_PRECONDITION, "this node has no catalog");
          }
          return catalog.recordOperation(description);
        });
  }

  private boolean onPrimary(Supplier<CompletableFuture<Boolean>> operation) {
    CompletableFuture<Boolean> result =
        invoker.call(
            () -> {
              requirePrimary(status);
              durable.shard().beginTurn();
              return operation.get();
            });
    invoker.await(result);
    if (result.isCompletedExceptionally()) {
      throw translate(result.exceptionNow());
    }
    return result.join();
  }

  private boolean change(String name, Function<String, CompletableFuture<Boolean>> operation) {
    if (name.isEmpty()) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "a name is required");
    }
    boolean changed = onPrimary(() -> operation.apply(name));
    // The member list is sampled, and the caller's next status must show the change.
    invoker.until(
        () ->
            status.members().stream()
                .map(ShardMember::name)
                .sorted()
                .toList()
                .equals(log.members().stream().map(Member::name).sorted().toList()));
    return changed;
  }

  private static AdminException translate(Throwable failure) {
    if (!(failure instanceof MembershipException refusal)) {
      return new AdminException(Reason.OPERATION_FAILED, "the change failed", failure);
    }
    Reason reason =
        switch (refusal.kind()) {
          case NOT_FOUND -> Reason.NOT_FOUND;
          case REFUSED -> Reason.FAILED_PRECONDITION;
          case BUSY -> Reason.BUSY;
          case NOT_LEADER -> Reason.NOT_PRIMARY;
        };
    return new AdminException(reason, String.valueOf(refusal.getMessage()));
  }

  private ShardMember member(String name) {
    if (name.isEmpty()) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "a member name is required");
    }
    return status.members().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, "there is no member " + name));
  }

  private boolean isOnline(String name) {
    PeerPosition peer =
        status.peers().stream()
            .filter(each -> each.member().name().equals(name))
            .findFirst()
            .orElseThrow(() -> new AdminException(Reason.BUSY, "the primary was just elected"));
    return peer.online();
  }

  private static String primaryName(ShardStatus status) {
    ShardMember primary = status.primary();
    return primary == null ? "" : primary.name();
  }

  static void requirePrimary(ShardStatus status) {
    if (!status.isPrimary()) {
      throw new AdminException(
          Reason.NOT_PRIMARY, status.self().name() + " is not the primary", primaryName(status));
    }
  }
}
