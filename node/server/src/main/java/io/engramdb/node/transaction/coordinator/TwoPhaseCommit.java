package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.transaction.common.Calls;
import io.engramdb.node.transaction.common.LocalDraft;
import io.engramdb.node.transaction.common.MessageOrder;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.node.transaction.v1.Writes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's side of two-phase commit. Its own shard needs no prepare: the record of the
 * decision also holds that shard's effects.
 */
public final class TwoPhaseCommit {
  private static final long CALL_TIMEOUT_MS = 3_000;
  private static final long REPEAT_MS = 20;
  private static final long MAX_REPEAT_MS = 200;
  private static final int MAX_FINISHED = 512;

  /** The removal of decisions is a commit of its own, so many share one. */
  private static final long FORGET_AFTER_MS = 500;

  private final TransactionHost host;
  private final Calls calls;
  private final LocalDraft local;
  private final TransactionLog log;
  private final MessageOrder messageOrder;
  private final TransactionRecords records;

  /** The attempts that may still be decided, and the decisions that are being delivered. */
  private final Set<AttemptId> running = new HashSet<>();

  /** The decisions that all participants have applied, and the indexes at which they have. */
  private final List<AttemptId> finished = new ArrayList<>();

  private final Map<String, Long> appliedAt = new TreeMap<>();
  private long forgetAtMs;

  /** The decisions that no participant may learn until their messages have arrived. */
  private final Set<AttemptId> publishing = new HashSet<>();

  /** The participants that have yet to acknowledge each decision that is being delivered. */
  private final Map<AttemptId, Set<String>> unacknowledged = new HashMap<>();

  public TwoPhaseCommit(
      TransactionHost host,
      Calls calls,
      LocalDraft local,
      TransactionLog log,
      MessageOrder messageOrder) {
    this.messageOrder = messageOrder;
    this.host = host;
    this.calls = calls;
    this.local = local;
    this.log = log;
    records = host.records();
  }

  void begin(Attempt attempt) {
    running.add(attempt.id);
  }

  /** Tells the participants of a failed attempt. One that misses this asks, or times out. */
  void abort(Attempt attempt) {
    Invariant.check(
        attempt.state() == AttemptState.ABORTED, "an abort of an attempt that may commit");
    running.remove(attempt.id);
    for (Branch branch : attempt.branches()) {
      host.inBackground(call(branch, branch.request(Kind.ABORT)));
    }
  }

  private CompletableFuture<Reply> call(Branch branch, Request.Builder request) {
    return calls.call(branch.shard, request.build(), CALL_TIMEOUT_MS);
  }

  /**
   * Ends an attempt whose commands have all run.
   *
   * @param allowsOnePhase whether a single other shard may commit in one phase. That saves two
   *     commits, but its failure leaves the outcome unknown
   * @param decided runs when the attempt no longer needs locks on this shard
   */
  void commit(Attempt attempt, boolean allowsOnePhase, Runnable decided) {
    attempt.enter(AttemptState.VOTING);
    List<Branch> all = List.copyOf(attempt.branches());
    Invariant.check(all.stream().allMatch(Branch::isIdle), "a vote before all steps have run");
    List<Branch> others = all.stream().filter(branch -> !isOwn(branch)).toList();
    if (all.stream().noneMatch(Branch::wrote) && attempt.messages.isEmpty()) {
      collectVotes(attempt, all, Kind.CONFIRM, _ -> end(attempt, AttemptState.CONFIRMED));
    } else if (allowsOnePhase && all.size() == 1 && others.size() == 1) {
      attempt.enter(AttemptState.ONE_PHASE);
      Branch only = others.getFirst();
      host.after(
          call(only, only.request(Kind.COMMIT_ONE_PHASE)),
          reply -> endOnePhase(attempt, reply),
          _ -> end(attempt, AttemptState.IN_DOUBT));
    } else {
      local.seal(attempt.id);
      collectVotes(attempt, others, Kind.PREPARE, votes -> decide(attempt, others, votes, decided));
    }
  }

  private boolean isOwn(Branch branch) {
    return branch.shard.equals(host.shards().ownId());
  }

  /** Continues if all these participants agree. */
  private void collectVotes(
      Attempt attempt, List<Branch> branches, Kind kind, Consumer<List<Reply>> next) {
    boolean shared = branches.size() > 1;
    List<CompletableFuture<Reply>> replies =
        branches.stream()
            .map(
                each ->
                    call(
                        each,
                        each.request(kind)
                            .setShared(shared)
                            .setPublishes(!attempt.messages.isEmpty())))
            .toList();
    for (CompletableFuture<Reply> each : replies) {
      host.whenDone(each, reply -> countVote(attempt, reply), attempt::fail);
    }
    host.after(
        Attempt.all(replies),
        all -> {
          if (!attempt.isOver() && all.stream().allMatch(each -> each.getStatus() == Status.OK)) {
            next.accept(all);
          }
        },
        attempt::fail);
  }

  private static void countVote(Attempt attempt, Reply vote) {
    if (vote.getStatus() != Status.OK) {
      attempt.fail(vote.getStatus() == Status.REFUSED ? Protos.errorOf(vote) : Interruption.RETRY);
    }
  }

  private void endOnePhase(Attempt attempt, Reply reply) {
    switch (reply.getStatus()) {
      case OK -> end(attempt, AttemptState.COMMITTED);
      case ABORTED -> attempt.abort(Interruption.RETRY);
      default -> end(attempt, AttemptState.IN_DOUBT);
    }
  }

  private void end(Attempt attempt, AttemptState state) {
    running.remove(attempt.id);
    attempt.enter(state);
  }

  /** A shard without slots may be removed, and must then have no decision. */
  boolean mayDecide() {
    return host.isLeading()
        && host.isAvailable()
        && !host.shard().keyspaces().ownedSlots().isEmpty();
  }

  private void decide(Attempt attempt, List<Branch> others, List<Reply> votes, Runnable decided) {
    Writes own = ownWrites(attempt);
    Change.Builder change = others.isEmpty() ? null : decisionOf(attempt.id, others, votes);
    if (change == null && own != null && own.getEffectsCount() == 0) {
      // It has only published. Its messages need a record, which changes nothing.
      change = Change.newBuilder().addForgotten(attempt.id);
    }
    if (own == null
        || !mayDecide()
        || host.shard().epoch() != attempt.id.getEpoch()
        || attempt.receipts.cancelFenced()
        || !log.commit(
            change, attempt.id, own, () -> attempt.receipts.log(attempt.id.getNumber()))) {
      attempt.fail(Interruption.RETRY);
      return;
    }
    attempt.enter(AttemptState.DECIDED);
    if (!attempt.messages.isEmpty()) {
      publishing.add(attempt.id);
      attempt.messages.decided(host);
    }
    List<String> participants = others.stream().map(branch -> branch.shard).toList();
    host.after(
        log.committed()
            .thenCompose(index -> attempt.messages.committed(messageOrder, participants, index))
            .thenCompose(index -> deliver(attempt.id, participants, index)),
        delivered -> attempt.enter(delivered ? AttemptState.COMMITTED : AttemptState.IN_DOUBT),
        _ -> end(attempt, AttemptState.IN_DOUBT));
    decided.run();
  }

  /** Releases this shard's draft. Null if that is lost. */
  private @Nullable Writes ownWrites(Attempt attempt) {
    for (Branch branch : attempt.branches()) {
      if (isOwn(branch)) {
        return local.takeWrites(attempt.id, branch.draftId());
      }
    }
    return Writes.getDefaultInstance();
  }

  private Change.Builder decisionOf(AttemptId id, List<Branch> others, List<Reply> votes) {
    Change.Builder change = Change.newBuilder();
    Decision.Builder decision = Decision.newBuilder().setId(id).setTimeMs(host.shard().nowMs());
    for (int i = 0; i < others.size(); i++) {
      decision.addParticipants(others.get(i).shard);
      change.addDependencies(
          TransactionRecords.dependency(others.get(i).shard, votes.get(i).getIndex()));
    }
    return change.setDecision(decision);
  }

  /** Has every participant apply a decision, if it has an index. Returns whether all have. */
  private CompletableFuture<Boolean> deliver(AttemptId id, List<String> participants, long index) {
    publishing.remove(id);
    if (index == TransactionLog.UNKNOWN || participants.isEmpty()) {
      running.remove(id);
      return CompletableFuture.completedFuture(index != TransactionLog.UNKNOWN);
    }
    Request request = Protos.request(Kind.COMMIT, id).setIndex(index).build();
    long untilMs = host.clockMs() + host.timeoutMs().getAsLong();
    List<CompletableFuture<Boolean>> acknowledgements = new ArrayList<>();
    Set<String> open = new TreeSet<>(participants);
    unacknowledged.put(id, open);
    for (String shard : participants) {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      acknowledgements.add(done.whenComplete((_, _) -> open.remove(shard)));
      sendUntilAcknowledged(shard, request, untilMs, REPEAT_MS, done);
    }
    return Attempt.all(acknowledgements).thenApply(all -> finish(id, !all.contains(false)));
  }

  /** A former primary goes on for a while, so that a planned failover disconnects no client. */
  private void sendUntilAcknowledged(
      String shard, Request request, long untilMs, long pauseMs, CompletableFuture<Boolean> done) {
    host.after(
        calls.call(shard, request, CALL_TIMEOUT_MS),
        reply -> {
          if (reply.getStatus() == Status.OK) {
            appliedAt.merge(shard, reply.getIndex(), Math::max);
            done.complete(true);
          } else if (host.shards().isRemoved(shard)) {
            appliedAt.put(shard, TransactionRecords.WHOLE_LOG);
            done.complete(true);
          } else if (isSettled(request.getId(), shard)
              || (!host.shard().state().leads() && host.clockMs() > untilMs)) {
            done.complete(false);
          } else {
            long nextPauseMs = Math.min(2 * pauseMs, MAX_REPEAT_MS);
            host.scheduler()
                .schedule(
                    () -> sendUntilAcknowledged(shard, request, untilMs, nextPauseMs, done),
                    pauseMs);
          }
        },
        _ -> done.complete(false));
  }

  /** Whether a settlement has taken the shard out of the decision. */
  private boolean isSettled(AttemptId id, String shard) {
    Decision decision = records.decisions().getOrDefault(id, Decision.getDefaultInstance());
    return host.isLeading() && !decision.getParticipantsList().contains(shard);
  }

  /** Whether all participants have applied an attempt whose decision has committed. */
  public boolean isApplied(AttemptId id) {
    return host.isLeading() && (!records.decisions().containsKey(id) || finished.contains(id));
  }

  /** The participants that have not acknowledged a decision, as far as this node knows. */
  public Collection<String> awaitedBy(Decision decision) {
    Set<String> open = unacknowledged.get(decision.getId());
    return open == null ? decision.getParticipantsList() : open;
  }

  private boolean finish(AttemptId id, boolean delivered) {
    unacknowledged.remove(id);
    if (!delivered) {
      running.remove(id);
      return false;
    }
    if (finished.isEmpty()) {
      forgetAtMs = host.clockMs() + FORGET_AFTER_MS;
    }
    finished.add(id);
    if (finished.size() >= MAX_FINISHED) {
      host.scheduler().execute(this::forgetFinished);
    }
    return true;
  }

  private void forgetFinished() {
    if (finished.isEmpty()) {
      return;
    }
    if (host.isLeading()) {
      Change.Builder change = Change.newBuilder().addAllForgotten(finished);
      appliedAt.forEach(
          (shard, at) -> change.addDependencies(TransactionRecords.dependency(shard, at)));
      log.write(change);
    }
    finished.forEach(running::remove);
    finished.clear();
  }

  /** Answers a participant: OK if the attempt has committed, and ABORTED if it never will. */
  public CompletableFuture<Reply> outcomeOf(AttemptId id) {
    if (records.decisions().containsKey(id)) {
      return publishing.contains(id)
          ? CompletableFuture.completedFuture(Protos.reply(Status.UNKNOWN))
          : log.confirmed().thenApply(Protos::confirmation);
    }
    boolean unknown =
        !host.isLeading() || running.contains(id) || id.getEpoch() > host.shard().epoch();
    return CompletableFuture.completedFuture(
        Protos.reply(unknown ? Status.UNKNOWN : Status.ABORTED));
  }

  /** Answers a participant that has commit proofs. A deposed primary might lack a decision. */
  public CompletableFuture<Reply> list() {
    List<AttemptId> open = List.copyOf(records.decisions().keySet());
    return log.confirmed()
        .thenApply(at -> Protos.confirmation(at).toBuilder().addAllDecisions(open).build());
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  /** Removes finished decisions, and takes over those of earlier primaries. */
  void tick() {
    if (host.clockMs() >= forgetAtMs) {
      forgetFinished();
    }
    for (Decision decision : List.copyOf(records.decisions().values())) {
      AttemptId id = decision.getId();
      if (host.isLeading() && running.add(id)) {
        host.whenDone(
            log.confirmed().thenCompose(at -> deliver(id, decision.getParticipantsList(), at)),
            _ -> {},
            _ -> running.remove(id));
      }
    }
  }
}
