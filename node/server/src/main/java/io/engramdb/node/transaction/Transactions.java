package io.engramdb.node.transaction;

import io.engramdb.node.admin.TransactionOperations;
import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.cluster.SpanCheck;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.shard.CommitWaiter;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.commands.CrossShardCommands;
import io.engramdb.node.transaction.commands.RequestDispatcher;
import io.engramdb.node.transaction.common.Calls;
import io.engramdb.node.transaction.common.Faults;
import io.engramdb.node.transaction.common.MessageOrder;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.coordinator.Coordinator;
import io.engramdb.node.transaction.coordinator.TwoPhaseCommit;
import io.engramdb.node.transaction.participant.CommitProofs;
import io.engramdb.node.transaction.participant.Drafts;
import io.engramdb.node.transaction.participant.Participant;
import io.engramdb.node.transaction.participant.Wakeups;
import io.engramdb.node.transaction.records.JoinedSlots;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.script.Scripts;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A shard's part in transactions across shards, as coordinator and as participant. While there are
 * none, it has no timer, and other commands meet none of its hooks.
 */
public final class Transactions implements SpanningPort {
  private static final long TICK_MS = 100;

  private final TransactionHost host;
  private final Shard shard;
  private final TransactionRecords records;
  private final SpanCheck check;
  private final TransactionLog log;
  private final Drafts drafts;
  private final Participant participant;
  private final Wakeups wakeups;
  private final MessageOrder messageOrder;
  private final Coordinator coordinator;
  private final Scripts scripts;
  private final RequestDispatcher requests;
  private final CommitProofs commitProofs;
  private final OpenTransactions open;

  private boolean active;

  /**
   * Connects to a shard that has not started.
   *
   * @param exportsSlots whether another shard is importing some of its slots
   */
  public Transactions(
      TransactionHost host, SlotCheck slots, BooleanSupplier exportsSlots, RandomGenerator random) {
    this.host = host;
    shard = host.shard();
    records = host.records();
    check =
        new SpanCheck(
            new SpanCheck.Parts(slots, host.shards()::serves, host::isAvailable, exportsSlots));
    ScratchDatabases scratch = new ScratchDatabases(host);
    log = new TransactionLog(host);
    drafts = new Drafts(host, scratch, check::spansShards, random);
    participant = new Participant(host, drafts, log);
    wakeups = new Wakeups(host, drafts.runner);
    Calls calls = this::call;
    messageOrder = new MessageOrder(host, calls);
    coordinator =
        new Coordinator(
            host, calls, new TwoPhaseCommit(host, calls, drafts, log, messageOrder), random);
    scripts = new Scripts(host, scratch, log);
    CrossShardCommands crossings = new CrossShardCommands(host, scratch, scripts);
    requests = new RequestDispatcher(host, calls, coordinator, crossings, this::activate);
    commitProofs = new CommitProofs(host, log);
    open = new OpenTransactions(host, coordinator.twoPhaseCommit);

    records.listen(this::recordsChanged);
    shard.join(new RoleListener());
  }

  /** Ends the threads that run scripts. Any thread. */
  public void stop() {
    scripts.stop();
  }

  /** Replaces the shard's {@link SlotCheck}. */
  public AdmissionCheck check() {
    return check;
  }

  public MetricSource metrics() {
    return new TransactionMetrics(host, coordinator, drafts, open);
  }

  public TransactionOperations.Port operations() {
    return new Settlement(host, log, participant, commitProofs, open);
  }

  @Override
  public boolean isAvailable() {
    return host.isAvailable();
  }

  @Override
  public void pause(long durationMs) {
    drafts.pause(durationMs);
  }

  @Override
  public void beforeWriteInPlace() {
    if (!records.hasJoinedSlots() && host.isLeading()) {
      JoinedSlots.log(shard);
    }
  }

  @Override
  public boolean leavesMemoryCheckToOthers(CommandSpec spec, Args args, ClientState client) {
    return check.leavesMemoryCheckToOthers(spec, args, client);
  }

  @Override
  public boolean isApplied(long epoch, long attempt) {
    return coordinator.twoPhaseCommit.isApplied(
        AttemptId.newBuilder()
            .setShard(host.shards().ownId())
            .setEpoch(epoch)
            .setNumber(attempt)
            .build());
  }

  @Override
  public SpanningReply begin(CommandSpec spec, Args args, ClientState client) {
    return requests.begin(spec, args, client);
  }

  private CompletableFuture<Reply> call(String target, Request request, long timeoutMs) {
    try {
      return target.equals(host.shards().ownId())
          ? handle(request)
          : host.shards()
              .call(target, request, timeoutMs)
              .exceptionally(_ -> Protos.reply(Status.UNKNOWN));
    } catch (RuntimeException fault) {
      return CompletableFuture.completedFuture(refusalFor(Faults.reasonFor(fault)));
    }
  }

  private static Reply refusalFor(RuntimeException reason) {
    return Protos.refusal(reason instanceof CommandError error ? error : Faults.INTERNAL);
  }

  /** Answers the request of any shard, in a task of its own, because it may change keys. */
  public CompletableFuture<Reply> handle(Request request) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    host.scheduler()
        .execute(
            () -> {
              activate();
              host.whenDone(
                  CompletableFuture.completedFuture(request).thenCompose(this::dispatch),
                  reply::complete,
                  reason -> reply.complete(refusalFor(reason)));
            });
    return reply;
  }

  private CompletableFuture<Reply> dispatch(Request request) {
    AttemptId id = request.getId();
    return switch (request.getKind()) {
      case EXECUTE -> drafts.execute(request);
      case KEEP_ALIVE -> participant.keepAlive(id, request.getDraftId());
      case CONFIRM -> participant.confirm(id, request.getDraftId());
      case PREPARE -> prepare(request);
      case PUBLISH -> messageOrder.publishHere(request.getMessagesList());
      case COMMIT_ONE_PHASE -> participant.commitOnePhase(id, request.getDraftId());
      case COMMIT -> participant.commit(id, request.getIndex());
      case ABORT -> {
        wakeups.cancel(id);
        yield participant.abort(id);
      }
      case GET_OUTCOME -> coordinator.twoPhaseCommit.outcomeOf(id);
      case LIST_DECISIONS -> coordinator.twoPhaseCommit.list();
      case WAKEUP -> wakeups.add(id, request.getWakeup());
      case KIND_UNSPECIFIED, UNRECOGNIZED ->
          CompletableFuture.completedFuture(Protos.reply(Status.UNKNOWN));
    };
  }

  private CompletableFuture<Reply> prepare(Request request) {
    AttemptId id = request.getId();
    CompletableFuture<Reply> vote =
        participant.prepare(id, request.getDraftId(), request.getShared());
    return request.getPublishes()
        ? vote.thenCompose(reply -> messageOrder.afterArrival(List.of(id.getShard()), reply))
        : vote;
  }

  private void recordsChanged() {

    if (hasRecords()) {
      activate();
    }
    if (active) {
      drafts.released();
    }
  }

  private boolean isPinned(int database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database, entry);
    return records.isPrepared(key) || drafts.table.isLocked(key);
  }

  private boolean hasRecords() {
    return records.hasPrepares()
        || !records.decisions().isEmpty()
        || !records.commitProofs().isEmpty();
  }

  private void activate() {
    if (!active) {
      active = true;
      shard.limits().locks = drafts.lockedKeys;
      shard.keyspaces().pin(this::isPinned);
      host.scheduler().schedule(this::tick, TICK_MS);
    }
  }

  private void tick() {
    drafts.tick();
    participant.tick();
    commitProofs.tick();
    wakeups.tick();
    coordinator.tick();
    scripts.tick();
    active =
        hasRecords()
            || !drafts.table.drafts().isEmpty()
            || wakeups.size() > 0
            || !coordinator.isIdle();
    if (active) {
      host.scheduler().schedule(this::tick, TICK_MS);
    } else {
      shard.limits().locks = null;
      shard.keyspaces().pin(null);
      drafts.table.rest();
      drafts.lockedKeys.forgetWaits();
    }
  }

  private final class RoleListener implements CommitWaiter {
    @Override
    public void recordCommitted() {}

    @Override
    public void leadershipLost() {
      log.leadershipLost();
      drafts.table.closeAll();
      requests.leadershipLost();
    }
  }
}
