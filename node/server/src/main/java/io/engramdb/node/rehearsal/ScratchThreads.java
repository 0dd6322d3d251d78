package io.engramdb.node.rehearsal;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Marks the threads of one scratch shard, so that their messages are dropped and their failures end
 * only that shard. A thread inherits the mark from its creator, which covers Ratis and Netty too.
 */
public final class ScratchThreads implements AutoCloseable {
  /**
   * Ratis, Netty and the JDK start these on first use, and run the tasks of all members on them.
   */
  private static final Pattern SHARED_THREAD =
      Pattern.compile("(Timer-|timer)\\d+|globalEventExecutor.*|ForkJoinPool.*");

  private static final InheritableThreadLocal<@Nullable ScratchThreads> MARK =
      new InheritableThreadLocal<>() {
        @Override
        protected @Nullable ScratchThreads childValue(@Nullable ScratchThreads parent) {
          return isSharedThread() ? null : parent;
        }
      };

  // A turbo filter would instead run for every disabled debug message of the write path.
  private static final Filter<ILoggingEvent> MUTE =
      new Filter<>() {
        @Override
        public FilterReply decide(ILoggingEvent event) {
          return current() == null ? FilterReply.NEUTRAL : FilterReply.DENY;
        }
      };

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private ScratchThreads() {}

  /** Marks the calling thread until {@link #close}, and the threads that it creates for good. */
  static ScratchThreads enter() {
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
      root.iteratorForAppenders()
          .forEachRemaining(
              appender -> {
                if (!appender.getCopyOfAttachedFiltersList().contains(MUTE)) {
                  appender.addFilter(MUTE);
                }
              });
    }
    ScratchThreads threads = new ScratchThreads();
    MARK.set(threads);
    return threads;
  }

  /** Fails the scratch shard of the calling thread. Returns false for any other thread. */
  public static boolean contain(Throwable cause) {
    ScratchThreads threads = current();
    if (threads != null) {
      threads.fail(cause);
    }
    return threads != null;
  }

  private static @Nullable ScratchThreads current() {
    ScratchThreads threads = MARK.get();
    return threads == null || isSharedThread() ? null : threads;
  }

  private static boolean isSharedThread() {
    return SHARED_THREAD.matcher(Thread.currentThread().getName()).matches();
  }

  void fail(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /** Throws if any of the threads has failed. */
  void check() throws IOException {
    Throwable cause = failure.get();
    if (cause != null) {
      throw new IOException(cause);
    }
  }

  @Override
  public void close() {
    MARK.remove();
  }
}
