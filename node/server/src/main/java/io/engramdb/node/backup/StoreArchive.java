package io.engramdb.node.backup;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SteadyClock;
import io.engramdb.node.checkpoint.ArchiveHold;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.command.ArchiveStatus;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.shard.RecordPosition;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardQuestion;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives {@link ArchiveFeed} a thread and the time, if a store is configured. */
public final class StoreArchive implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreArchive.class);

  private static final long MAX_TICK_MS = 1000;

  /** Looks within an interval. */
  private static final long TICKS_PER_INTERVAL = 4;

  /** Signs of life of an idle primary within an interval. */
  private static final long MARKS_PER_INTERVAL = 2;

  /** How long a time mark may take to commit, on demand and during a stop. */
  private static final long MARK_MS = 10_000;

  private static final long STOP_MARK_MS = 500;

  /** How long a stop waits for the store. */
  private static final long STOP_FLUSH_MS = 5000;

  /** The flush that has not started yet; all requests until then share it. */
  private final AtomicReference<@Nullable CompletableFuture<Void>> queued = new AtomicReference<>();

  private final DurableShard durable;
  private final CommittedLog log;
  private final ShardQuestion shard;
  private final Supplier<BackupRotation> rotation;

  /** Wraps a task so that an unexpected failure ends the process. */
  private final UnaryOperator<Runnable> guard;

  private final long intervalMs;
  private final @Nullable ArchiveHold hold;
  private final @Nullable ArchiveFeed feed;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("log-archive").daemon().factory());

  public StoreArchive(
      Configuration configuration,
      StoreOpener stores,
      Supplier<BackupRotation> rotation,
      SnapshotSettings snapshots,
      DurableShard durable,
      TxLog log,
      ShardScheduler scheduler,
      UnaryOperator<Runnable> guard)
      throws ConfigException {
    this.durable = durable;
    this.rotation = rotation;
    this.guard = guard;
    this.log = CommittedLog.of(log);
    shard = new ShardQuestion(scheduler);
    intervalMs = configuration.number("archive-interval-ms");
    String store = configuration.text("snapshot-store");
    boolean wanted = !store.isEmpty() && configuration.flag("archive");
    boolean retained = configuration.number("snapshot-retention-days") > 0;
    if (wanted && !retained) {
      LOG.warn("The log is not archived: with snapshot-retention-days 0 nothing would delete it");
    } else if (wanted && configuration.text("snapshot-window").isEmpty()) {
      LOG.warn("The log is archived, but without a snapshot-window nothing deletes old parts");
    }
    if (!wanted || !retained) {
      hold = null;
      feed = null;
      return;
    }
    StoreUrl url = StoreDay.parsed("snapshot-store", () -> StoreUrl.parse(store));
    hold =
        new ArchiveHold(
            () -> configuration.number("archive-log-limit"), intervalMs / MARKS_PER_INTERVAL);
    long sizeBytes = configuration.number("archive-size");
    feed =
        new ArchiveFeed(
            () ->
                new ArchiveFeed.Settings(
                    snapshots.shard(), intervalMs, sizeBytes, rotation.get().members().size()),
            snapshots.directory(),
            new Node(),
            () -> stores.open(url),
            hold);
  }

  /** What keeps the log from being cut; null if nothing is archived. */
  public @Nullable ArchiveHold hold() {
    return hold;
  }

  public void start() {
    ArchiveFeed present = feed;
    if (present != null) {
      long tickMs = Math.min(MAX_TICK_MS, intervalMs / TICKS_PER_INTERVAL);
      thread.scheduleWithFixedDelay(
          guard.apply(() -> present.tick(SteadyClock.millis())),
          tickMs,
          tickMs,
          TimeUnit.MILLISECONDS);
    }
  }

  /** Archives everything that was acknowledged before this call. Primary only; does not block. */
  public CompletableFuture<Void> flush() {
    ArchiveFeed present = feed;
    if (present == null) {
      return CompletableFuture.failedFuture(
          new IOException(
              "archiving is off: see snapshot-store, archive and snapshot-retention-days"));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> waiting = queued.compareAndExchange(null, done);
    if (waiting != null) {
      return waiting;
    }
    thread.execute(guard.apply(() -> flush(present, done)));
    return done;
  }

  private void flush(ArchiveFeed present, CompletableFuture<Void> done) {
    queued.set(null);
    try {
      if (!commitTimeMark(MARK_MS)) {
        throw new IOException("this node has no quorum or is no longer the primary");
      }
      present.flush(SteadyClock.millis());
      done.complete(null);
    } catch (IOException | RuntimeException e) {
      Invariant.passOn(e);
      done.completeExceptionally(e);
    }
  }

  /**
   * Logs the current time, which proves to a restore that an idle shard's archive reaches it. A
   * primary learns of a commit before the log delivers the record, and only delivered records can
   * be archived, so this waits for both.
   */
  private boolean commitTimeMark(long limitMs) {
    record Mark(boolean submitted, RecordPosition position) {}
    Shard own = durable.shard();
    Mark mark =
        shard.ask(
            () -> {
              own.submitTime();
              return new Mark(own.state() == ShardState.LEADING, own.position());
            });
    Supplier<Boolean> delivered =
        () ->
            own.isCommitted(mark.position)
                && durable.appliedInOrder() >= own.pipeline().indexOf(mark.position.sequence());
    return mark.submitted
        && await(() -> delivered.get() || !own.state().leads(), limitMs)
        && shard.ask(delivered);
  }

  /** Polls a condition on the shard thread; returns whether it held in time. */
  private boolean await(Supplier<Boolean> condition, long limitMs) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
    while (!shard.ask(condition)) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        return false;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
    return true;
  }

  /** The first step of a clean stop, while this node may still be the primary. */
  public void markBeforeStop() {
    if (feed != null) {
      // Asynchronous, because a busy shard thread must not prolong the stop.
      CompletableFuture.supplyAsync(() -> commitTimeMark(STOP_MARK_MS))
          .orTimeout(STOP_MARK_MS, TimeUnit.MILLISECONDS)
          .exceptionally(late -> false)
          .join();
    }
  }

  /** Archives the tail of the log, once this node acknowledges no more writes. */
  public void flushBeforeStop() {
    ArchiveFeed present = feed;
    if (present == null) {
      return;
    }
    try {
      long index =
          thread.submit(() -> flushAcknowledged(present)).get(STOP_FLUSH_MS, TimeUnit.MILLISECONDS);
      LOG.info("The log is archived up to index {}", index);
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      LOG.error(
          "Stopping with the log after index {} only on disk, not archived: {}",
          status().index(),
          e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private long flushAcknowledged(ArchiveFeed present) throws IOException {
    DurableShard own = durable;
    long acknowledged = shard.ask(own::appliedIndex);
    boolean delivered = await(() -> own.appliedInOrder() >= acknowledged, STOP_FLUSH_MS / 2);
    long archived = present.flush(SteadyClock.millis());
    if (!delivered && archived < acknowledged) {
      throw new IOException("the log has not delivered index " + acknowledged);
    }
    return archived;
  }

  public ArchiveStatus status() {
    return feed == null ? ArchiveStatus.NONE : feed.status(SteadyClock.millis());
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /**
   * The others in their order, snapshotters before replicas; the primary behind them, in case that
   * none is there.
   */
  public static int rank(
      ShardState state, String self, @Nullable String leader, List<String> keepers) {
    if (state == ShardState.LEADING) {
      return keepers.size() - 1;
    }
    if (state != ShardState.FOLLOWING) {
      return -1;
    }
    return (int)
        keepers.stream()
            .filter(each -> !each.equals(leader))
            .takeWhile(each -> !each.equals(self))
            .count();
  }

  private final class Node implements ArchiveFeed.Member {
    @Override
    public ArchiveFeed.Standing standing() {
      long firstIndex = log.firstIndex();
      return shard.ask(
          () -> {
            DurableShard present = durable;
            BackupRotation now = rotation.get();
            return new ArchiveFeed.Standing(
                present.genesis(),
                present.appliedInOrder(),
                present.heardBytes(),
                firstIndex,
                rank(present.shard().state(), now.self(), present.leader(), now.members()));
          });
    }

    @Override
    public CommittedLog log() {
      return log;
    }
  }
}
