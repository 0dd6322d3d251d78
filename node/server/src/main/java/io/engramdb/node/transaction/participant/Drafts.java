package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardTier;
import io.engramdb.node.transaction.common.Faults;
import io.engramdb.node.transaction.common.LocalDraft;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.Timeouts;
import io.engramdb.node.transaction.common.TransactionEviction;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Execute;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Writes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A participant's first phase: takes the locks that a call needs, and runs it on its draft. */
public final class Drafts implements LocalDraft {

  /** A pause ends before the requests that it holds give up. */
  private static final long MAX_PAUSE_MS = Timeouts.LOCK_WAIT_MS - 1_000;

  private static final long SILENCE_MS = 2_000;
  private static final long POLL_MS = 5;
  private static final int MAX_PREFETCHES = 3;

  public final LockTable table;
  public final LockedKeys lockedKeys;
  public final DraftRunner runner;

  private final TransactionHost host;
  private final Shard shard;
  private final TransactionRecords records;
  private final RandomGenerator draftIds;
  private final Set<Draft> waiting = new TreeSet<>(Draft.OLDEST_FIRST);
  private final LockRules rules;
  private final LockHandover handover;
  private boolean pollScheduled;
  private long pausedUntilMs = Long.MIN_VALUE;

  public Drafts(
      TransactionHost host,
      ScratchDatabases scratch,
      LockedKeys.SpanTest spanTest,
      RandomGenerator draftIds) {
    this.host = host;
    this.draftIds = draftIds;
    shard = host.shard();
    records = host.records();
    table = new LockTable(host, this::released);
    lockedKeys = new LockedKeys(host, table, spanTest);
    runner = new DraftRunner(host, scratch, table);
    rules = new LockRules(host, table, lockedKeys);
    handover = new LockHandover(host.scheduler(), lockedKeys::resumeWaiting, this::grant);
  }

  public int waitingCount() {
    return waiting.size();
  }

  /** Writes wait, and drafts that have written are lost. Prepared transactions still end. */
  public void pause(long durationMs) {
    pausedUntilMs = host.clockMs() + Math.min(durationMs, MAX_PAUSE_MS);
  }

  private boolean isPaused() {
    return shard.limits().dataStill || host.clockMs() < pausedUntilMs;
  }

  public CompletableFuture<Reply> execute(Request request) {
    Execute execute = request.getExecute();
    Draft draft = table.find(request.getId());
    if (draft == null && request.getDraftId() == 0 && takesPart()) {
      draft =
          new Draft(
              request.getId(), draftIds.nextLong() | 1, execute.getAge(), LockMode.of(execute));
      table.open(draft);
    }
    if (draft == null
        || (request.getDraftId() != 0 && request.getDraftId() != draft.draftId)
        || !draft.expects(execute.getSequence())) {
      return CompletableFuture.completedFuture(Protos.reply(Status.ABORTED));
    }

    DraftCall call;
    try {
      call =
          new DraftCall(
              execute.getStepsList(), execute.getTrial(), shard.commandTable(), host.clockMs());
    } catch (CommandError unknown) {
      table.close(draft);
      return CompletableFuture.completedFuture(Protos.refusal(unknown));
    }
    call.standstillMs = execute.getStandstillMs();
    draft.beginCall(call);
    if (execute.getRestarts()) {
      table.restart(draft);
    }
    waiting.add(draft);
    if (!handover.isRunning()) {
      advance(draft);
    }
    return call.reply;
  }

  /** The draft with this id, if it is still valid. */
  @Nullable Draft find(AttemptId id, long draftId) {
    Draft draft = table.find(id);
    return draft != null && draft.draftId == draftId ? draft : null;
  }

  /** Closes a draft, and returns it if its keys are still as it has seen them. */
  @Nullable Draft take(AttemptId id, long draftId) {
    Draft draft = find(id, draftId);
    if (draft == null) {
      return null;
    }
    table.close(draft);
    boolean paused = isPaused() && draft.writes.getEffectsCount() > 0;
    boolean valid =
        takesPart()
            && !paused
            && servesAll(draft.keys)
            && (draft.listedSlots == null
                || draft.listedSlots.minus(shard.keyspaces().ownedSlots()).isEmpty())
            && draft.keys.stream().noneMatch(records::isPrepared);
    return valid ? draft : null;
  }

  @Override
  public void seal(AttemptId id) {
    Draft draft = table.find(id);
    if (draft != null) {
      draft.seal();
    }
  }

  @Override
  public @Nullable Writes takeWrites(AttemptId id, long draftId) {
    Draft draft = take(id, draftId);
    return draft == null ? null : draft.writes.build();
  }

  private boolean takesPart() {
    return host.isLeading() && host.isAvailable();
  }

  private boolean servesAll(Set<DatabaseKey> keys) {
    return keys.stream().allMatch(key -> host.shards().serves(RequestKeys.slotOf(key)));
  }

  private void advance(Draft draft) {
    DraftCall call = draft.call();
    if (call == null) {
      waiting.remove(draft);
      return;
    }
    if (call.blocker != null && rules.isTaken(draft, call.blocker)) {
      return;
    }
    try {
      if (!takesPart() || !servesAll(call.keys) || !servesListings(call) || !hasSessions(call)) {
        table.close(draft);
      } else if (isReady(draft, call)) {
        run(draft, call);
      }
    } catch (RuntimeException failure) {
      boolean mayFit = TransactionEviction.afterFailure(host, failure, draft.keys);
      answer(draft, call, (mayFit ? Protos.reply(Status.ABORTED) : replyTo(failure)).toBuilder());
      table.close(draft);
    }
    if (draft.isClosed()) {
      waiting.remove(draft);
    }
  }

  private void run(Draft draft, DraftCall call) {
    long startMs = host.clockMs();
    List<Result> results = runner.run(draft, call);
    table.replies.replied(draft, results);
    boolean wrote = draft.writes.getEffectsCount() > 0;
    Invariant.check(!wrote || draft.lockMode == LockMode.EXCLUSIVE, "a write without its lock");
    answer(
        draft,
        call,
        Reply.newBuilder()
            .setStatus(Status.OK)
            .addAllResults(results)
            .setWrote(wrote)
            .setWaitedMs((int) (startMs - call.arrivedMs))
            .setRanMs((int) (host.clockMs() - startMs))
            .setHasTime(draft.timeMs != 0)
            .setDependsOnTime(draft.dependsOnTime));
  }

  /** The listings of all shards together must cover each slot once. */
  private boolean servesListings(DraftCall call) {
    for (DraftCall.Part part : call.parts) {
      if (part.step().hasListing()
          && !part.step().getSlots().equals(shard.keyspaces().ownedSlots().toString())) {
        return false;
      }
    }
    return true;
  }

  private static Reply replyTo(RuntimeException failure) {
    return !(failure instanceof ColdReadException)
            && Faults.reasonFor(failure) instanceof CommandError error
        ? Protos.refusal(error)
        : Protos.reply(Status.ABORTED);
  }

  private void answer(Draft draft, DraftCall call, Reply.Builder reply) {
    waiting.remove(draft);
    // A draft that was dropped meanwhile has answered that it is lost.
    if (draft.isClosed()) {
      return;
    }
    draft.endCall(host.clockMs());
    call.reply.complete(reply.setDraftId(draft.draftId).build());
  }

  /** A client that caches a value needs a session here, or it would miss the invalidation. */
  private boolean hasSessions(DraftCall call) {
    for (DraftCall.Part part : call.parts) {
      Caller caller = part.step().getCaller();
      ConnectedClient session =
          caller.getTracks() ? host.clients().apply(caller.getClient()) : null;
      if (caller.getTracks() && (session == null || session.state().tracking == null)) {
        return false;
      }
    }
    return true;
  }

  private boolean isReady(Draft draft, DraftCall call) {
    if (call.prefetching) {
      return false;
    }
    if (!table.replies.admits(draft) || !isAdmitted(draft, call)) {
      pollSoon();
      return false;
    }
    shard.beginTurn();
    do {
      if (!rules.lockAll(draft, call) || awaitsValues(draft, call)) {
        return false;
      }
    } while (runner.followLinks(draft, call));
    return !draft.isClosed();
  }

  /**
   * Applies the shard's backpressure and limits, as for a client's command.
   *
   * @throws CommandError if the shard refuses a command
   */
  private boolean isAdmitted(Draft draft, DraftCall call) {
    ClientState client = new ClientState(0, "", "", 0);
    for (DraftCall.Part part : call.parts) {
      CommandSpec spec = part.spec();
      if (spec != null) {
        client.database = part.database();
        if (!shard.admits(spec, client)
            || (part.writes() && isPaused())
            || shard.heldKeys().throttles(spec, part.args(), client.database)) {
          return false;
        }
        CommandError refusal = shard.executor().refuseByState(spec, client);
        boolean isFull = CommandError.OOM.equals(refusal) || CommandError.NO_SPACE.equals(refusal);
        if (refusal != null && !(isFull && part.step().getCaller().getAllowsOom())) {
          throw refusal;
        }
      }
    }
    return draft.lockMode != LockMode.EXCLUSIVE
        || call.keys.stream().noneMatch(key -> shard.heldKeys().holds(key.database(), key.name()));
  }

  private boolean awaitsValues(Draft draft, DraftCall call) {
    Runnable resume =
        () -> {
          call.prefetching = false;
          advance(draft);
        };
    ShardTier tier = shard.tier();
    call.prefetching =
        tier != null
            && call.prefetches++ < MAX_PREFETCHES
            && tier.awaitsValues(call.loaded, resume);
    return call.prefetching;
  }

  /** Locks were released. The clients that wait for them run first, and then the waiting calls. */
  public void released() {
    if (waiting.isEmpty() && shard.heldKeys().waitingCount() == 0) {
      lockedKeys.resumeWaiting();
    } else {
      handover.start();
    }
  }

  private void grant() {
    List.copyOf(waiting).forEach(this::advance);
  }

  private void pollSoon() {
    if (!pollScheduled) {
      pollScheduled = true;
      Runnable poll =
          () -> {
            pollScheduled = false;
            released();
          };
      host.scheduler().schedule(poll, POLL_MS);
    }
  }

  private void endWait(Draft draft, DraftCall call) {
    if (draft.keys.isEmpty() && !table.replies.admits(draft)) {
      // A new attempt keeps its age, and its wait for memory does not count as one for a lock.
      table.close(draft);
    } else {
      answer(draft, call, Reply.newBuilder().setStatus(Status.WAITING));
    }
  }

  /** Answers the calls that have waited long, and drops the drafts of silent coordinators. */
  public void tick() {
    long nowMs = host.clockMs();
    for (Draft draft : List.copyOf(table.drafts())) {
      DraftCall call = draft.call();
      if (call != null) {
        if (nowMs - call.arrivedMs > Timeouts.CALL_WAIT_MS) {
          endWait(draft, call);
        }
      } else if (nowMs - draft.usedMs() > SILENCE_MS) {
        table.close(draft);
      }
    }
    lockedKeys.forgetOldWaits();
    released();
  }
}
