package io.engramdb.txlog.patch;

import static io.engramdb.txlog.patch.RatisFields.MEMBER;
import static io.engramdb.txlog.patch.RatisFields.field;
import static io.engramdb.txlog.patch.RatisFields.get;
import static io.engramdb.txlog.patch.RatisFields.set;

import java.lang.reflect.Field;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Ratis from counting a leader's commits more often than its {@link Pace} allows.
 *
 * <p>Ratis 3.3.1 wakes a thread for each flush and each acknowledgement, which counts and wakes the
 * applying thread. With small records the two took a fifth of a processor from the thread that
 * executes commands, for nobody: {@code CommitWatch} has told of the commit before. There is no
 * option for it, so the queue from which the counting thread gets its events is exchanged for one
 * that makes it pause. Events are the same for it however many come meanwhile, so none is lost.
 *
 * <p>What is later by that pause: the leader's own delivery, a change of members, and a leader's
 * stepping down by itself. The last two never wait for a slow pause.
 */
final class CountingPace {
  private static final Field ROLE = field(MEMBER + "RaftServerImpl", "role");
  private static final Field LEADER = field(MEMBER + "RoleInfo", "leaderState");
  private static final Field EVENTS = field(MEMBER + "LeaderStateImpl", "eventQueue");
  private static final Field QUEUE = field(MEMBER + "LeaderStateImpl$EventQueue", "queue");
  private static final Field COUNT = field(MEMBER + "LeaderStateImpl", "updateCommitEvent");

  private CountingPace() {}

  /** To be called in each term that the member leads; nothing happens if it does so no more. */
  static void begin(RaftServer.Division member, Pace pace) {
    Object leader = leader(member);
    if (leader == null) {
      return;
    }
    Object events = get(EVENTS, leader);
    @SuppressWarnings("unchecked")
    BlockingQueue<Object> original = (BlockingQueue<Object>) get(QUEUE, events);
    Object count = get(COUNT, leader);
    PacedQueue paced = new PacedQueue(pace, count);
    // Ratis adds events under this lock: none gets into the old queue afterwards.
    synchronized (events) {
      set(QUEUE, events, paced);
      original.drainTo(paced);
    }
    // Whoever waits at the old queue looks at the new one next.
    original.add(count);
  }

  /** Whether the member leads and counts at that pace. */
  static boolean isKeptBy(RaftServer.Division member) {
    Object leader = leader(member);
    return leader != null && get(QUEUE, get(EVENTS, leader)) instanceof PacedQueue;
  }

  /** What Ratis has as long as the member leads. */
  private static @Nullable Object leader(RaftServer.Division member) {
    return ((AtomicReference<?>) get(LEADER, get(ROLE, member))).get();
  }

  /** A queue whose reader pauses after each event, and not before it waits for one in vain. */
  static final class PacedQueue extends ArrayBlockingQueue<Object> {
    private static final long serialVersionUID = 1;

    /** One of each type of event; an equal one is not added twice. */
    private static final int CAPACITY = 8;

    private final transient Pace pace;

    /** The event that asks for a count; only it may wait for a slow pause. */
    private final transient Object count;

    PacedQueue(Pace pace, Object count) {
      super(CAPACITY);
      this.pace = pace;
      this.count = count;
    }

    @Override
    public void put(Object event) throws InterruptedException {
      super.put(event);
      if (!count.equals(event)) {
        pace.expedite();
      }
    }

    @Override
    public @Nullable Object poll(long timeout, TimeUnit unit) throws InterruptedException {
      // An event that was queued behind a count has lost its expedite() to that count.
      Object next = peek();
      if (next != null && !count.equals(next)) {
        pace.expedite();
      }
      pace.pause();
      Object event = super.poll(timeout, unit);
      if (event != null) {
        pace.woken();
      }
      return event;
    }
  }
}
