package io.engramdb.node.backup.cut;

import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutReply.Status;
import io.engramdb.node.backup.v1.CutRequest;
import io.engramdb.node.backup.v1.Part;
import io.engramdb.node.backup.v1.RoundId;
import io.engramdb.node.backup.v1.Step;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.shard.ShardScheduler;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to store a snapshot of every shard, led by any primary. All shards finish a {@link
 * Step} before the next begins, and one that fails is left out from then on.
 *
 * <p>The pause only makes it likely that the snapshots agree, because a failover or a slot move
 * passes it. Their heads decide, before the upload and again as the store has them.
 */
final class CutRound {
  private static final long CALL_TIMEOUT_MS = 5_000;
  private static final long MIN_POLL_MS = 20;
  private static final long MAX_POLL_MS = 1_000;
  private static final long FAILOVER_MS = 8_000;
  private static final long READY_LIMIT_MS = 600_000;
  private static final long WORK_LIMIT_MS = 20 * 3_600_000;

  enum Outcome {
    /** The store has a set that restores. */
    COMPLETE,
    FAILED,
    /** Another primary leads an older round. */
    YIELDED
  }

  /** What the leader knows of one shard. */
  private static final class Progress {
    String member = "";
    CutReply reply = CutReplies.PENDING;
    long answeredMs;
  }

  private final ShardScheduler scheduler;
  private final CutPeers peers;
  private final CutWindow window;
  private final LongSupplier nowMs;
  private final RoundId id;
  private final List<String> shards;
  private final Map<String, Progress> present = new TreeMap<>();

  /** The shards that had no stored snapshot of this window. */
  private final Set<String> lacking = new HashSet<>();

  private Step step = Step.STEP_UNSPECIFIED;
  private long stepBeganMs;
  private int openCalls;
  private long createdMs;
  private boolean hasPaused;
  private String failure = "";

  CutRound(ShardScheduler scheduler, CutPeers peers, CutWindow window, LongSupplier nowMs) {
    this.scheduler = scheduler;
    this.peers = peers;
    this.window = window;
    this.nowMs = nowMs;
    id = RoundId.newBuilder().setStartedMs(nowMs.getAsLong()).setLeader(peers.ownShard()).build();
    shards = peers.shards();
    shards.forEach(shard -> present.put(shard, new Progress()));
  }

  void start() {
    enter(Step.SURVEY);
  }

  boolean hasEnded() {
    return step == Step.END;
  }

  private boolean mayEnter(Step next) {
    return switch (next) {
      case END -> step != Step.END;
      case PRUNE -> (step == Step.SURVEY || step == Step.STORE) && isComplete();
      default -> next.getNumber() == step.getNumber() + 1;
    };
  }

  private void moveTo(Step next) {
    Invariant.check(mayEnter(next), "a round of snapshots cannot go from " + step + " to " + next);
    Invariant.check(openCalls == 0, "a round of snapshots has %d open calls", openCalls);
    step = next;
  }

  private void enter(Step next) {
    moveTo(next);
    stepBeganMs = CutReplies.clockMs(scheduler);
    hasPaused |= next == Step.PAUSE;
    for (Progress each : present.values()) {
      each.reply = CutReplies.PENDING;
      each.answeredMs = stepBeganMs;
    }
    callAll();
  }

  /** Also calls the shards that have finished the step, which keeps them in this round. */
  private void callAll() {
    openCalls = present.size();
    present.forEach(
        (shard, progress) -> {
          CutRequest request = request(shard).setMember(progress.member).build();
          CutReplies.after(
              scheduler,
              peers.callPrimary(shard, request, CALL_TIMEOUT_MS),
              reply -> received(shard, progress, reply));
        });
  }

  private CutRequest.Builder request(String shard) {
    return CutRequest.newBuilder()
        .setRound(id)
        .setStep(step)
        .setWindowMs(window.beginMs)
        .addAllFailedMembers(window.failedMembers(shard))
        .setCreatedMs(createdMs)
        .addAllReplacedMs(window.incompleteSets);
  }

  private void received(String shard, Progress progress, CutReply reply) {
    // A stored snapshot stays, whatever becomes of its member.
    if (step != Step.STORE || progress.reply.getStatus() != Status.DONE) {
      progress.reply = reply;
    }
    if (progress.reply.getStatus() != Status.UNAVAILABLE) {
      progress.answeredMs = CutReplies.clockMs(scheduler);
    }
    if (progress.member.isEmpty()) {
      progress.member = reply.getMember();
    }
    if (hasFailed(progress)) {
      present.remove(shard);
      window.memberFailed(shard, progress.member);
      String reason = reply.getReason().isEmpty() ? "it took too long" : reply.getReason();
      failure = "shard " + shard + " has no snapshot in the set: " + reason;
    }
    if (--openCalls == 0) {
      evaluate();
    }
  }

  private boolean hasFailed(Progress progress) {
    long clockMs = CutReplies.clockMs(scheduler);
    boolean isOverdue = clockMs - stepBeganMs >= limitMs();
    return switch (progress.reply.getStatus()) {
      case DONE, BUSY -> false;
      case PENDING -> isOverdue;
      case UNAVAILABLE -> isOverdue || clockMs - progress.answeredMs >= FAILOVER_MS;
      default -> true;
    };
  }

  /** No call is repeated while clients wait. */
  private long limitMs() {
    return switch (step) {
      case PAUSE, BEGIN -> 0;
      case WRITE, STORE -> WORK_LIMIT_MS;
      default -> READY_LIMIT_MS;
    };
  }

  private void evaluate() {
    if (count(Status.BUSY) > 0) {
      end(Outcome.YIELDED);
    } else if (count(Status.DONE) < present.size()) {
      long waitedMs = CutReplies.clockMs(scheduler) - stepBeganMs;
      scheduler.schedule(this::callAll, Math.clamp(waitedMs / 4, MIN_POLL_MS, MAX_POLL_MS));
    } else {
      advance();
    }
  }

  private long count(Status status) {
    return present.values().stream().filter(each -> each.reply.getStatus() == status).count();
  }

  private void advance() {
    boolean allPresent = present.size() == shards.size();
    switch (step) {
      case SURVEY -> {
        shards.stream().filter(shard -> partOf(shard) == null).forEach(lacking::add);
        if (isComplete()) {
          enter(Step.PRUNE);
        } else {
          continueIf(allPresent, Step.READY);
        }
      }
      case READY -> continueIf(allPresent, Step.PAUSE);
      case PAUSE -> continueIf(allPresent, Step.BEGIN);
      case BEGIN -> continueIf(allPresent, Step.WRITE);
      case WRITE -> {
        createdMs = nowMs.getAsLong();
        continueIf(isComplete(), Step.STORE);
      }
      case STORE -> {
        if (isComplete()) {
          enter(Step.PRUNE);
        } else {
          window.incompleteSets.add(createdMs);
          end(Outcome.FAILED);
        }
      }
      case PRUNE -> end(Outcome.COMPLETE);
      default -> Invariant.check(false, "a round of snapshots has no step after " + step);
    }
  }

  /** In a failing window, a snapshot outside a complete set is better than none. */
  private void continueIf(boolean mayComplete, Step next) {
    if (mayComplete || (window.isFailing() && !Collections.disjoint(lacking, present.keySet()))) {
      enter(next);
    } else {
      end(Outcome.FAILED);
    }
  }

  private @Nullable Part partOf(String shard) {
    Progress progress = present.get(shard);
    return progress != null && progress.reply.hasPart() ? progress.reply.getPart() : null;
  }

  /** Whether the reported snapshots have all slots, and all records that any of them needs. */
  private boolean isComplete() {
    SlotSet covered = SlotSet.NONE;
    for (String shard : shards) {
      Part part = partOf(shard);
      if (part != null) {
        if (lacksDependencyOf(part)) {
          return false;
        }
        covered = covered.plus(SlotSet.parseOrNone(part.getSlots()));
      }
    }
    return covered.equals(SlotSet.ALL);
  }

  /** Removed shards do not count. */
  private boolean lacksDependencyOf(Part part) {
    for (String shard : shards) {
      Part other = partOf(shard);
      if (part.getDependenciesOrDefault(shard, -1) > (other == null ? -1 : other.getIndex())) {
        return true;
      }
    }
    return false;
  }

  private void end(Outcome outcome) {
    moveTo(Step.END);
    String reason =
        failure.isEmpty() ? "a transaction or slot move came between the snapshots" : failure;
    long retryMs = window.roundEnded(outcome, hasPaused, reason, CutReplies.clockMs(scheduler));
    String reported = outcome == Outcome.FAILED && window.isFailing() ? reason : "";
    for (String shard : shards) {
      CutRequest request = request(shard).setRetryMs(retryMs).setFailure(reported).build();
      // A shard that misses this leaves the round by itself.
      var _ = peers.callPrimary(shard, request, CALL_TIMEOUT_MS);
    }
  }
}
