package io.engramdb.node.replication;

import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands to a primary in batches: one runs on the shard thread while the loading thread
 * fills the next. A batch waits until the log, the flash tier and the subscribers have room. Used
 * by one thread other than the shard's.
 */
@NullMarked
public final class BatchLoader {
  private static final int MAX_ITEMS = 256;
  private static final long RETRY_MS = 5;

  /** The work for which batches are loaded. */
  @FunctionalInterface
  public interface Job {
    /** Throws if no further batch may run, as after a change of the primary. Shard thread. */
    void check() throws IOException;

    /** Whether batches must wait. Shard thread. */
    default boolean isPaused() {
      return false;
    }

    /** Blocks the loading thread until a batch has run. */
    default void await(CompletableFuture<Void> batch) throws IOException {
      result(batch);
    }
  }

  /** Runs one batch, on the shard thread and within a turn. */
  @FunctionalInterface
  public interface Step {
    void run(List<Effect> commands) throws IOException;
  }

  private final FeatureShard shard;
  private final ShardScheduler scheduler;
  private final Job job;
  private final long maxBytes;
  private List<Effect> commands = new ArrayList<>();
  private int items;
  private long bytes;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  /** A batch is full at {@code maxBytes}; one command or transaction may exceed that. */
  public BatchLoader(FeatureShard shard, ShardScheduler scheduler, Job job, long maxBytes) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.job = job;
    this.maxBytes = maxBytes;
  }

  public void add(int database, byte[]... words) {
    commands.add(new Effect(database, words));
    count(StreamPlayer.Command.sizeBytes(words));
  }

  /** Counts an item that the caller keeps for the next step. */
  public void count(long itemBytes) {
    items++;
    bytes += itemBytes;
  }

  public boolean isEmpty() {
    return items == 0;
  }

  public boolean isFull() {
    return bytes >= maxBytes || items >= MAX_ITEMS;
  }

  /** Forgets what has not been submitted. */
  public void discard() {
    commands = new ArrayList<>();
    items = 0;
    bytes = 0;
  }

  /** Waits for the previous batch, and hands the added commands to the step. */
  public void submit(Step step) throws IOException {
    finish();
    List<Effect> batch = commands;
    CompletableFuture<Void> done = new CompletableFuture<>();
    running = done;
    discard();
    scheduler.execute(() -> run(step, batch, done));
  }

  /** Waits until the submitted batch has run, and throws its failure once. */
  public void finish() throws IOException {
    CompletableFuture<Void> awaited = running;
    running = CompletableFuture.completedFuture(null);
    job.await(awaited);
  }

  private void run(Step step, List<Effect> batch, CompletableFuture<Void> done) {
    try {
      job.check();
      if (shard.state() != ShardState.LEADING
          || !shard.hasRoomForInternalWrites()
          || job.isPaused()) {
        scheduler.schedule(() -> run(step, batch, done), RETRY_MS);
        return;
      }
      IOException failure = shard.callInTurn(() -> failureOf(step, batch));
      shard.serveBlocked();
      if (failure != null) {
        throw failure;
      }
      done.complete(null);
    } catch (IOException e) {
      done.completeExceptionally(e);
    }
  }

  private static @Nullable IOException failureOf(Step step, List<Effect> batch) {
    try {
      step.run(batch);
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  /** Blocks until the shard thread has answered. */
  static <T> T result(CompletableFuture<T> answer) throws IOException {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
    }
  }
}
