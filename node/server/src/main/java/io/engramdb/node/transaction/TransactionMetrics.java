package io.engramdb.node.transaction;

import io.engramdb.node.admin.StatusSource;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Coordinator;
import io.engramdb.node.transaction.participant.Drafts;
import io.engramdb.node.transaction.records.TransactionRecords;

/** {@code INFO transactions}. Shard thread only. */
record TransactionMetrics(
    TransactionHost host, Coordinator coordinator, Drafts drafts, OpenTransactions open)
    implements StatusSource {
  @Override
  public String section() {
    return "transactions";
  }

  @Override
  public void report(Sink sink) {
    coordinator.stats.report(sink);
    TransactionRecords records = host.records();
    sink.gauge("running", "Requests that this node coordinates now", coordinator.jobCount());
    sink.gauge(
        "waiting_requests",
        "Requests on one shard that wait for a locked key",
        (double) drafts.lockedKeys.waitingCount());
    sink.gauge("waiting_calls", "Transactions that wait for a key here", drafts.waitingCount());
    sink.gauge("drafts", "Transactions that are executing here", drafts.table.drafts().size());
    sink.gauge("prepares", "Transactions that await their outcome", records.prepares().size());
    sink.gauge("decisions", "Commits that await a participant", records.decisions().size());
    sink.gauge(
        "receipts", "Commits that another participant may lack", records.commitProofs().size());
    sink.gauge("oldest_prepare_seconds", "Age of the oldest prepare", open.oldestPrepareMs() / 1e3);
  }

  @Override
  public void describe(MemberStatus.Builder status) {
    if (host.isLeading()) {
      status.addAllAwaitedShards(open.awaitedShards());
    }
  }

  @Override
  public void reset() {
    coordinator.stats.reset();
  }
}
