package io.engramdb.txlog.wire;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.unix.FileDescriptor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * A lock that an epoll event loop holds for all its tasks and socket events, and releases only to
 * wait. Another thread that obtains it therefore has the loop's state to itself, and none of the
 * loop's sockets can be closed meanwhile.
 */
@NullMarked
final class LoopLock {
  private final ReentrantLock lock = new ReentrantLock();

  /** Before its first wait, the loop runs without the lock. */
  private volatile boolean guarding;

  /** Takes the lock if the loop is waiting. Never blocks, and fails for a thread that has it. */
  boolean tryLock() {
    return guarding && !lock.isHeldByCurrentThread() && lock.tryLock();
  }

  void unlock() {
    lock.unlock();
  }

  boolean isHeld() {
    return lock.isHeldByCurrentThread();
  }

  /** Wraps the loop's epoll handler. */
  IoHandler guard(IoHandler epoll) {
    return new Handler(epoll);
  }

  private final class Handler implements IoHandler {
    private final IoHandler epoll;

    Handler(IoHandler epoll) {
      this.epoll = epoll;
    }

    @Override
    public int run(IoHandlerContext context) {
      if (guarding) {
        lock.unlock();
      } else {
        guarding = true;
      }
      try {
        return epoll.run(context);
      } finally {
        // Held until the next wait; for ever once the loop has ended.
        lock.lock();
      }
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
      return epoll.register(new Socket((EpollIoHandle) handle));
    }

    @Override
    public void initialize() {
      epoll.initialize();
    }

    @Override
    public void prepareToDestroy() {
      epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
      epoll.destroy();
    }

    @Override
    public void wakeup() {
      epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
      return epoll.isCompatible(type);
    }
  }

  /** Netty handles socket events inside the call that waits for them. */
  @SuppressWarnings("try") // Netty's signature of close().
  private final class Socket implements EpollIoHandle {
    private final EpollIoHandle handle;

    Socket(EpollIoHandle handle) {
      this.handle = handle;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      lock.lock();
      try {
        handle.handle(registration, event);
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void close() throws Exception {
      lock.lock();
      try {
        handle.close();
      } finally {
        lock.unlock();
      }
    }

    @Override
    public FileDescriptor fd() {
      return handle.fd();
    }

    @Override
    public void registered() {
      handle.registered();
    }

    @Override
    public void unregistered() {
      handle.unregistered();
    }
  }
}
