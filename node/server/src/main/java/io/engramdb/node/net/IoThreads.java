package io.engramdb.node.net;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the thread that serves a new client's socket. As in Redis, {@code io-threads} counts the
 * shard thread too. The others start with their first connection, and stay until the server closes.
 */
@NullMarked
public final class IoThreads {
  private static final Logger LOG = LoggerFactory.getLogger(IoThreads.class);

  /** More threads than this would wait for the shard thread. */
  private static final int MAX_DEFAULT = 8;

  private final TransportChoice transport;
  private final PollingLoop shard;
  private final long queueLimitBytes;
  private final List<IoThread> started = new CopyOnWriteArrayList<>();
  private volatile int count = 1;
  private int turn;

  IoThreads(TransportChoice transport, PollingLoop shard, long queueLimitBytes) {
    this.queueLimitBytes = queueLimitBytes;
    this.transport = transport;
    this.shard = shard;
    shard.alsoPoll(this::poll);
  }

  /** Leaves half of a shard's CPUs to the log, the collector and the kernel. */
  public static int defaultCount(int processors) {
    return Math.clamp(processors / 2, 1, MAX_DEFAULT);
  }

  /** Applies to the connections that follow. Any thread. */
  public void setCount(int threads) {
    count = threads;
  }

  /** Null stands for the shard thread, on which it must be called. */
  @Nullable IoThread next() {
    int others = count - 1;
    if (others == 0) {
      return null;
    }
    int chosen = turn < others ? turn : 0;
    if (chosen == started.size()) {
      try {
        started.add(new IoThread(transport, shard, queueLimitBytes / others));
      } catch (RuntimeException e) {
        LOG.warn("Cannot start an I/O thread, so new clients share {} threads", chosen + 1, e);
        count = chosen + 1;
        return next();
      }
    }
    turn = chosen + 1;
    return started.get(chosen);
  }

  /** Shard thread only. */
  void poll() {
    started.forEach(IoThread::poll);
  }

  void close() {
    started.forEach(IoThread::close);
  }
}
