package io.engramdb.node.server;

import io.engramdb.node.net.PollingLoop;
import io.engramdb.node.net.TransportChoice;
import io.engramdb.node.shard.ShardScheduler;
import io.netty.channel.IoEventLoopGroup;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** The event loop and the background threads of one shard. Each starts with its first task. */
record ShardThreads(
    TransportChoice transport,
    IoEventLoopGroup loop,
    ShardScheduler scheduler,
    ExecutorService rebuilder,
    ExecutorService snapshotWriter,
    ExecutorService snapshotReader) {
  private static final long LOOP_SHUTDOWN_MS = 1000;

  static ShardThreads create() {
    TransportChoice best = TransportChoice.best();
    try {
      return create(best);
    } catch (RuntimeException e) {
      if (best != TransportChoice.IO_URING) {
        throw e;
      }
      // Netty probes with a tiny ring. A real one may exceed the limit of locked memory.
      LoggerFactory.getLogger(ShardThreads.class).warn("Cannot create an io_uring; using epoll", e);
      return create(TransportChoice.EPOLL);
    }
  }

  private static ShardThreads create(TransportChoice transport) {
    IoEventLoopGroup loop = transport.newLoop("shard");
    return new ShardThreads(
        transport,
        loop,
        new LoopScheduler(loop.next()),
        thread("rebuild"),
        thread("snapshot"),
        thread("snapshot-read"));
  }

  /** Discards tasks once it is closed, because the event loop may run one more tick. */
  private static ExecutorService thread(String name) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.MILLISECONDS,
        new LinkedBlockingQueue<>(),
        Thread.ofPlatform().name(name).daemon().factory(),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Serves the sockets from within a long task. Shard thread only. */
  void pollSockets() {
    ((PollingLoop) loop.next()).lookAround();
  }

  /** Stops the threads and waits for the event loop. Must not be called on one of them. */
  void close() {
    rebuilder.shutdownNow();
    snapshotWriter.shutdownNow();
    snapshotReader.shutdownNow();
    loop.shutdownGracefully(0, LOOP_SHUTDOWN_MS, TimeUnit.MILLISECONDS).awaitUninterruptibly();
  }
}
