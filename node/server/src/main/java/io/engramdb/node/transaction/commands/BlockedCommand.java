package io.engramdb.node.transaction.commands;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.transaction.common.Host;
import io.engramdb.node.transaction.common.Messages;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Interruption;
import io.engramdb.node.transaction.coordinator.Job;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Bell;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A blocking command whose keys span shards. It tries without blocking, and if it finds nothing, it
 * leaves a bell on each shard and tries again when one rings.
 */
final class BlockedCommand {
  /** A bell is renewed after this time, so that none outlives its coordinator for long. */
  private static final long MAX_BELL_MS = 5_000;

  private static final long BELL_GRACE_MS = 1_000;
  private static final long PAUSE_MS = 20;

  /** Fails as a {@link Job}'s result does. */
  final CompletableFuture<Answer> result = new CompletableFuture<>();

  private final Host host;
  private final Requests requests;
  private final Age age;
  private final UnaryOperator<KeyWait> onBlocking;
  private Invocation command;
  private boolean hasBlocked;
  private long deadlineMs = Long.MAX_VALUE;
  private @Nullable Job<?> job;

  /** Ends the command instead of its next wait. */
  private @Nullable RuntimeException stopReason;

  /** Completes with OK if a bell has rung, and with WAITING if none has in time. */
  private CompletableFuture<Status> ring = new CompletableFuture<>();

  BlockedCommand(
      Host host, Requests requests, Invocation command, UnaryOperator<KeyWait> onBlocking) {
    this.host = host;
    this.requests = requests;
    this.command = command;
    this.onBlocking = onBlocking;
    age = requests.coordinator.newAge();
  }

  boolean hasBlocked() {
    return hasBlocked;
  }

  void tryOnce() {
    if (result.isDone()) {
      return;
    }
    if (command.spec().crossing().way() == Crossing.Way.FIRST_FOUND) {
      tryPop();
    } else {
      Job.Mode mode = command.spec().onlyReads() ? Job.Mode.READ : Job.Mode.TAKE;
      submit(mode, attempt -> requests.crossings.run(attempt, command), this::answered);
    }
  }

  /** Finds a key without locks, and pops from that one alone. */
  private void tryPop() {
    Answer none;
    try {
      none = requests.crossings.withoutData(command);
    } catch (CommandError error) {
      result.completeExceptionally(error);
      return;
    }
    if (none.blocked() == null) {
      result.complete(none);
      return;
    }
    submit(
        Job.Mode.READ,
        attempt -> Pops.firstFound(attempt, command),
        found -> found.ifPresentOrElse(this::popFrom, () -> answered(none)));
  }

  private void popFrom(Use key) {
    submit(
        Job.Mode.TAKE,
        attempt -> Pops.popFrom(attempt, command, key),
        answer -> {
          if (Resp.isNil(answer.reply())) {
            tryOnce();
          } else {
            result.complete(answer);
          }
        });
  }

  private <T> void submit(
      Job.Mode mode, Function<Attempt, CompletableFuture<T>> work, Consumer<T> next) {
    if (result.isDone()) {
      return;
    }
    Job<T> started =
        new Job<>(
            mode, Set.of(), 0, age, attempt -> attempt.inOrder(true, () -> work.apply(attempt)));
    job = started;
    host.after(started.result, next, result::completeExceptionally);
    requests.submit(started);
  }

  private void answered(Answer answer) {
    Answer.Blocked blocked = answer.blocked();
    if (blocked == null || result.isDone()) {
      result.complete(answer);
      return;
    }
    command = command.with(blocked.again(), true);
    if (!hasBlocked) {
      hasBlocked = true;
      deadlineMs = Math.min(deadlineMs, announce(blocked));
    }
    if (!endsInsteadOfWaiting()) {
      await(blocked);
    }
  }

  private boolean endsInsteadOfWaiting() {
    if (stopReason != null) {
      result.completeExceptionally(stopReason);
    } else if (host.clockMs() >= deadlineMs) {
      result.complete(Answer.of(Resp.nilArray(command.caller().getProtocol())));
    }
    return result.isDone();
  }

  /** The endpoint keeps the deadline, and brings it along if it repeats the request. */
  private long announce(Answer.Blocked blocked) {
    host.shard().beginTurn();
    long nowMs = host.shard().nowMs();
    long wantedMs = blocked.timeoutMs() < 0 ? Long.MAX_VALUE : nowMs + blocked.timeoutMs();
    KeyWait wait = new KeyWait(blocked.again(), 0, 0, ValueType.LIST, false, wantedMs);
    long givenMs = onBlocking.apply(wait).deadlineMs();
    host.shard().runEnded();
    return givenMs == Long.MAX_VALUE ? givenMs : host.clockMs() + (givenMs - nowMs);
  }

  private void await(Answer.Blocked blocked) {
    long againInMs = blocked.againInMs() < 0 ? MAX_BELL_MS : blocked.againInMs();
    long waitMs = Math.min(deadlineMs - host.clockMs(), Math.min(againInMs, MAX_BELL_MS));
    CompletableFuture<Status> rung = new CompletableFuture<>();
    ring = rung;
    AttemptId id = requests.coordinator.newId();
    Map<String, Bell.Builder> bells = bellsOf(blocked.lines(), waitMs);
    bells.forEach(
        (shard, bell) -> {
          Request request = Messages.request(Kind.BELL, id).setBell(bell).build();
          var _ =
              requests
                  .calls
                  .call(shard, request, waitMs + BELL_GRACE_MS)
                  .thenAccept(reply -> rung.complete(reply.getStatus()));
        });
    host.scheduler().schedule(() -> rung.complete(Status.WAITING), waitMs);
    if (bells.isEmpty()) {
      rung.complete(Status.LOST);
    }
    requests.blocked.add(this);
    host.after(
        rung,
        status -> {
          requests.blocked.remove(this);
          Request cancel = Messages.request(Kind.ABORT, id).build();
          for (String shard : bells.keySet()) {
            var _ = requests.calls.call(shard, cancel, BELL_GRACE_MS);
          }
          continueAfter(blocked, status);
        },
        result::completeExceptionally);
  }

  private void continueAfter(Answer.Blocked blocked, Status status) {
    if (endsInsteadOfWaiting()) {
      return;
    }
    if (status == Status.WAITING && blocked.againInMs() < 0 && host.isLeading()) {
      await(blocked);
    } else if (status == Status.OK) {
      tryOnce();
    } else {
      host.scheduler().schedule(this::tryOnce, PAUSE_MS);
    }
  }

  /** None while a slot has no owner. */
  private Map<String, Bell.Builder> bellsOf(List<Bell.Line> lines, long waitMs) {
    Map<String, SlotSet> owners = host.shards().owners();
    Map<String, Bell.Builder> bells = new TreeMap<>();
    for (Bell.Line line : lines) {
      String shard =
          Attempt.ownerOf(host, owners, RequestKeys.slotOf(Messages.keyOf(line.getKey())));
      if (shard == null) {
        return Map.of();
      }
      bells
          .computeIfAbsent(shard, _ -> Bell.newBuilder())
          .setAge(age)
          .setConsumes(!command.spec().onlyReads())
          .setWaitMs((int) waitMs)
          .addLines(line);
    }
    return bells;
  }

  /** Ends the present wait, so that the next try finds out what has changed. */
  void wake() {
    ring.complete(Status.OK);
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
    result.completeExceptionally(Interruption.NOT_RUN);
    if (job != null) {
      job.result.completeExceptionally(Interruption.NOT_RUN);
    }
    wake();
  }
}
