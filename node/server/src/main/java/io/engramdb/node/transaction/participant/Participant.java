package io.engramdb.node.transaction.participant;

import io.engramdb.node.shard.RecordPosition;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardTier;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Prepare;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A participant's second phase: votes, and applies or drops what it has prepared. It never decides
 * alone, so it asks the coordinator's shard about a prepare whose outcome does not arrive.
 */
public final class Participant {
  private static final long ASK_AFTER_MS = 200;
  private static final long ASK_TIMEOUT_MS = 1_000;

  private final TransactionHost host;
  private final Shard shard;
  private final TransactionRecords records;
  private final Drafts drafts;
  private final TransactionLog log;

  /** When to ask about each prepare; never while a question is open. */
  private final Map<AttemptId, Long> askAtMs = new HashMap<>();

  public Participant(TransactionHost host, Drafts drafts, TransactionLog log) {
    this.host = host;
    this.drafts = drafts;
    this.log = log;
    shard = host.shard();
    records = host.records();
  }

  private static CompletableFuture<Reply> answer(Status status) {
    return CompletableFuture.completedFuture(Protos.reply(status));
  }

  public CompletableFuture<Reply> keepAlive(AttemptId id, long draftId) {
    Draft draft = drafts.find(id, draftId);
    if (draft != null) {
      draft.used(host.clockMs());
    }
    return answer(draft == null ? Status.ABORTED : Status.OK);
  }

  /** What the draft has read must be committed, and this node must still lead (R10, R16). */
  public CompletableFuture<Reply> confirm(AttemptId id, long draftId) {
    Draft draft = drafts.take(id, draftId);
    if (draft == null) {
      return answer(Status.ABORTED);
    }
    if (draft.writes.getEventsCount() > 0) {
      log.publish(draft.writes.getEventsList());
    }
    return shard
        .reads()
        .confirm(new RecordPosition(shard.epoch(), draft.newestSeen))
        .thenApply(confirmed -> Protos.reply(confirmed ? Status.OK : Status.ABORTED));
  }

  public CompletableFuture<Reply> prepare(AttemptId id, long draftId, boolean shared) {
    Draft draft = drafts.take(id, draftId);
    if (draft == null) {
      return answer(Status.ABORTED);
    }
    Prepare.Builder prepare =
        Prepare.newBuilder()
            .setId(id)
            .setShared(shared)
            .addAllListings(draft.listings.keySet())
            .setWrites(draft.writes)
            .setGrowthBytes(draft.growthBytes)
            .setTimeMs(shard.nowMs());
    draft.keys.forEach(key -> prepare.addKeys(Protos.of(key)));
    log.write(Change.newBuilder().setPrepare(prepare));
    return log.committed().thenApply(Protos::confirmation);
  }

  public CompletableFuture<Reply> commitOnePhase(AttemptId id, long draftId) {
    Draft draft = drafts.take(id, draftId);
    if (draft == null
        || draft.writes.getEffectsCount() == 0
        || !log.commit(null, id, draft.writes.build())) {
      return answer(Status.ABORTED);
    }
    return log.committed().thenApply(Protos::confirmation);
  }

  /** Applies a prepare. Without one, it was applied before, provided that this node still leads. */
  public CompletableFuture<Reply> commit(AttemptId id, long decisionIndex) {
    Prepare prepare = records.prepares().get(id);
    ShardTier tier = shard.tier();
    if (prepare == null || !host.isLeading() || tier == null) {
      return apply(id, decisionIndex);
    }
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    Runnable apply =
        () -> host.after(apply(id, decisionIndex), reply::complete, reply::completeExceptionally);
    if (!tier.awaitsValues(prepare.getKeysList().stream().map(Protos::keyOf).toList(), apply)) {
      apply.run();
    }
    return reply;
  }

  private CompletableFuture<Reply> apply(AttemptId id, long decisionIndex) {
    Prepare prepare = records.prepares().get(id);
    if (prepare == null || !host.isLeading()) {
      return log.confirmed().thenApply(Protos::confirmation);
    }
    Change.Builder change =
        Change.newBuilder()
            .setResolved(id)
            .addDependencies(TransactionRecords.dependency(id.getShard(), decisionIndex));
    if (prepare.getShared()) {
      change.setReceipt(id);
    }
    return log.commit(change, id, prepare.getWrites())
        ? log.committed().thenApply(Protos::confirmation)
        : answer(Status.UNKNOWN);
  }

  public CompletableFuture<Reply> abort(AttemptId id) {
    Draft draft = drafts.table.find(id);
    if (draft != null) {
      drafts.table.close(draft);
    }
    if (host.isLeading() && records.prepares().containsKey(id)) {
      log.write(Change.newBuilder().setResolved(id));
    }
    return answer(Status.OK);
  }

  public void tick() {
    long nowMs = host.clockMs();
    askAtMs.keySet().retainAll(records.prepares().keySet());
    for (AttemptId id : List.copyOf(records.prepares().keySet())) {
      if (askAtMs.computeIfAbsent(id, _ -> nowMs + ASK_AFTER_MS) <= nowMs && host.isLeading()) {
        ask(id);
      }
    }
  }

  private void ask(AttemptId id) {
    if (host.shards().isRemoved(id.getShard())) {
      host.inBackground(abort(id));
      return;
    }
    askAtMs.put(id, Long.MAX_VALUE);
    CompletableFuture<Reply> outcome =
        host.shards()
            .call(id.getShard(), Protos.request(Kind.GET_OUTCOME, id).build(), ASK_TIMEOUT_MS)
            .exceptionally(_ -> Protos.reply(Status.UNKNOWN));
    host.after(
        outcome,
        reply -> {
          askAtMs.remove(id);
          if (reply.getStatus() == Status.OK) {
            host.inBackground(commit(id, reply.getIndex()));
          } else if (reply.getStatus() == Status.ABORTED) {
            host.inBackground(abort(id));
          }
        },
        _ -> askAtMs.remove(id));
  }
}
