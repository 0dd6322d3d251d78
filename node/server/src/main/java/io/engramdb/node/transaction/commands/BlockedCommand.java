package io.engramdb.node.transaction.commands;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.transaction.common.Faults;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Interruption;
import io.engramdb.node.transaction.coordinator.Job;
import io.engramdb.node.transaction.coordinator.JobReceipt;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.node.transaction.v1.Wakeup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A blocking command whose keys span shards. It tries without blocking, and if it finds nothing, it
 * registers a wakeup on each shard and tries again when one fires.
 */
final class BlockedCommand {
  /** A wakeup is renewed after this time, so that none outlives its coordinator for long. */
  private static final long MAX_WAKEUP_MS = 5_000;

  private static final long WAKEUP_GRACE_MS = 1_000;
  private static final long PAUSE_MS = 20;

  /** Fails as a {@link Job}'s result does. */
  final CompletableFuture<CommandResult> result = new CompletableFuture<>();

  private final TransactionHost host;
  private final RequestDispatcher requests;
  private final Age age;
  private final UnaryOperator<KeyWait> onBlocking;
  private Invocation command;
  private BlockedState state = BlockedState.READY;
  private boolean hasBlocked;
  private long deadlineMs = Long.MAX_VALUE;
  private @Nullable Job<?> job;

  /** Ends the command instead of its next wait. */
  private @Nullable RuntimeException stopReason;

  /** Completes with OK if a wakeup has fired, and with WAITING if none has in time. */
  private CompletableFuture<Status> wakeupStatus = new CompletableFuture<>();

  BlockedCommand(
      TransactionHost host,
      RequestDispatcher requests,
      Invocation command,
      UnaryOperator<KeyWait> onBlocking) {
    this.host = host;
    this.requests = requests;
    this.command = command;
    this.onBlocking = onBlocking;
    age = requests.coordinator.newAge();
  }

  boolean hasBlocked() {
    return hasBlocked;
  }

  /** Whether the statistics have counted it as a rejected call. */
  boolean wasRejected() {
    return state == BlockedState.REJECTED;
  }

  private void enter(BlockedState next) {
    if (!state.canTransitionTo(next)) {
      Invariant.check(false, "illegal transition of a blocked command " + state + " -> " + next);
    }
    state = next;
  }

  private void end(CommandResult answer) {
    enter(BlockedState.ENDED);
    result.complete(answer);
  }

  private void fail(RuntimeException reason) {
    if (!state.isFinal()) {
      enter(BlockedState.ENDED);
      result.completeExceptionally(reason);
    }
  }

  void tryOnce() {
    if (!state.isFinal()) {
      Faults.guard(this::checkAndTry, this::fail);
    }
  }

  private void checkAndTry() {
    CommandError refusal =
        hasBlocked
            ? host.shard()
                .executor()
                .refuseResumed(command.spec(), command.args(), command.client())
            : null;
    if (refusal != null) {
      enter(BlockedState.REJECTED);
      result.complete(CommandResult.of(EncodedReply.error(refusal)));
      return;
    }
    enter(BlockedState.TRYING);
    if (command.spec().crossing().way() == Crossing.Way.FIRST_FOUND) {
      tryPop();
    } else {
      Job.Mode mode = command.spec().onlyReads() ? Job.Mode.READ : Job.Mode.TAKE;
      submit(
          mode,
          attempt -> requests.crossings.run(attempt, command),
          receiptUnless(_ -> false),
          this::answered);
    }
  }

  /** Finds a key without locks, and pops from that one alone. */
  private void tryPop() {
    CommandResult none = requests.crossings.withoutData(command);
    if (none.blocked() == null) {
      end(none);
      return;
    }
    submit(
        Job.Mode.READ,
        attempt -> Pops.firstFound(attempt, command),
        null,
        found -> found.ifPresentOrElse(this::popFrom, () -> answered(none)));
  }

  private void popFrom(Use key) {
    submit(
        Job.Mode.TAKE,
        attempt -> Pops.popFrom(attempt, command, key),
        receiptUnless(answer -> Resp.isNil(answer.reply())),
        answer -> {
          if (Resp.isNil(answer.reply())) {
            enter(BlockedState.READY);
            tryOnce();
          } else {
            end(answer);
          }
        });
  }

  private @Nullable JobReceipt<CommandResult> receiptUnless(Predicate<CommandResult> triesAgain) {
    return JobReceipt.<CommandResult>of(
        command.client(), answer -> triesAgain.test(answer) ? null : answer.forReceipt());
  }

  private <T> void submit(
      Job.Mode mode,
      Function<Attempt, CompletableFuture<T>> work,
      @Nullable JobReceipt<T> receipt,
      Consumer<T> next) {
    Job<T> started =
        new Job<>(
            mode, Set.of(), 0, age, attempt -> attempt.inOrder(true, () -> work.apply(attempt)));
    started.receipt = receipt;
    job = started;
    host.after(
        started.result,
        value -> {
          if (!state.isFinal()) {
            next.accept(value);
          }
        },
        this::fail);
    requests.submit(started);
  }

  private void answered(CommandResult answer) {
    CommandResult.Blocked blocked = answer.blocked();
    if (blocked == null) {
      end(answer);
      return;
    }
    command = command.with(blocked.again(), true);
    if (!hasBlocked) {
      hasBlocked = true;
      deadlineMs = Math.min(deadlineMs, host.shard().callInTurn(() -> announce(blocked)));
    }
    if (!endsInsteadOfWaiting()) {
      await(blocked);
    }
  }

  private boolean endsInsteadOfWaiting() {
    if (stopReason != null) {
      fail(stopReason);
    } else if (host.clockMs() >= deadlineMs) {
      end(CommandResult.of(Resp.nilArray(command.caller().getProtocol())));
    }
    return state.isFinal();
  }

  /** The endpoint keeps the deadline, and brings it along if it repeats the request. */
  private long announce(CommandResult.Blocked blocked) {
    long nowMs = host.shard().nowMs();
    long wantedMs = blocked.timeoutMs() < 0 ? Long.MAX_VALUE : nowMs + blocked.timeoutMs();
    KeyWait wait = new KeyWait(blocked.again(), 0, 0, ValueType.LIST, false, wantedMs);
    long givenMs = onBlocking.apply(wait).deadlineMs();
    return givenMs == Long.MAX_VALUE ? givenMs : host.clockMs() + (givenMs - nowMs);
  }

  private void await(CommandResult.Blocked blocked) {
    enter(BlockedState.WAITING);
    long againInMs = blocked.againInMs() < 0 ? MAX_WAKEUP_MS : blocked.againInMs();
    long waitMs = Math.min(deadlineMs - host.clockMs(), Math.min(againInMs, MAX_WAKEUP_MS));
    CompletableFuture<Status> fired = new CompletableFuture<>();
    wakeupStatus = fired;
    AttemptId id = requests.coordinator.newId();
    Map<String, Wakeup.Builder> wakeups = wakeupsOf(blocked.conditions(), waitMs);
    wakeups.forEach(
        (shard, wakeup) -> {
          Request request = Protos.request(Kind.WAKEUP, id).setWakeup(wakeup).build();
          host.whenDone(
              requests.calls.call(shard, request, waitMs + WAKEUP_GRACE_MS),
              reply -> fired.complete(reply.getStatus()),
              this::stop);
        });
    host.scheduler().schedule(() -> fired.complete(Status.WAITING), waitMs);
    if (wakeups.isEmpty()) {
      fired.complete(Status.ABORTED);
    }
    requests.blocked.add(this);
    host.after(
        fired,
        status -> {
          requests.blocked.remove(this);
          Request cancel = Protos.request(Kind.ABORT, id).build();
          for (String shard : wakeups.keySet()) {
            host.inBackground(requests.calls.call(shard, cancel, WAKEUP_GRACE_MS));
          }
          continueAfter(blocked, status);
        },
        this::fail);
  }

  private void continueAfter(CommandResult.Blocked blocked, Status status) {
    if (state.isFinal() || endsInsteadOfWaiting()) {
      return;
    }
    if (status == Status.WAITING && blocked.againInMs() < 0 && host.isLeading()) {
      await(blocked);
      return;
    }
    enter(BlockedState.READY);
    if (status == Status.OK) {
      tryOnce();
    } else {
      host.scheduler().schedule(this::tryOnce, PAUSE_MS);
    }
  }

  /** None while a slot has no owner. */
  private Map<String, Wakeup.Builder> wakeupsOf(List<Wakeup.Condition> conditions, long waitMs) {
    Map<String, SlotSet> owners = host.shards().owners();
    Map<String, Wakeup.Builder> wakeups = new TreeMap<>();
    for (Wakeup.Condition condition : conditions) {
      String shard =
          Attempt.ownerOf(host, owners, RequestKeys.slotOf(Protos.keyOf(condition.getKey())));
      if (shard == null) {
        return new TreeMap<>();
      }
      wakeups
          .computeIfAbsent(shard, _ -> Wakeup.newBuilder())
          .setAge(age)
          .setConsumes(!command.spec().onlyReads())
          .setWaitMs((int) waitMs)
          .addConditions(condition);
    }
    return wakeups;
  }

  /** Ends the present wait, so that the next try finds out what has changed. */
  void wake() {
    wakeupStatus.complete(Status.OK);
  }

  /** Ends the command as if its time had passed, unless it is taking an element. */
  void timeOut() {
    deadlineMs = 0;
    wake();
  }

  /** Ends the command with a failure, unless it is taking an element. */
  void stop(RuntimeException reason) {
    stopReason = reason;
    wake();
  }

  /** The client has gone, and must take no element. */
  void cancel() {
    fail(Interruption.NOT_RUN);
    if (job != null) {
      job.result.completeExceptionally(Interruption.NOT_RUN);
    }
    wake();
  }
}
