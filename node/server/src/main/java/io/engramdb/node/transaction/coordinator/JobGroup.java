package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.KeyLocks;
import io.engramdb.node.transaction.common.Faults;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Timeouts;
import io.engramdb.node.transaction.common.TransactionHost;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Jobs that run as one transaction, in their order, and share its commits. It makes attempts until
 * one commits or its jobs fail.
 */
final class JobGroup {

  private static final long MAX_PAUSE_MS = 50;

  /** A read that has met no conflict of its own keeps writers waiting for at most so long. */
  private static final long MAX_EAGER_LOCK_MS = 100;

  /** A slower group may wait for something that concerns only one of its jobs. */
  private static final long DISBAND_AFTER_MS = 500;

  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  private static final CommandError TIMED_OUT =
      new CommandError("CLUSTERDOWN", "A shard of the transaction is not available");

  /** Like any error, it makes the members of a group retry alone. */
  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  private static final CommandError SLOW_SCRIPT = CommandError.err("a script delays its group");

  final List<Job<?>> jobs;

  /** The jobs that wait for a key of this group, and will form the next one. */
  final List<Job<?>> followers = new ArrayList<>();

  final List<DatabaseKey> claims = new ArrayList<>();

  private final TransactionHost host;
  private final Coordinator coordinator;
  private @Nullable Attempt attempt;
  private List<Runnable> deliveries = List.of();
  private LockMode lockMode;
  private boolean metSilentShard;
  private int failures;
  private long patientSinceMs;

  /** The participant that must answer before the next attempt takes any lock. */
  private @Nullable Branch absent;

  private long tickedMs;

  JobGroup(TransactionHost host, Coordinator coordinator, List<Job<?>> jobs) {
    this.host = host;
    patientSinceMs = host.clockMs();
    this.coordinator = coordinator;
    this.jobs = new ArrayList<>(jobs);
    Job<?> first = jobs.getFirst();
    if (first.mode != Job.Mode.READ) {
      lockMode = LockMode.EXCLUSIVE;
    } else {
      // A script may hold its locks for long, so it always tries without them first.
      lockMode = first.scripts > 0 ? LockMode.NONE : coordinator.lockingOfReads();
    }
  }

  long heldBytes() {
    return attempt == null ? 0 : attempt.heldBytes();
  }

  /** Makes the next attempt, or ends the group. */
  void start() {
    Faults.guard(this::startAttempt, this::abandon);
  }

  private void abandon(RuntimeException reason) {
    if (attempt != null) {
      attempt.fail(reason);
    } else {
      fail(reason);
    }
  }

  private void startAttempt() {
    if (failures > 0 && isPaused()) {
      Stream.concat(jobs.stream(), followers.stream()).forEach(coordinator::renewDeadline);
      renewPatience();
      host.scheduler().schedule(this::start, MAX_PAUSE_MS);
      return;
    }
    jobs.stream()
        .filter(this::isOverdue)
        .forEach(job -> job.result.completeExceptionally(timeoutError()));
    jobs.removeIf(job -> job.result.isDone());
    if (jobs.isEmpty()) {
      coordinator.ended(this);
    } else if (isSlow() && jobs.size() > 1) {
      disband();
    } else if (coordinator.twoPhaseCommit.mayDecide()) {
      runOrProbe();
    } else if (host.shard().state().leads() && !host.isLeading()) {
      host.scheduler().schedule(this::start, MAX_PAUSE_MS);
    } else {
      fail(Interruption.NOT_RUN);
    }
  }

  private CommandError timeoutError() {
    return metSilentShard
        ? TIMED_OUT
        : new CommandError(
            "CLUSTERDOWN",
            "The transaction was not decided within endpoint-timeout-ms ("
                + host.timeoutMs().getAsLong()
                + ")");
  }

  private boolean isSlow() {
    return host.clockMs() - patientSinceMs > DISBAND_AFTER_MS;
  }

  /**
   * What the group waits for concerns all its jobs. Alone, they would take the key in turns, and so
   * delay the next group until that disbands too.
   */
  void renewPatience() {
    patientSinceMs = host.clockMs();
  }

  private void disband() {
    coordinator.ended(this);
    jobs.forEach(coordinator::startAlone);
  }

  /** As on one server, a write waits for the end of CLIENT PAUSE without a time limit. */
  private boolean isPaused() {
    return host.shard().limits().dataStill
        && host.isLeading()
        && jobs.getFirst().mode != Job.Mode.READ;
  }

  private boolean isOverdue(Job<?> job) {
    return host.clockMs() > job.deadlineMs;
  }

  private void runOrProbe() {
    Branch awaited = absent;
    if (awaited == null || slotsOf(awaited).isEmpty()) {
      absent = null;
      run();
      return;
    }
    host.after(
        awaited.probe(),
        answers -> {
          absent = answers ? null : awaited;
          renewPatience();
          host.scheduler().schedule(this::start, answers ? 0 : MAX_PAUSE_MS);
        },
        this::fail);
  }

  private SlotSet slotsOf(Branch branch) {
    return host.shards().owners().getOrDefault(branch.shard, SlotSet.NONE);
  }

  /** Lets the jobs that do not need a silent shard go ahead, here and among the followers. */
  private void standAside(Branch silent) {
    absent = silent;
    metSilentShard = true;
    renewPatience();
    SlotSet slots = slotsOf(silent);
    List<Job<?>> unaffected =
        jobs.stream()
            .filter(job -> job.keys.stream().map(RequestKeys::slotOf).noneMatch(slots::contains))
            .toList();
    if (!unaffected.isEmpty() && unaffected.size() < jobs.size()) {
      jobs.removeAll(unaffected);
      coordinator.start(unaffected);
    }
    coordinator.release(this);
  }

  private void run() {
    Attempt current = coordinator.newAttempt(jobs.getFirst().age, lockMode);
    attempt = current;
    tickedMs = host.clockMs();
    host.after(
        current.outcome(),
        _ -> committed(current),
        reason -> Faults.guard(() -> failed(current, reason), this::fail));
    host.after(runJobs(current), all -> executed(current, all), current::fail);
  }

  private CompletableFuture<List<Runnable>> runJobs(Attempt current) {
    return runJobs(current, new ArrayList<>());
  }

  /**
   * Continues after the jobs that have started. The decision about the rest follows each script.
   */
  private CompletableFuture<List<Runnable>> runJobs(
      Attempt current, List<CompletableFuture<Runnable>> started) {
    while (started.size() < jobs.size()) {
      Job<?> job = jobs.get(started.size());
      started.add(job.runIn(current));
      if (job.scripts > 0 && started.size() < jobs.size()) {
        return started
            .getLast()
            .thenCompose(
                _ -> {
                  postponeIfLate(current, started.size());
                  return runJobs(current, started);
                });
      }
    }
    return Attempt.all(started);
  }

  /** A job would see the time of the first one, so it rather waits for the next group. */
  private void postponeIfLate(Attempt current, int first) {
    if (!current.isOver() && current.lag.ageMs() > Timeouts.TIME_SPREAD_MS) {
      List<Job<?>> rest = jobs.subList(first, jobs.size());
      followers.addAll(0, rest);
      rest.clear();
    }
  }

  private void executed(Attempt current, List<Runnable> all) {
    if (current.isOver()
        || lockMode != LockMode.EXCLUSIVE
        || !current.lag.isTooLong()
        || !host.isExtended()) {
      commit(current, all);
      return;
    }
    coordinator.stats.restarts++;
    renewPatience();
    host.after(
        current.restart().thenCombine(runJobs(current), (_, again) -> again),
        again -> executed(current, again),
        current::fail);
  }

  private void commit(Attempt current, List<Runnable> all) {
    boolean takes = jobs.getFirst().mode == Job.Mode.TAKE;
    if (takes && jobs.getFirst().result.isDone()) {
      current.fail(Interruption.NOT_RUN);
    }
    if (!current.isOver()) {
      deliveries = all;

      // A receipt must be in this shard's log, so it needs a decision.
      boolean allowsOnePhase = takes && current.receipts.isEmpty();
      coordinator.twoPhaseCommit.commit(current, allowsOnePhase, () -> coordinator.release(this));
    }
  }

  private void committed(Attempt ended) {
    attempt = null;
    coordinator.stats.committed(ended, jobs.size());
    deliveries.forEach(Runnable::run);
    coordinator.committed(this);
  }

  private void failed(Attempt ended, RuntimeException failure) {
    attempt = null;
    if (ended.state() != AttemptState.ABORTED) {
      fail(Interruption.UNKNOWN);
      return;
    }
    coordinator.twoPhaseCommit.abort(ended);
    Branch silent = ended.unanswered();
    if (silent != null) {
      standAside(silent);
    }
    chooseLocking(failure, silent != null);
    if (failure.equals(Interruption.RETRY)
        || failure.equals(Interruption.WRITES)
        || failure.equals(Interruption.UNLOCK)
        || failure.equals(TIMED_OUT)
        || (failure.equals(KeyLocks.LOCKED) && isPaused())) {
      coordinator.stats.retries++;
      long pauseMs = Math.min(MAX_PAUSE_MS, (1L << Math.min(failures++, 10)) / 4);
      host.scheduler().schedule(this::start, pauseMs);
    } else if (failure.equals(Interruption.DISBAND)
        || (jobs.size() > 1 && failure instanceof CommandError)) {
      // An error may concern one job, or only their sum.
      disband();
    } else {
      fail(failure);
    }
  }

  private void chooseLocking(RuntimeException failure, boolean wasUnanswered) {
    if (failure.equals(Interruption.WRITES)) {
      lockMode = LockMode.EXCLUSIVE;
    } else if (failure.equals(Interruption.UNLOCK)) {
      lockMode = LockMode.NONE;
    } else if (failure.equals(Interruption.RETRY) && lockMode == LockMode.NONE && !wasUnanswered) {
      lockMode = LockMode.SHARED;
      coordinator.readConflicted();
    }
  }

  private void fail(RuntimeException reason) {
    jobs.forEach(job -> job.result.completeExceptionally(reason));
    coordinator.ended(this);
  }

  void tick() {
    if (isSlow()) {
      coordinator.release(this);
    }
    Attempt current = attempt;
    if (current == null) {
      return;
    }
    superviseScript(current);
    if (current.state().isCommitting()) {
      jobs.stream()
          .filter(this::isOverdue)
          .forEach(job -> job.result.completeExceptionally(Interruption.UNKNOWN));
    } else if (jobs.stream().anyMatch(this::isOverdue)) {
      long halfMs = host.timeoutMs().getAsLong() / 2;
      metSilentShard |=
          current.state() == AttemptState.VOTING
              || current.branches().stream().anyMatch(each -> each.isSilentFor(halfMs));
      current.fail(TIMED_OUT);
    } else if (lockMode == LockMode.SHARED
        && failures == 0
        && current.state() == AttemptState.EXECUTING
        && host.clockMs() - patientSinceMs > MAX_EAGER_LOCK_MS) {
      current.fail(Interruption.UNLOCK);
    } else if (isSlow() && jobs.size() > 1 && current.state() == AttemptState.EXECUTING) {
      current.fail(Interruption.DISBAND);
    } else {
      current.branches().forEach(Branch::keepAlive);
    }
  }

  private void superviseScript(Attempt current) {
    long elapsedMs = host.clockMs() - tickedMs;
    tickedMs += elapsedMs;
    RunningScript script = current.scripts.running();
    if (script == null) {
      return;
    }
    if (!script.isStalled()) {
      jobs.forEach(job -> job.excuse(elapsedMs));
    }
    if (script.checkSlow()) {
      if (jobs.size() > 1) {
        current.fail(SLOW_SCRIPT);
      } else {
        // Its followers now wait for the locks, which has a time limit.
        coordinator.release(this);
      }
    }
  }

  void leadershipLost() {
    if (attempt != null) {
      attempt.fail(Interruption.NOT_RUN);
    }
  }
}
