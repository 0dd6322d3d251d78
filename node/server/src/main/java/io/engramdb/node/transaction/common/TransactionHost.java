package io.engramdb.node.transaction.common;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.engine.KeyspaceStats;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.session.ReplyWriters;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.shard.Workers;
import io.engramdb.node.transaction.records.TransactionRecords;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What transactions use of their node.
 *
 * @param clients finds the session of a client by its id
 * @param timeoutMs how long a request may remain undecided
 */
public record TransactionHost(
    Shard shard,
    ShardScheduler scheduler,
    Shards shards,
    MessageHub hub,
    LongFunction<@Nullable ConnectedClient> clients,
    ReplyWriters writers,
    ScriptHost scripts,
    Workers workers,
    LongSupplier timeoutMs) {
  /** The limit of the values that a transaction gathers, and of its effects on one shard. */
  public int limitBytes() {
    return shard.memory().budget().queueLimitBytes(SpanningPort.MAX_BYTES);
  }

  /** The refusal above {@link #limitBytes}. An endpoint of release 0.4 needs its own exact text. */
  public CommandError tooLarge() {
    return isExtended() ? SpanningPort.tooLarge(limitBytes()) : SpanningPort.TOO_LARGE;
  }

  /** The version may rise, or a region begin, on each shard at another time. */
  public boolean isAvailable() {
    return shard.keyspaces().features().current().supportsTransactions()
        && !shard.recordsOperations()
        && !shard.admission().isIncomplete()
        && shards.mayCall();
  }

  /** Whether all shards know the calls and records of feature version 4. */
  public boolean isExtended() {
    return shard.keyspaces().features().current().supportsExtendedTransactions();
  }

  public boolean isLeading() {
    return shard.state() == ShardState.LEADING;
  }

  /** Monotonic milliseconds. */
  public long clockMs() {
    return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime());
  }

  /** Returns what a function writes, in that version of RESP. */
  public byte[] encode(int protocol, Consumer<ReplyWriter> reply) {
    ReplyBuffer buffer = new ReplyBuffer();
    reply.accept(writers.writer(protocol, buffer));
    return buffer.copy(0, buffer.sizeBytes());
  }

  public TransactionRecords records() {
    return TransactionRecords.of(shard.keyspaces());
  }

  /** Does work whose look-ups are no client's, and count neither as hits nor as misses. */
  public <T> T uncounted(Supplier<T> work) {
    KeyspaceStats stats = shard.keyspaces().stats();
    long hits = stats.hits;
    long misses = stats.misses;
    try {
      return work.get();
    } finally {
      stats.hits = hits;
      stats.misses = misses;
    }
  }

  /**
   * Continues a future in a task of its own, which may change keys.
   *
   * @param onFailure ends the request if the future or the task fails. It gets the {@link
   *     Faults#reasonFor reason}. Its own failure, and any {@link Error}, end the member
   */
  public <T extends @Nullable Object> void after(
      CompletableFuture<T> future, Consumer<T> task, Consumer<RuntimeException> onFailure) {
    continueOn(scheduler::execute, future, task, onFailure);
  }

  /** As {@link #after}, but at once, for a future that completes on the shard thread. */
  public <T extends @Nullable Object> void whenDone(
      CompletableFuture<T> future, Consumer<T> task, Consumer<RuntimeException> onFailure) {
    continueOn(this::runOutsideFuture, future, task, onFailure);
  }

  /** For work that nobody awaits, and that the protocol repeats or can do without. */
  public void inBackground(CompletableFuture<?> work) {
    whenDone(work, _ -> {}, _ -> {});
  }

  private static <T extends @Nullable Object> void continueOn(
      Executor executor,
      CompletableFuture<T> future,
      Consumer<T> task,
      Consumer<RuntimeException> onFailure) {
    var _ =
        future.handle(
            (result, failure) -> {
              executor.execute(
                  failure == null
                      ? () -> Faults.guard(() -> task.accept(result), onFailure)
                      : () -> onFailure.accept(Faults.reasonFor(failure)));
              return null;
            });
  }

  /** The future would swallow what its continuation throws. */
  private void runOutsideFuture(Runnable continuation) {
    try {
      continuation.run();
    } catch (RuntimeException | Error fatal) {
      scheduler.execute(
          () -> {
            throw fatal;
          });
    }
  }
}
