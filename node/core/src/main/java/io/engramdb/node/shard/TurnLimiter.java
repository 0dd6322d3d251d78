package io.engramdb.node.shard;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import java.util.LinkedHashSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a queue of slow commands from monopolizing the shard thread.
 *
 * <p>Once commands have used up a turn's time, further data commands wait through a short gap. The
 * event loop meanwhile submits records, delivers commits and elections, and answers commands such
 * as {@code PING} and {@code ROLE}. The waiting clients then continue in order of arrival. Shard
 * thread only.
 */
@NullMarked
public final class TurnLimiter {
  static final long TURN_NANOS = 250_000_000;

  /** A gap takes this share of the turn before it. */
  private static final int GAP_DIVISOR = 32;

  /** Gaps are counted in polls, because a reply needs several iterations of the loop to leave. */
  private static final long POLL_MS = 1;

  private static final int MAX_POLLS = 100;

  /** Outlasts the periodic tasks that announce a new primary to clients and other shards. */
  static final int PROMOTION_POLLS = 250;

  /** For this long after a slow turn, further slow commands are likely to wait. */
  static final long RECENT_NANOS = 5_000_000_000L;

  private final ShardScheduler scheduler;
  private final BooleanSupplier hasLogBacklog;
  private final BooleanSupplier awaitsPromotion;
  private final LinkedHashSet<ShardClient> waiting = new LinkedHashSet<>();

  private long turnStartNanos;
  private long commandNanos;
  private long slowTurnEndNanos;
  private boolean inGap;
  private int pollsLeft;
  private long gapDeadlineNanos;

  /** Whether the last gap ended before the log's backlog did. */
  private boolean backlogRemains;

  /**
   * Creates the limiter of one shard.
   *
   * @param hasLogBacklog whether records wait to be replayed or sent, which takes many iterations
   * @param awaitsPromotion whether this replica has won an election and is not the primary yet
   */
  TurnLimiter(
      ShardScheduler scheduler, BooleanSupplier hasLogBacklog, BooleanSupplier awaitsPromotion) {
    this.scheduler = scheduler;
    this.hasLogBacklog = hasLogBacklog;
    this.awaitsPromotion = awaitsPromotion;
    slowTurnEndNanos = scheduler.nanoTime() - RECENT_NANOS;
  }

  void beginTurn(long nowNanos) {
    turnStartNanos = nowNanos;
    commandNanos = 0;
  }

  /** Charges a client's command to the current turn. */
  public void charge(long elapsedNanos) {
    commandNanos += elapsedNanos;
    if (commandNanos >= TURN_NANOS && !inGap) {
      // Commands are timed by the system's clock, which must not decide anything in a simulation.
      long turnNanos = scheduler.nanoTime() - turnStartNanos;
      if (turnNanos >= TURN_NANOS) {
        slowTurnEndNanos = scheduler.nanoTime();
        long polls = Math.min(MAX_POLLS, turnNanos / GAP_DIVISOR / 1_000_000 / POLL_MS);
        beginGap((int) polls, turnNanos);
      }
    }
  }

  /** Deducts a part of the running command's time from what it will be charged. */
  public void exempt(long nanos) {
    commandNanos -= nanos;
  }

  /** Lets a new primary become known before it resumes slow commands. */
  void promoted() {
    if (inGap || scheduler.nanoTime() - slowTurnEndNanos < RECENT_NANOS) {
      beginGap(PROMOTION_POLLS, 2 * TURN_NANOS);
    }
  }

  /** Returns whether the command must wait, and then resumes its client after the gap. */
  public boolean postpones(@Nullable CommandSpec spec, ClientState state, ShardClient client) {
    if (!inGap || spec == null || !CommandExecutor.usesData(spec, state)) {
      return false;
    }
    await(client);
    return true;
  }

  boolean isInGap() {
    return inGap;
  }

  void await(ShardClient client) {
    waiting.add(client);
  }

  void forget(ShardClient client) {
    waiting.remove(client);
  }

  /** Replaces the rest of a gap that is in progress. */
  private void beginGap(int polls, long limitNanos) {
    pollsLeft = polls;
    gapDeadlineNanos = scheduler.nanoTime() + limitNanos;
    if (!inGap) {
      inGap = true;
      scheduler.schedule(this::poll, POLL_MS);
    }
  }

  private void poll() {
    // A backlog that outlasts a gap gets as much time as the commands, or it might never end.
    boolean continues = --pollsLeft > 0 || (backlogRemains && hasLogBacklog.getAsBoolean());
    boolean hasTime = scheduler.nanoTime() - gapDeadlineNanos < 0;
    if ((continues && hasTime) || awaitsPromotion.getAsBoolean()) {
      scheduler.schedule(this::poll, POLL_MS);
      return;
    }
    backlogRemains = hasLogBacklog.getAsBoolean();
    inGap = false;
    commandNanos = 0;
    while (!inGap && !waiting.isEmpty()) {
      waiting.removeFirst().resume();
    }
  }
}
