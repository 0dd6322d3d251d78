package io.engramdb.txlog.patch;

import static io.engramdb.txlog.patch.RatisFields.MEMBER;
import static io.engramdb.txlog.patch.RatisFields.field;
import static io.engramdb.txlog.patch.RatisFields.get;
import static io.engramdb.txlog.patch.RatisFields.set;

import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the inbox of appends finish a follower's append once it is on disk.
 *
 * <p>Ratis 3.3.1 gives that to a pool, and the pool's thread then woke the thread of appends, which
 * sends the acknowledgement: one change of thread more than needed, while a client waits. There is
 * no option for it, so the pool is exchanged for one that looks who gives it work. From the disk
 * thread that is finished appends and nothing else; everybody else's work may block and goes to the
 * pool as before.
 */
final class AppendFinish extends AbstractExecutorService {
  private static final Field POOL = field(MEMBER + "RaftServerImpl", "serverExecutor");

  private final Executor appends;
  private final ExecutorService pool;
  private final AtomicReference<@Nullable Thread> disk;

  AppendFinish(Executor appends, ExecutorService pool, AtomicReference<@Nullable Thread> disk) {
    this.appends = appends;
    this.pool = pool;
    this.disk = disk;
  }

  /**
   * Takes the place of the member's pool; to be called before the member starts.
   *
   * @param disk the disk thread; as long as it is not known, the pool does all
   */
  static void begin(
      RaftServer.Division member, Executor appends, AtomicReference<@Nullable Thread> disk) {
    set(POOL, member, new AppendFinish(appends, (ExecutorService) get(POOL, member), disk));
  }

  /** Whether the member's appends are finished so from now on. */
  static boolean isUsedBy(RaftServer.Division member) {
    return get(POOL, member) instanceof AppendFinish finish && finish.disk.get() != null;
  }

  @Override
  public void execute(Runnable work) {
    if (Thread.currentThread() == disk.get()) {
      appends.execute(work);
    } else {
      pool.execute(work);
    }
  }

  @Override
  public void shutdown() {
    pool.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    return pool.shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return pool.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return pool.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return pool.awaitTermination(timeout, unit);
  }
}
