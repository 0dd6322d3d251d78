package io.engramdb.node.backup.cut;

import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutReply.Status;
import io.engramdb.node.backup.v1.CutRequest;
import io.engramdb.node.backup.v1.Part;
import io.engramdb.node.backup.v1.RoundId;
import io.engramdb.node.backup.v1.Step;
import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.shard.ShardScheduler;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes and uploads a shard's snapshot for a round. A repeated request reports the progress. */
public final class CutMember {
  private static final Logger LOG = LoggerFactory.getLogger(CutMember.class);
  private static final long CATCH_UP_MS = 1_000;

  /** Outlasts a failover of the primary, through which all requests come. */
  private static final long SILENCE_MS = 2 * CutPrimary.LEASE_MS;

  /** Work for the store's thread. */
  private interface Work {
    @Nullable Part run() throws IOException;
  }

  /** This member's state in one round. */
  private static final class Task {
    final RoundId round;
    final UUID incarnation;
    final Map<Step, CutReply> results = new EnumMap<>(Step.class);
    long calledMs;

    Task(RoundId round, UUID incarnation) {
      this.round = round;
      this.incarnation = incarnation;
    }
  }

  private final DurableShard durable;
  private final ShardScheduler scheduler;
  private final CutStore store;
  private final Executor storeThread;
  private @Nullable Task current;

  CutMember(DurableShard durable, ShardScheduler scheduler, CutStore store, Executor storeThread) {
    this.durable = durable;
    this.scheduler = scheduler;
    this.store = store;
    this.storeThread = storeThread;
  }

  /** Gives up the snapshot of a round that has ended. */
  void tick() {
    if (current != null && CutReplies.clockMs(scheduler) - current.calledMs > SILENCE_MS) {
      current = null;
      storeThread.execute(store::release);
    }
  }

  public CompletableFuture<CutReply> handle(CutRequest request) {
    CompletableFuture<CutReply> reply = new CompletableFuture<>();
    scheduler.execute(() -> answer(request, reply::complete));
    return reply;
  }

  private void answer(CutRequest request, Consumer<CutReply> reply) {
    Task task = taskOf(request);
    Step step = request.getStep();
    if (task == null) {
      Status status = step == Step.SURVEY ? Status.UNAVAILABLE : Status.FAILED;
      reply.accept(CutReplies.of(status, "its member is loading, or has left the round"));
      return;
    }
    task.calledMs = CutReplies.clockMs(scheduler);
    UUID history = task.incarnation;
    switch (step) {
      case SURVEY -> reply.accept(once(task, step, () -> store.find(history, request)));
      case READY, BEGIN -> {
        durable.deferSnapshots(CutPrimary.LEASE_MS);
        CutReplies.await(
            scheduler,
            () -> hasCaughtUp(request),
            task.calledMs + CATCH_UP_MS,
            step == Step.READY
                ? () -> reply.accept(readiness(request))
                : () -> begin(task, request, reply));
      }
      case WRITE -> reply.accept(task.results.getOrDefault(step, CutReplies.PENDING));
      case STORE -> reply.accept(once(task, step, () -> store.upload(history, request)));
      case PRUNE ->
          reply.accept(
              once(
                  task,
                  step,
                  () -> {
                    store.prune(history, request);
                    return null;
                  }));
      default -> reply.accept(CutReplies.of(Status.FAILED, "unknown step " + step));
    }
  }

  private @Nullable Task taskOf(CutRequest request) {
    if (current != null && current.round.equals(request.getRound())) {
      return current;
    }
    Genesis genesis = durable.genesis();
    if (request.getStep() != Step.SURVEY
        || genesis == null
        || !durable.shard().state().showsData()) {
      return null;
    }
    current = new Task(request.getRound(), genesis.incarnation());
    return current;
  }

  private boolean hasCaughtUp(CutRequest request) {
    return durable.appliedIndex() >= request.getIndex();
  }

  private CutReply readiness(CutRequest request) {
    if (durable.snapshotStatus().running()) {
      return CutReplies.of(Status.PENDING, "another snapshot is running");
    }
    return hasCaughtUp(request)
        ? CutReplies.DONE
        : CutReplies.of(Status.UNAVAILABLE, "its member lags");
  }

  private void begin(Task task, CutRequest request, Consumer<CutReply> reply) {
    long saves = durable.snapshotStatus().saves();
    String refusal = hasCaughtUp(request) ? durable.startSnapshot() : "its member lags";
    if (refusal != null) {
      reply.accept(CutReplies.of(Status.FAILED, refusal));
      return;
    }
    CutReplies.await(
        scheduler,
        () -> !durable.snapshotStatus().running() || durable.snapshotStatus().saves() > saves,
        Long.MAX_VALUE,
        () -> snapshotEnded(task));
    // A primary begins only when it has sent all its effects to the log.
    CutReplies.await(
        scheduler,
        () -> !durable.snapshotStatus().running() || durable.snapshotStatus().startedMs() != 0,
        task.calledMs + 2 * CATCH_UP_MS,
        () -> reply.accept(CutReplies.DONE));
  }

  private void snapshotEnded(Task task) {
    SnapshotStatus status = durable.snapshotStatus();
    if (status.lastFailed()) {
      task.results.put(Step.WRITE, CutReplies.of(Status.FAILED, "its member could not take one"));
    } else if (task.equals(current)) {
      once(task, Step.WRITE, () -> store.hold(task.incarnation, status.savedIndex()));
    }
  }

  /** Starts a step's work unless that has started, and returns its result so far. */
  private CutReply once(Task task, Step step, Work work) {
    CutReply known = task.results.putIfAbsent(step, CutReplies.PENDING);
    if (known != null) {
      return known;
    }
    storeThread.execute(
        () -> {
          CutReply result = resultOf(step, work);
          scheduler.execute(() -> task.results.put(step, result));
        });
    return CutReplies.PENDING;
  }

  private static CutReply resultOf(Step step, Work work) {
    try {
      Part part = work.run();
      return part == null ? CutReplies.DONE : CutReplies.DONE.toBuilder().setPart(part).build();
    } catch (IOException | RuntimeException | Error e) {
      Invariant.passOn(e);
      LOG.warn("Step {} of the daily snapshot failed", step, e);
      return CutReplies.of(Status.FAILED, Failures.reason(e));
    }
  }
}
