package io.engramdb.txlog.wire;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One thread that serves the sockets of a lane, and whatever else is given to it. */
public final class WireLoop implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WireLoop.class);
  private static final boolean EPOLL = Epoll.isAvailable();

  /** A thread that is in the middle of something may end it, for so long. */
  private static final long CLOSE_MS = 2_000;

  private final LoopLock lock = new LoopLock();
  private final IoEventLoopGroup group;
  private final EventExecutor thread;
  private final AtomicReference<IoHandler> sockets = new AtomicReference<>();

  /** Starts with its first task. */
  public WireLoop(String name) {
    this(name, false);
  }

  /** The same; if it is {@code lendable} and the system has epoll, {@link #tryRun} can succeed. */
  public WireLoop(String name, boolean lendable) {
    IoHandlerFactory factory = EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    this.group =
        new Group(
            name,
            lock,
            executor -> {
              IoHandler handler = factory.newHandler(executor);
              sockets.set(handler);
              return lendable && EPOLL ? lock.guard(handler) : handler;
            });
    this.thread = group.next();
  }

  /** Lets a channel find the lock of its loop. */
  private static final class Group extends MultiThreadIoEventLoopGroup {
    private final LoopLock lock;

    Group(String name, LoopLock lock, IoHandlerFactory sockets) {
      super(1, new DefaultThreadFactory(name, true), sockets);
      this.lock = lock;
    }
  }

  /**
   * Borrows the loop if it is idle: runs the task on the calling thread, which saves a wake-up. The
   * task may use the loop's state and send frames, and must not wait for the loop.
   *
   * @return false if the task has not run
   */
  public boolean tryRun(Runnable task) {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      task.run();
    } catch (RuntimeException e) {
      // As for a task on the loop's own thread.
      LOG.warn("A task on a borrowed loop has failed", e);
    } finally {
      lock.unlock();
    }
    return true;
  }

  /** Whether the caller, which is not that loop's thread, is inside its {@link #tryRun}. */
  static boolean isBorrowed(EventLoop loop) {
    return loop.parent() instanceof Group owner && owner.lock.isHeld();
  }

  /** Runs the task soon; after the end of the loop it is dropped. */
  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      if (!thread.isShuttingDown()) {
        throw e;
      }
    }
  }

  /** Runs the task after a while; only from the loop itself or its borrower. */
  public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return thread.schedule(task, delay, unit);
  }

  /** Whether the caller is this loop. */
  public boolean isInside() {
    return thread.inEventLoop();
  }

  IoEventLoopGroup group() {
    return group;
  }

  static Class<? extends Channel> channelType() {
    return EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  static Class<? extends ServerChannel> serverChannelType() {
    return EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** Closes its connections and ends the thread, and waits for it unless called on it. */
  @Override
  public void close() {
    // Netty leaves the channels open if the shutdown begins while the loop runs its tasks.
    execute(sockets.get()::prepareToDestroy);
    var ended = group.shutdownGracefully(0, CLOSE_MS, TimeUnit.MILLISECONDS);
    if (!isInside()) {
      ended.awaitUninterruptibly(CLOSE_MS);
    }
  }
}
