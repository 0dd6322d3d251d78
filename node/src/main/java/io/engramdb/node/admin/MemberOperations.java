package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leadership transfer and member replacement. Both return whether they changed anything. */
public record MemberOperations(
    ShardInvoker invoker,
    ShardStatus status,
    ShardControl control,
    DurableShard durable,
    RatisTxLog log) {

  private static final Logger LOG = LoggerFactory.getLogger(MemberOperations.class);
  private static final long TRANSFER_TIMEOUT_MS = 10_000;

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
    // Until the election ends, this node may still list itself as the last known leader.
    invoker.until(
        () ->
            status.isPrimary()
                || (status.primary() != null && !status.self().equals(status.primary())));
    if (!invoker.call(() -> primaryName(status)).equals(target)) {
      throw new AdminException(Reason.OPERATION_FAILED, target + " did not win the election");
    }
    return true;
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

  boolean replace(String lost, String successor, boolean force) {
    boolean appended =
        log.members().stream()
            .anyMatch(each -> each.name().equals(successor) && each.replaced().contains(lost));
    CompletableFuture<?> change =
        invoker.call(
            () -> {
              requirePrimary(status);
              if (!appended) {
                checkReplacement(lost, successor, force);
              }
              return control.replaceMember(lost, successor);
            });
    invoker.await(change);
    if (change.isCompletedExceptionally()) {
      Reason reason = appended ? Reason.BUSY : Reason.OPERATION_FAILED;
      throw new AdminException(
          invoker.call(status::isPrimary) ? reason : Reason.NOT_PRIMARY,
          "cannot replace " + lost,
          change.exceptionNow());
    }
    // The member list is sampled, and the caller's next status must show the change.
    invoker.until(() -> status.members().stream().noneMatch(each -> each.name().equals(lost)));
    return !appended;
  }

  private void checkReplacement(String lost, String successor, boolean force) {
    ShardMember old = member(lost);
    if (old.equals(status.self())) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION, lost + " is the primary; fail over first");
    }
    if (!force && isOnline(lost)) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION, lost + " is online; stop it or force the replacement");
    }
    if (status.newcomers().stream()
        .noneMatch(each -> each.name().equals(successor) && each.role() == old.role())) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "%s does not ask to join as a %s member; start it with log-join yes"
              .formatted(successor, old.role().word()));
    }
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
