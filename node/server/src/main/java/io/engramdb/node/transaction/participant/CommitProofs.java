package io.engramdb.node.transaction.participant;

import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A participant keeps a commit proof for a transaction that it has applied, while another
 * participant may still hold its prepare. If the coordinator's shard is destroyed meanwhile, the
 * commit proof is the only proof of the commit. This class drops the commit proofs whose decision
 * is gone.
 */
public final class CommitProofs {
  private static final long INTERVAL_MS = 1_000;
  private static final long CALL_TIMEOUT_MS = 1_000;
  private static final Request LIST =
      Request.newBuilder().setKind(Request.Kind.LIST_DECISIONS).build();

  private final TransactionHost host;
  private final TransactionLog log;
  private final TransactionRecords records;
  private long askedMs;

  public CommitProofs(TransactionHost host, TransactionLog log) {
    this.host = host;
    this.log = log;
    records = host.records();
    askedMs = host.clockMs();
  }

  public void tick() {
    if (records.commitProofs().isEmpty()
        || !host.isLeading()
        || host.clockMs() - askedMs < INTERVAL_MS) {
      return;
    }
    askedMs = host.clockMs();
    records.commitProofs().stream()
        .collect(Collectors.groupingBy(AttemptId::getShard))
        .forEach(this::ask);
  }

  /** The commit proofs are older than the question, so their decisions have committed before it. */
  private void ask(String coordinator, List<AttemptId> commitProofs) {
    if (host.shards().isRemoved(coordinator)) {
      forget(commitProofs);
      return;
    }
    // After a failure, the next tick asks again.
    host.after(
        listDecisions(coordinator).exceptionally(_ -> Protos.reply(Reply.Status.UNKNOWN)),
        reply -> {
          if (reply.getStatus() == Reply.Status.OK) {
            Set<AttemptId> open = new HashSet<>(reply.getDecisionsList());
            forget(commitProofs.stream().filter(id -> !open.contains(id)).toList());
          }
        },
        _ -> {});
  }

  /** Fails unless a node of that shard answers. */
  public CompletableFuture<Reply> listDecisions(String shard) {
    return host.shards().call(shard, LIST, CALL_TIMEOUT_MS);
  }

  public void forget(List<AttemptId> commitProofs) {
    if (!commitProofs.isEmpty() && host.isLeading()) {
      log.write(Change.newBuilder().addAllForgotten(commitProofs));
    }
  }
}
