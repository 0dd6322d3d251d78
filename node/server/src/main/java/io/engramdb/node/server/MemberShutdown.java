package io.engramdb.node.server;

import io.engramdb.node.command.ShardControl;
import io.engramdb.node.durability.DurableShard;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The orderly end of a member after SIGTERM or SHUTDOWN: an optional snapshot, the leadership
 * transfer, draining the client connections, then closing the log.
 */
final class MemberShutdown implements ShardOperations.Stopper {
  private static final Logger LOG = LoggerFactory.getLogger(MemberShutdown.class);

  /** How long a hand-over may take at the end of a primary, milliseconds. */
  private static final long HAND_OVER_MS = 3000;

  /** How long a deposed primary stays to help its successor, milliseconds. */
  private static final long SUCCESSOR_MS = 2000;

  private static final long SUCCESSOR_POLL_MS = 5;

  /** Beyond this an orderly end is given up and the member just ends, milliseconds. */
  private static final long STOP_LIMIT_MS = 10_000;

  private static final Object PAST_SNAPSHOT = new Object();

  private final Supplier<@Nullable ShardRuntime> currentShard;
  private final Runnable closeMonitoring;
  private final MemberExit exit;
  private final AtomicBoolean stopping = new AtomicBoolean();

  /** The stop that waits for its snapshot; {@link #PAST_SNAPSHOT} once it has it, null if none. */
  private final AtomicReference<@Nullable Object> saving = new AtomicReference<>();

  /** SHUTDOWN ABORT came while the hand-over ran. */
  private volatile boolean aborted;

  /** From here on a stop can't be taken back. */
  private volatile boolean pastHandOver;

  MemberShutdown(
      Supplier<@Nullable ShardRuntime> currentShard, Runnable closeMonitoring, MemberExit exit) {
    this.exit = exit;
    this.currentShard = currentShard;
    this.closeMonitoring = closeMonitoring;
  }

  @Override
  public void begin(ShardControl.ShutdownMode mode) {
    if (!mode.save()) {
      // Set before the thread starts, because the caller checks isRunning() next.
      if (stopping.compareAndSet(false, true)) {
        new Thread(() -> stop(!mode.now(), mode.needsSuccessor()), "shutdown").start();
      }
      return;
    }
    Object token = new Object();
    if (saving.compareAndSet(null, token)) {
      new Thread(() -> saveAndStop(token, mode), "shutdown").start();
    }
  }

  @Override
  public boolean isRunning() {
    return stopping.get() || saving.get() != null;
  }

  @Override
  public boolean abort() {
    Object waiting = saving.get();
    if (waiting != null && !waiting.equals(PAST_SNAPSHOT) && saving.compareAndSet(waiting, null)) {
      return true;
    }
    ShardRuntime shard = currentShard.get();
    if (shard == null || !stopping.get() || pastHandOver || !shard.durable().abortHandOver()) {
      return false;
    }
    aborted = true;
    return true;
  }

  void stopOnce(boolean handOver) {
    stopOnce(handOver, false);
  }

  private void stopOnce(boolean handOver, boolean needsSuccessor) {
    if (stopping.compareAndSet(false, true)) {
      stop(handOver, needsSuccessor);
    }
  }

  private void stop(boolean handOver, boolean needsSuccessor) {
    aborted = false;
    LOG.info("Stopping");
    ShardRuntime shard = currentShard.get();
    if (shard != null) {
      shard.backups().archive().markBeforeStop();
      boolean transfers = handOver && (needsSuccessor || shard.hasOtherDataMembers());
      if (transfers) {
        boolean handedOver = handOver(shard);
        if (aborted || (needsSuccessor && !handedOver)) {
          stopping.set(false);
          LOG.info("Going on: the stop was taken back");
          return;
        }
        awaitSuccessor(shard.durable());
      }
      pastHandOver = true;
      CountDownLatch drained = startTimeLimit();
      shard.drainClients();
      drained.countDown();
      if (handOver && !transfers) {
        // A node without replicas serves until its clients have left. The step-down then settles
        // its part in other shards' transactions.
        handOver(shard);
      }
      CountDownLatch closed = startTimeLimit();
      commitEarlyReplies(shard);
      closeMonitoring.run();
      shard.stop(true);
      closed.countDown();
    }
    // Operators' scripts search the log for this Redis message.
    LOG.info("Engram is now ready to exit, bye bye...");
    exit.stopped();
  }

  /** Stops once there is a snapshot. A SIGTERM meanwhile does not wait for it. */
  private void saveAndStop(Object token, ShardControl.ShutdownMode mode) {
    try {
      Objects.requireNonNull(currentShard.get(), "the shard is restarting")
          .backups()
          .finalSnapshot()
          .make();
      LOG.info("The snapshot before the end is complete");
    } catch (IOException | RuntimeException e) {
      LOG.error("No snapshot before the end: {}", e.getMessage(), e);
      if (!mode.force()) {
        saving.compareAndSet(token, null);
        return;
      }
    }
    if (saving.compareAndSet(token, PAST_SNAPSHOT)) {
      stopOnce(!mode.now(), mode.needsSuccessor());
      saving.set(null);
    }
  }

  /** Ends the member unless the result is counted down in time. */
  private CountDownLatch startTimeLimit() {
    CountDownLatch done = new CountDownLatch(1);
    Thread.ofPlatform().name("shutdown-limit").daemon().start(() -> exitIfLate(done));
    return done;
  }

  private void exitIfLate(CountDownLatch done) {
    try {
      if (!done.await(STOP_LIMIT_MS, TimeUnit.MILLISECONDS)) {
        LOG.warn("not stopped within {} ms, ending all the same", STOP_LIMIT_MS);
        exit.stopped();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the end of the leadership transfer, and returns whether it has succeeded. */
  private static boolean handOver(ShardRuntime shard) {
    AtomicBoolean succeeded = new AtomicBoolean();
    CountDownLatch ended = new CountDownLatch(1);
    DurableShard durable = shard.durable();
    shard
        .scheduler()
        .execute(
            () -> {
              boolean begun =
                  durable.handOver(
                      null,
                      HAND_OVER_MS,
                      handedOver -> {
                        LOG.info(handedOver ? "handed over" : "could not hand over");
                        succeeded.set(handedOver);
                        ended.countDown();
                      });
              if (!begun) {
                ended.countDown();
              }
            });
    try {
      if (!ended.await(2 * HAND_OVER_MS, TimeUnit.MILLISECONDS)) {
        LOG.warn("the hand-over did not end in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return succeeded.get();
  }

  /** A primary that has not handed over must not close its log on acknowledged async writes. */
  private static void commitEarlyReplies(ShardRuntime shard) {
    CountDownLatch settled = new CountDownLatch(1);
    shard.scheduler().execute(() -> shard.durable().shard().lossWindow().close(settled::countDown));
    try {
      if (!settled.await(HAND_OVER_MS, TimeUnit.MILLISECONDS)) {
        LOG.warn("the last writes of async connections may be uncommitted");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The successor needs a majority for its first entry, and this member is a quick part of it: it
   * stays until that entry is committed. It also goes on telling clients where to go.
   */
  private static void awaitSuccessor(DurableShard durable) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SUCCESSOR_MS);
    while (durable.hasHandedOver()
        && !durable.successorLeads()
        && System.nanoTime() < deadlineNanos) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SUCCESSOR_POLL_MS));
    }
  }
}
