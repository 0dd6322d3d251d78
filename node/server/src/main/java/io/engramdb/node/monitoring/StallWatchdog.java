package io.engramdb.node.monitoring;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.ClientSockets;
import io.engramdb.node.peer.SilentMembers;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node out of service while its shard thread is stuck. Raft heartbeats come from other
 * threads, so no other member would notice. Runs on its own thread.
 */
public final class StallWatchdog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StallWatchdog.class);
  private static final long INTERVAL_MS = 100;

  /** A node that is not the primary yet loses no work by resigning, so it resigns sooner. */
  private static final long PROMOTION_DELAY_MS = 2000;

  /**
   * The shard under watch. The suppliers read its fields without synchronization: a stale value can
   * change when a failover happens, but a failover is safe at any time.
   */
  public record Watched(
      Executor thread, LongSupplier commands, BooleanSupplier isPrimary, ClientSockets clients) {}

  private final Configuration configuration;
  private final Watched shard;
  private final StallFailover failover;
  private final SilentMembers silent;
  private final BiConsumer<String, Throwable> fatal;
  private final StallDetector detector;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicLong busyPolls = new AtomicLong();
  private final AtomicLong stalls = new AtomicLong();
  private final AtomicLong failovers = new AtomicLong();
  private final String nodeName;

  private volatile @Nullable Thread shardThread;
  private volatile boolean stalled;

  public StallWatchdog(
      Configuration configuration,
      String nodeName,
      Watched shard,
      StallFailover failover,
      SilentMembers silent,
      BiConsumer<String, Throwable> fatal) {
    this.configuration = configuration;
    this.nodeName = nodeName;
    this.shard = shard;
    this.failover = failover;
    this.silent = silent;
    this.fatal = fatal;
    detector =
        new StallDetector(shard.thread(), () -> shard.commands().getAsLong() + busyPolls.get());
  }

  public void start() {
    shard.thread().execute(() -> shardThread = Thread.currentThread());
    Thread.ofPlatform().name("watchdog").daemon().start(this::run);
  }

  /** A slow script polled the sockets: clients get BUSY and can kill it, so it is not stuck. */
  public void scriptIsResponsive() {
    busyPolls.incrementAndGet();
  }

  boolean isStalled() {
    return stalled;
  }

  void addMetrics(MetricsText text) {
    text.counter("engram_stalls", "Times that the shard thread was stuck", (double) stalls.get());
    text.counter(
        "engram_stall_failovers", "Failovers that the watchdog started", (double) failovers.get());
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private void run() {
    try {
      while (!closed.await(INTERVAL_MS, TimeUnit.MILLISECONDS)) {
        try {
          check();
        } catch (RuntimeException failure) {
          // Reading the log's status can fail while the log closes or changes its role.
          LOG.warn("A watchdog check failed and will be repeated", failure);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void check() {
    detector.sample(System.nanoTime());
    long exitMs = configuration.number("stall-exit-timeout-ms");
    if (exitMs > 0 && detector.stalledMs() >= exitMs) {
      fatal.accept("the shard thread exceeded stall-exit-timeout-ms", shardStack());
    }
    long timeoutMs = configuration.number("stall-timeout-ms");
    setStalled(timeoutMs > 0 && detector.stalledMs() >= timeoutMs);
    boolean cannotBePromoted =
        timeoutMs > 0
            && detector.queueDelayMs() >= PROMOTION_DELAY_MS
            && !shard.isPrimary().getAsBoolean();
    if (!stalled && !cannotBePromoted) {
      failover.reset();
    } else if (failover.resignIfLeader()) {
      failovers.incrementAndGet();
    }
    if (stalled) {
      silent.reportStalled(nodeName);
      if (failover.anotherDataNodeLeads()) {
        shard.clients().disconnectAll();
      }
    }
  }

  private void setStalled(boolean now) {
    if (now && !stalled) {
      stalls.incrementAndGet();
      LOG.error("The shard thread is stuck", shardStack());
    } else if (stalled && !now) {
      LOG.info("The shard thread has resumed");
    }
    stalled = now;
  }

  private Throwable shardStack() {
    Throwable stack = new Throwable("no progress for " + detector.stalledMs() + " ms");
    Thread thread = shardThread;
    if (thread != null) {
      stack.setStackTrace(thread.getStackTrace());
    }
    return stack;
  }
}
