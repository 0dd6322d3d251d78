package io.engramdb.txlog.patch;

import static io.engramdb.txlog.patch.RatisFields.MEMBER;
import static io.engramdb.txlog.patch.RatisFields.field;
import static io.engramdb.txlog.patch.RatisFields.get;
import static io.engramdb.txlog.patch.RatisFields.set;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member from applying committed entries more often than its {@link Pace} allows.
 *
 * <p>Ratis 3.3.1 wakes its applying thread for each append that tells a follower of a commit, just
 * before the follower acknowledges that append. Where processors are few, the thread was in the way
 * of the acknowledgement for which a client waits. There is no option for it, so what the thread
 * waits for is exchanged for something that makes it pause, and that remembers a signal which came
 * while nobody waited; Ratis' own forgets it, and the entry then waits for up to 100 ms.
 *
 * <p>What is later by that pause: the data of replicas. A leader's commits are counted at this pace
 * already ({@link CountingPace}), and who waits for them hears of them before.
 */
final class ApplyPace extends AwaitForSignal {
  private static final Field STATE = field(MEMBER + "RaftServerImpl", "state");
  private static final Field UPDATER = field(MEMBER + "ServerState", "stateMachineUpdater");
  private static final Field SIGNAL = field(MEMBER + "StateMachineUpdater", "awaitForSignal");

  private final Pace pace;
  private volatile boolean signaled;
  private volatile @Nullable Thread waiting;

  ApplyPace(Pace pace) {
    super("apply");
    this.pace = pace;
  }

  /** To be called when the member has started. */
  static void begin(RaftServer.Division member, Pace pace) {
    Object updater = updater(member);
    AwaitForSignal original = (AwaitForSignal) get(SIGNAL, updater);
    set(SIGNAL, updater, new ApplyPace(pace));
    // Whoever waits for the old one looks at the new one next.
    original.signal();
  }

  /** Whether the member applies at that pace. */
  static boolean isKeptBy(RaftServer.Division member) {
    return get(SIGNAL, updater(member)) instanceof ApplyPace;
  }

  private static Object updater(RaftServer.Division member) {
    return ((Supplier<?>) get(UPDATER, get(STATE, member))).get();
  }

  @Override
  public void signal() {
    signaled = true;
    Thread thread = waiting;
    if (thread != null) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    pace.pause();
    long endNs = System.nanoTime() + unit.toNanos(time);
    waiting = Thread.currentThread();
    try {
      while (!signaled) {
        long leftNs = endNs - System.nanoTime();
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (leftNs <= 0) {
          return false;
        }
        LockSupport.parkNanos(this, leftNs);
      }
    } finally {
      waiting = null;
    }
    signaled = false;
    pace.woken();
    return true;
  }

  @Override
  public void await() throws InterruptedException {
    while (!await(1, TimeUnit.MINUTES)) {
      // Only a signal ends it.
    }
  }
}
