package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.node.orchestration.Provisioner.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a cluster to a goal: observes, plans, executes the first step, and repeats. Its fields
 * only pace and report, so a new instance continues where a crashed one stopped. The access must
 * also observe shards that have left the catalog but are not deleted yet. The caller ensures that
 * one reconciler at a time acts on a cluster.
 */
public final class Reconciler {

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long USUAL_START_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A crash fails a step once; a cause such as full memory fails it every time. */
  private static final int MAX_STEP_FAILURES = 5;

  private static final Set<Reason> FATAL =
      Set.of(Reason.INVALID_ARGUMENT, Reason.UNAUTHENTICATED, Reason.PERMISSION_DENIED);

  private final Provisioner provisioner;
  private final ClusterAccess access;
  private final Progress progress;
  private final int maxStarts;
  private final LongSupplier nanoTime;
  private final StartBackoff backoff;
  private final CatchUpTracker tracker = new CatchUpTracker();

  /** The step that was announced and has not succeeded yet. */
  private @Nullable Step current;

  /** Whether that step waits for its successor, which ends by itself within three minutes. */
  private boolean warmingUp;

  private int failures;
  private boolean idle = true;
  private int done;
  private String obstacle = "";
  private @Nullable RegionHold hold;
  private String reportedObstacle = "";
  private long reportedNanos;

  /** When a step last started a process. */
  private long startedNanos;

  /** The result of one round: whether the goal is reached, and the step that succeeded, if any. */
  public record Round(boolean converged, @Nullable Step completed) {}

  /** Creates a reconciler that fails once a voter has not come up in {@code maxStarts} starts. */
  public Reconciler(
      Provisioner provisioner,
      ClusterAccess access,
      Progress progress,
      int maxStarts,
      LongSupplier nanoTime) {
    this.provisioner = provisioner;
    this.access = access;
    this.progress = progress;
    this.maxStarts = maxStarts;
    this.nanoTime = nanoTime;
    backoff = new StartBackoff(nanoTime);
    startedNanos = nanoTime.getAsLong() - USUAL_START_NANOS - 1;
  }

  /** Runs rounds until the goal is reached, and returns the completed steps. */
  public List<Step> run(Goal goal, WaitLimit limit) {
    Duration stepLimit = limit.duration();
    ProgressTracker members = new ProgressTracker(provisioner::cpuTime);
    List<Step> steps = new ArrayList<>();
    long stepNanos = nanoTime.getAsLong();
    long advancedNanos = stepNanos;
    while (true) {
      List<Provisioner.Shard> inventory = provisioner.inventory();
      ObservedCluster observed = access.observe();
      Round round = advance(goal, tracker.views(inventory, observed));
      if (round.converged) {
        return steps;
      }
      Step step = round.completed;
      if (step != null) {
        steps.add(step);
      }
      if (hold != null && hold.needsOperator()) {
        throw new AdminException(Reason.UNAVAILABLE, "cannot " + obstacle);
      }
      long nowNanos = nanoTime.getAsLong();
      if (step != null && !(step instanceof Step.StartMembers)) {
        members = new ProgressTracker(provisioner::cpuTime);
        stepNanos = nowNanos;
        advancedNanos = nowNanos;
      } else if (warmingUp || (limit.followsProgress() && members.hasAdvanced(observed))) {
        advancedNanos = nowNanos;
      } else if (step == null
          && Duration.ofNanos(nowNanos - advancedNanos).compareTo(stepLimit) > 0) {
        throw new AdminException(
            Reason.DEADLINE_EXCEEDED,
            "after %s s%s: %s"
                .formatted(
                    stepLimit.toSeconds(),
                    limit.followsProgress() ? " without progress" : "",
                    obstacle));
      }
      Poll.pause(step == null ? pauseAfter(nowNanos - stepNanos) : Duration.ZERO);
    }
  }

  /** Each round costs every member a connection, so a long wait polls less often. */
  private static Duration pauseAfter(long waitedNanos) {
    return Duration.ofNanos(Math.clamp(waitedNanos / 100, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
  }

  /** Executes at most one step. */
  public Round advance(Goal goal) {
    return advance(goal, tracker.views(provisioner.inventory(), access.observe()));
  }

  private Round advance(Goal goal, List<ShardView> shards) {
    hold = null;
    warmingUp = false;
    shards.forEach(this::checkStarts);
    List<Step> plan = withDueStarts(Planner.plan(goal, shards));
    if (idle) {
      reportedNanos = nanoTime.getAsLong();
    }
    idle = plan.isEmpty();
    if (idle) {
      done = 0;
      return new Round(true, null);
    }
    Step step = plan.getFirst();
    if (step instanceof Step.Wait) {
      // Rejoin a running move, to learn whether it fails.
      if (!(current instanceof Step.MoveSlots move) || !isRunning(move, shards)) {
        return blocked(step.description(), starting(shards).orElse(step.description()));
      }
      step = move;
    }
    if (!step.equals(current)) {
      current = step;
      failures = 0;
      reportedNanos = nanoTime.getAsLong();
      progress.step(
          step,
          done,
          done + (int) plan.stream().filter(each -> !(each instanceof Step.Wait)).count());
    }
    if (step instanceof Step.TransferLeadership transfer && awaitsWarmUp(transfer, shards)) {
      warmingUp = true;
      return blocked(transfer.target() + " is warming up");
    }
    if (step instanceof Step.RemoveShard remove) {
      ShardView drained = ShardView.named(shards, remove.shard());
      hold = drained.phase() == Phase.DELETING ? null : RegionHold.of(drained, shards);
    }
    return hold == null
        ? execute(step, shards)
        : blocked(step.description() + ": " + hold.reason());
  }

  /** A repair does not wait. */
  private boolean awaitsWarmUp(Step.TransferLeadership transfer, List<ShardView> shards) {
    ShardView shard = ShardView.named(shards, transfer.shard());
    return RepairPlan.problems(shard).isEmpty()
        && shard.observed().member(transfer.target()).filter(access::warmUp).isPresent();
  }

  /** Returns what blocked the last round that completed no step. */
  public String obstacle() {
    return obstacle;
  }

  private boolean isRunning(Step.MoveSlots move, List<ShardView> shards) {
    return obstacle.equals(move.description())
        && shards.stream()
            .anyMatch(
                shard ->
                    shard.name().equals(move.to())
                        && shard.observed().moving().equals(move.slots()));
  }

  private Round execute(Step step, List<ShardView> shards) {
    if (step instanceof Step.StartMembers start) {
      start.members().forEach(backoff::started);
    } else {
      backoff.forgetRecovered();
    }
    try {
      new StepExecutor(provisioner, access).execute(step, shards);
    } catch (AdminException e) {
      boolean failed = e.reason() == Reason.OPERATION_FAILED;
      if (FATAL.contains(e.reason())
          || (failed && (step instanceof Step.StartMembers || ++failures >= MAX_STEP_FAILURES))) {
        current = null;
        throw new AdminException(e.reason(), "cannot " + step.description(), e);
      }
      return blocked(
          step.description()
              + (e.reason() == Reason.DEADLINE_EXCEEDED ? "" : ": " + e.getMessage()));
    }
    if (step instanceof Step.StartMembers
        || step instanceof Step.RestartNode
        || step instanceof Step.CreateMember
        || step instanceof Step.CreateSuccessor
        || step instanceof Step.CreateShard) {
      startedNanos = nanoTime.getAsLong();
    }
    current = null;
    done++;
    return new Round(false, step);
  }

  private void checkStarts(ShardView shard) {
    for (Member member : shard.voters()) {
      if (shard.isUp(member)) {
        backoff.cameUp(member.name());
      } else if (member.is(Condition.STOPPED)
          && member.phase().stays()
          && shard.phase().stays()
          && backoff.unconfirmedStarts(member.name()) >= maxStarts) {
        throw new AdminException(
            Reason.OPERATION_FAILED,
            member.name() + " did not start: " + provisioner.failure(member.name()));
      }
    }
  }

  private List<Step> withDueStarts(List<Step> plan) {
    if (plan.isEmpty() || !(plan.getFirst() instanceof Step.StartMembers start)) {
      return plan;
    }
    List<String> due = start.members().stream().filter(backoff::isDue).toList();
    List<Step> rest = new ArrayList<>(plan.subList(1, plan.size()));
    if (!due.isEmpty()) {
      rest.addFirst(new Step.StartMembers(due));
    }
    return rest;
  }

  /** Refused connections and a missing primary are no news while members start. */
  private Optional<String> starting(List<ShardView> shards) {
    List<String> names =
        shards.stream()
            .flatMap(shard -> shard.voters().stream().filter(member -> !shard.isUp(member)))
            .filter(member -> !member.is(Condition.STOPPED))
            .map(Member::name)
            .toList();
    if (names.isEmpty() || nanoTime.getAsLong() - startedNanos > USUAL_START_NANOS) {
      return Optional.empty();
    }
    return Optional.of(
        names.size() == 1
            ? names.getFirst() + " is starting"
            : names.size() + " members are starting");
  }

  private Round blocked(String reason) {
    return blocked(reason, reason);
  }

  private Round blocked(String reason, String report) {
    obstacle = reason;
    long quietNanos = report.equals(reportedObstacle) ? 12 * REPORT_NANOS : REPORT_NANOS;
    if (nanoTime.getAsLong() - reportedNanos > quietNanos) {
      reportedNanos = nanoTime.getAsLong();
      reportedObstacle = report;
      progress.message("waiting ... " + report);
    }
    return new Round(false, null);
  }
}
