package io.engramdb.node.net;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread that serves a new client's socket. As in Redis, {@code io-threads} counts the
 * shard thread too. The others start with their first connection, and stay until the server closes.
 */
@NullMarked
public final class IoThreads {
  /** More threads than this would wait for the shard thread. */
  private static final int MAX_DEFAULT = 8;

  private final TransportChoice transport;
  private final PollingLoop shard;
  private final List<IoThread> started = new CopyOnWriteArrayList<>();
  private volatile int count = 1;
  private int turn;

  IoThreads(TransportChoice transport, PollingLoop shard) {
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
    turn = chosen + 1;
    if (chosen == started.size()) {
      started.add(new IoThread(transport, shard));
    }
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
