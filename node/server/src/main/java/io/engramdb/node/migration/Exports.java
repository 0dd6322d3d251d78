package io.engramdb.node.migration;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.migration.Migration.State;
import io.engramdb.node.peer.v1.ImportReply;
import io.engramdb.node.peer.v1.ImportRequest;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The source's side: a queue of migrations, which run one at a time like all slot moves of a shard.
 * Queued migrations have disjoint slots, which bounds their number.
 */
final class Exports {
  private static final long POLL_MS = 50;
  private static final long CALL_TIMEOUT_MS = 5000;

  /** Longer than a failover of the target. */
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

  private static final int HISTORY = 128;

  private static final class Job {
    final String targetShard;
    Migration shown;

    /** Whether the target may have received a request, and so must learn of a cancellation. */
    boolean asked;

    boolean cancelled;
    long answeredNs;

    Job(String targetShard, Migration shown) {
      this.targetShard = targetShard;
      this.shown = shown;
    }
  }

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final PrimaryCall<ImportRequest, ImportReply> targets;
  private final Deque<Job> queue = new ArrayDeque<>();
  private final Deque<Migration> ended = new ArrayDeque<>();

  Exports(Shard shard, ShardScheduler scheduler, PrimaryCall<ImportRequest, ImportReply> targets) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.targets = targets;
  }

  void add(String targetShard, Migration migration) {
    if (queue.isEmpty()) {
      scheduler.execute(this::poll);
    }
    queue.addLast(new Job(targetShard, migration));
  }

  /** The slots of the migrations that have not ended. */
  SlotSet slots() {
    return queue.stream().map(job -> job.shown.slots()).reduce(SlotSet.NONE, SlotSet::plus);
  }

  /**
   * Returns false if there was nothing to cancel. A move that is nearly complete still succeeds.
   */
  boolean cancelAll() {
    queue.forEach(job -> job.cancelled = true);
    return !queue.isEmpty();
  }

  /** Oldest first. */
  List<Migration> list() {
    List<Migration> all = new ArrayList<>(ended);
    queue.forEach(job -> all.add(job.shown));
    return all;
  }

  /** Exactly one poll is scheduled or under way while the queue has a job. */
  private void poll() {
    Job job = queue.getFirst();
    if (job.asked) {
      ask(job);
    } else if (job.cancelled) {
      end(State.CANCELLED, "");
    } else if (!shard.state().leads()) {
      end(State.FAILED, "the primary has changed");
    } else if (isMovingSlots()) {
      scheduler.schedule(this::poll, POLL_MS);
    } else if (!job.shown.slots().minus(shard.keyspaces().ownedSlots()).isEmpty()) {
      end(State.FAILED, "this shard no longer has the slots");
    } else {
      job.asked = true;
      job.answeredNs = scheduler.nanoTime();
      ask(job);
    }
  }

  private boolean isMovingSlots() {
    ShardSlots slots = shard.keyspaces().slots();
    return slots.leaving() != null || slots.arriving() != null;
  }

  private void ask(Job job) {
    boolean waits = job.shown.state() == State.CONNECTING;
    ImportRequest request =
        ImportRequest.newBuilder()
            .setName(job.shown.name())
            .setSlots(waits ? job.shown.slots().toString() : "")
            .setCancel(job.cancelled)
            .build();
    Futures.whenDone(
        targets.call(job.targetShard, request, CALL_TIMEOUT_MS),
        (reply, failure) -> answered(job, reply, failure),
        _ -> conclude(job, "internal error, see the server's log"));
  }

  private void answered(Job job, ImportReply reply, @Nullable Throwable failure) {
    if (failure != null) {
      if (scheduler.nanoTime() - job.answeredNs < PATIENCE_NS) {
        scheduler.schedule(this::poll, POLL_MS);
      } else {
        conclude(job, "the target does not answer: " + Failures.unwrap(failure).getMessage());
      }
      return;
    }
    job.answeredNs = scheduler.nanoTime();
    switch (reply.getState()) {
      case WAITING -> {
        // Nothing has begun, so the checks before a first request apply again.
        job.asked = false;
        scheduler.schedule(this::poll, POLL_MS);
      }
      case RUNNING -> {
        job.shown = job.shown.in(State.REPLICATING, "", scheduler.wallMs());
        scheduler.schedule(this::poll, POLL_MS);
      }
      case COMPLETED -> end(State.SUCCESS, "");
      default -> conclude(job, reply.getError());
    }
  }

  /** A new primary of the target may complete a move that it does not know by name. */
  private void conclude(Job job, String error) {
    ShardSlots.Move leaving = shard.keyspaces().slots().leaving();
    if (leaving != null && leaving.slots().equals(job.shown.slots())) {
      scheduler.schedule(this::poll, POLL_MS);
    } else if (shard.keyspaces().slots().visible().common(job.shown.slots()).isEmpty()) {
      end(State.SUCCESS, "");
    } else if (job.cancelled) {
      end(State.CANCELLED, "");
    } else {
      end(State.FAILED, error);
    }
  }

  private void end(State state, String message) {
    ended.addLast(queue.removeFirst().shown.in(state, message, scheduler.wallMs()));
    if (ended.size() > HISTORY) {
      ended.removeFirst();
    }
    if (!queue.isEmpty()) {
      scheduler.execute(this::poll);
    }
  }
}
