package io.engramdb.node.transaction;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.TransactionOperations;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SettleTransactionsRequest;
import io.engramdb.node.admin.v1.TransactionList;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.participant.CommitProofs;
import io.engramdb.node.transaction.participant.Participant;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends this shard's transactions that wait for destroyed shards. The caller chooses their outcomes,
 * because that takes the {@link CommitProofs} of all other shards.
 */
final class Settlement implements TransactionOperations.Port {
  private static final Logger LOG = LoggerFactory.getLogger(Settlement.class);

  private final TransactionHost host;
  private final TransactionRecords records;
  private final TransactionLog log;
  private final Participant participant;
  private final CommitProofs commitProofs;
  private final OpenTransactions open;

  Settlement(
      TransactionHost host,
      TransactionLog log,
      Participant participant,
      CommitProofs commitProofs,
      OpenTransactions open) {
    this.host = host;
    this.log = log;
    this.participant = participant;
    this.commitProofs = commitProofs;
    this.open = open;
    records = host.records();
  }

  @Override
  public CompletableFuture<TransactionList> list(List<String> shardIds) {
    return onceCommitted(open.list(shardIds));
  }

  private <T> CompletableFuture<T> onceCommitted(T result) {
    return log.confirmed()
        .thenApply(
            index -> {
              requireLeading(index != TransactionLog.UNKNOWN);
              return result;
            });
  }

  private static void requireLeading(boolean leading) {
    if (!leading) {
      throw new AdminException(Reason.UNAVAILABLE, "the primary is changing");
    }
  }

  @Override
  public CompletableFuture<Boolean> settle(SettleTransactionsRequest request) {
    return Attempt.all(request.getShardIdsList().stream().map(this::requireSilent).toList())
        .thenComposeAsync(_ -> end(request), host.scheduler()::execute);
  }

  private CompletableFuture<String> requireSilent(String shard) {
    return commitProofs
        .listDecisions(shard)
        .handle(
            (_, failure) -> {
              if (failure == null) {
                throw new AdminException(
                    Reason.FAILED_PRECONDITION, "shard " + shard + " still answers");
              }
              return shard;
            });
  }

  private CompletableFuture<Boolean> end(SettleTransactionsRequest request) {
    requireLeading(host.isLeading());
    List<String> destroyed = request.getShardIdsList();
    Set<String> committed = Set.copyOf(request.getCommitList());
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (AttemptId id : OpenTransactions.coordinatedBy(destroyed, records.prepares().keySet())) {
      boolean commits = committed.contains(Protos.nameOf(id));
      LOG.warn("An operator {} transaction {}", commits ? "commits" : "aborts", Protos.nameOf(id));
      // The index of the decision is lost with its log.
      replies.add(commits ? participant.commit(id, 0) : participant.abort(id));
    }
    boolean changed = dropParticipants(destroyed) || !replies.isEmpty();
    List<AttemptId> forgotten =
        request.getForgetReceipts()
            ? OpenTransactions.coordinatedBy(destroyed, records.commitProofs())
            : List.of();
    commitProofs.forget(forgotten);
    return Attempt.all(replies)
        .thenCompose(
            all -> {
              requireLeading(all.stream().allMatch(each -> each.getStatus() == Reply.Status.OK));
              return onceCommitted(changed || !forgotten.isEmpty());
            });
  }

  /** A decision stays until its other participants have applied it. */
  private boolean dropParticipants(List<String> destroyed) {
    boolean changed = false;
    for (Decision decision : List.copyOf(records.decisions().values())) {
      List<String> rest = new ArrayList<>(decision.getParticipantsList());
      if (rest.removeAll(destroyed)) {
        requireLeading(host.isLeading());
        changed = true;
        log.write(
            rest.isEmpty()
                ? Change.newBuilder().addForgotten(decision.getId())
                : Change.newBuilder()
                    .setDecision(
                        decision.toBuilder().clearParticipants().addAllParticipants(rest)));
      }
    }
    return changed;
  }
}
