package io.engramdb.node.hotkeys;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link SizeScan} at a time, in slices between which the shard serves its clients.
 * Requests that arrive meanwhile share the next scan, so each sees all writes that preceded it.
 */
final class SizeScanner {
  private static final long SLICE_NANOS = 250_000;

  /** A scan that took longer than this answers requests for slots for a while. */
  private static final long EXPENSIVE_NANOS = 20_000_000;

  /** That while, as a multiple of the scan's CPU time. Polling thus takes 5 % of the thread. */
  private static final int REUSE_FACTOR = 20;

  private final FeatureShard shard;
  private final ShardScheduler scheduler;

  private final List<Request> served = new ArrayList<>();
  private final List<Request> queued = new ArrayList<>();
  private boolean scanning;

  private @Nullable SizeScan reusable;
  private long reusableUntilNanos;

  SizeScanner(FeatureShard shard, ShardScheduler scheduler) {
    this.shard = shard;
    this.scheduler = scheduler;
  }

  /** Defers the reply until a new scan has found that many of the largest keys. */
  void replyWithKeys(
      ExecutionContext context, Args args, int keyCount, BiConsumer<SizeScan, ReplyWriter> answer) {
    Request request = new Request(args.detached(), keyCount, answer);
    context.defer(request);
    queued.add(request);
    if (!scanning) {
      scanning = true;
      scheduler.schedule(this::startNext, 0);
    }
  }

  /** Replies with the sizes of the slots, which monitoring tools request again and again. */
  void replyWithSlots(
      ExecutionContext context,
      Args args,
      ReplyWriter reply,
      BiConsumer<SizeScan, ReplyWriter> answer) {
    if (reusable != null && reusableUntilNanos - scheduler.nanoTime() > 0) {
      answer.accept(reusable, reply);
    } else if (context.mayDefer()) {
      replyWithKeys(context, args, 0, answer);
    } else {
      // A transaction or script is atomic, so other clients have to wait.
      long startNanos = scheduler.nanoTime();
      SizeScan scan = new SizeScan(shard.keyspaces(), context.nowMs(), 0);
      while (!scan.isComplete()) {
        scan.step();
      }
      keep(scan, scheduler.nanoTime() - startNanos);
      answer.accept(scan, reply);
    }
  }

  private void startNext() {
    served.clear();
    served.addAll(queued);
    queued.clear();
    scanning = !served.isEmpty();
    if (scanning) {
      int keyCount = served.stream().mapToInt(request -> request.keyCount).max().orElse(0);
      advance(new SizeScan(shard.keyspaces(), shard.nowMs(), keyCount), 0);
    }
  }

  private void advance(SizeScan scan, long spentNanos) {
    if (served.isEmpty() || isLoading()) {
      finish(null);
      return;
    }
    long startNanos = scheduler.nanoTime();
    long sliceNanos;
    do {
      scan.step();
      sliceNanos = scheduler.nanoTime() - startNanos;
    } while (!scan.isComplete() && sliceNanos < SLICE_NANOS);

    long totalNanos = spentNanos + sliceNanos;
    if (scan.isComplete()) {
      keep(scan, totalNanos);
      finish(scan);
    } else {
      scheduler.schedule(() -> advance(scan, totalNanos), 0);
    }
  }

  /** Whether the keys are incomplete, or about to be discarded. */
  private boolean isLoading() {
    ShardState state = shard.state();
    boolean intact = state.showsData() || (state.elected() && state != ShardState.ROLLING_BACK);
    return !intact || shard.keyspaces().source().isLoading();
  }

  private void keep(SizeScan scan, long spentNanos) {
    reusable = spentNanos > EXPENSIVE_NANOS && shard.keyspaces().hasSlots() ? scan : null;
    reusableUntilNanos = scheduler.nanoTime() + spentNanos * REUSE_FACTOR;
  }

  private void finish(@Nullable SizeScan scan) {
    for (Request request : served) {
      request.result = scan;
      request.completion.complete(true);
    }
    startNext();
  }

  private final class Request implements AsyncReply {
    private final CompletableFuture<Boolean> completion = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final Args args;
    private final int keyCount;
    private final BiConsumer<SizeScan, ReplyWriter> answer;
    private @Nullable SizeScan result;

    Request(Args args, int keyCount, BiConsumer<SizeScan, ReplyWriter> answer) {
      this.args = args;
      this.keyCount = keyCount;
      this.answer = answer;
    }

    @Override
    public CompletableFuture<?> completion() {
      return completion;
    }

    @Override
    public Args request() {
      return args;
    }

    @Override
    public long startNanos() {
      return startNanos;
    }

    @Override
    public void write(ReplyWriter reply) {
      if (result == null) {
        throw CommandError.LOADING;
      }
      answer.accept(result, reply);
    }

    /** A scan ends early when its last client is gone. */
    @Override
    public void ended() {
      served.remove(this);
      queued.remove(this);
    }
  }
}
