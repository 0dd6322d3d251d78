package io.engramdb.node.shard;

import io.engramdb.node.command.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Confirms reads whose results leave by another way than a client's reply. On a primary, what was
 * read must have committed, and the node must still have been the primary afterwards (R10, R11,
 * R16). Shard thread only; results complete there, and a caller may cancel them.
 */
@NullMarked
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public final class ReadConfirmer {
  /** A read could not be confirmed, and may be repeated. */
  public static final CommandError UNCONFIRMED =
      new CommandError("TRYAGAIN", "No primary has confirmed the read");

  private record Read(long epoch, LeaseKeeper.ReadPoint point, CompletableFuture<Boolean> result) {}

  private final Shard shard;
  private final ShardScheduler scheduler;
  private @Nullable Supplier<ReadBarrier> barriers;
  private List<Read> pending = new ArrayList<>();
  private boolean scheduled;

  ReadConfirmer(Shard shard, ShardScheduler scheduler) {
    this.shard = shard;
    this.scheduler = scheduler;
  }

  /** Lets replicas confirm reads. Call it once, before the shard starts. */
  public void useBarriers(Supplier<ReadBarrier> source) {
    barriers = source;
  }

  /**
   * Computes a result that includes every write acknowledged so far, and none that can be lost. A
   * primary computes it at once, and a replica when it has caught up.
   *
   * @param timeoutMs limits a primary's wait; a replica's is that of a linearizable read
   * @return fails with {@link #UNCONFIRMED}, or with what the query throws
   */
  public <T> CompletableFuture<T> read(Supplier<T> query, long timeoutMs) {
    if (shard.state() == ShardState.FOLLOWING && barriers != null) {
      ReadBarrier barrier = barriers.get();
      CompletableFuture<Boolean> current = new CompletableFuture<>();
      barrier.whenDone(() -> current.complete(barrier.isConfirmed()));
      return ifConfirmed(current, query);
    }
    if (shard.state() != ShardState.LEADING) {
      return CompletableFuture.failedFuture(UNCONFIRMED);
    }
    shard.beginTurn();
    return CompletableFuture.supplyAsync(query, Runnable::run)
        .thenCompose(result -> ifConfirmed(confirmWithin(timeoutMs), () -> result));
  }

  private CompletableFuture<Boolean> confirmWithin(long timeoutMs) {
    CompletableFuture<Boolean> confirmed = confirm();
    if (!confirmed.isDone()) {
      scheduler.schedule(() -> confirmed.complete(false), timeoutMs);
    }
    return confirmed;
  }

  private static <T> CompletableFuture<T> ifConfirmed(
      CompletableFuture<Boolean> confirmed, Supplier<T> result) {
    return confirmed.thenApply(
        yes -> {
          if (!yes) {
            throw UNCONFIRMED;
          }
          return result.get();
        });
  }

  /** Confirms all that a primary has read so far; false once the shard is not LEADING. */
  public CompletableFuture<Boolean> confirm() {
    return confirm(shard.position());
  }

  /** As {@link #confirm()}, for data that show no record after this one. */
  public CompletableFuture<Boolean> confirm(RecordPosition newest) {
    var point = new LeaseKeeper.ReadPoint(newest.sequence(), shard.pipeline().openSequence());
    Read read = new Read(newest.epoch(), point, new CompletableFuture<>());
    settle(read);
    return read.result();
  }

  private void settle(Read read) {
    if (shard.state() != ShardState.LEADING || read.epoch() != shard.epoch()) {
      read.result().complete(false);
      return;
    }
    shard.beginTurn();
    shard.leaseKeeper().want();
    if (shard.leaseKeeper().mayTell(read.point())) {
      read.result().complete(true);
    } else {
      pending.add(read);
    }
  }

  /**
   * Checks the waiting reads after a commit, a tick or a change of state. It uses a task of its
   * own, because a completion may run a client's next command.
   */
  void checkSoon() {
    if (!pending.isEmpty() && !scheduled) {
      scheduled = true;
      scheduler.execute(this::check);
    }
  }

  private void check() {
    scheduled = false;
    List<Read> reads = pending;
    pending = new ArrayList<>();
    for (Read read : reads) {
      if (!read.result().isDone()) {
        settle(read);
      }
    }
  }
}
