package io.engramdb.node.net;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.RoomMaker;
import io.engramdb.node.base.RoomMaker.Shortage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Divides the request share of the {@link MemoryBudget} among connections. Event loop only.
 *
 * <p>Small buffers need no permission. When they add up, reads and the definition of "small"
 * shrink, so that thousands of connections stay bounded and short commands still get through.
 *
 * <p>Large requests queue. The oldest may use the whole share, and the others together only what
 * leaves it room to finish. So requests that grow in steps cannot deadlock each other.
 */
final class InputBudget {

  /** Size of a read, and of a request that needs no permission, while memory is scarce. */
  static final int SCARCE_BYTES = 2048;

  /** A connection's place in the queue of large requests. */
  static final class Ticket {
    private final Runnable retry;
    private boolean queued;
    private boolean waiting;

    /** Cost of the buffer that was granted; 0 while the connection has none. */
    private long grantedBytes;

    /** The part of the grant for words in chunks, which a larger buffer does not replace. */
    private long chunkBytes;

    /** The value of {@link #advances} when {@link #hasAdvanced} was last asked. */
    private long seenAdvances;

    Ticket(Runnable retry) {
      this.retry = retry;
    }

    boolean isWaiting() {
      return waiting;
    }

    long grantedBytes() {
      return grantedBytes;
    }

    long chunkBytes() {
      return chunkBytes;
    }

    /** What must be available for a grant of this cost. */
    private long newBytes(long costBytes) {
      return costBytes - chunkBytes;
    }
  }

  private final MemoryBudget budget;
  private final Executor loop;

  /** Incomplete large requests, oldest first. */
  private final LinkedHashSet<Ticket> queue = new LinkedHashSet<>();

  private long advances;
  private int waitingCount;
  private boolean retryScheduled;
  private long smallBytes;
  private long grantedBytes;
  private long backlogBytes;

  InputBudget(MemoryBudget budget, Executor loop) {
    this.budget = budget;
    this.loop = loop;
    loop.execute(() -> budget.track(Use.REQUESTS, () -> smallBytes + grantedBytes + backlogBytes));
  }

  void chargeSmall(long bytes) {
    smallBytes += bytes;
  }

  void chargeBacklog(long bytes) {
    backlogBytes += bytes;
  }

  /** Whether the buffers that need no permission have used up their allowance. */
  boolean isScarce() {
    return smallBytes > budget.overdraftBytes();
  }

  /** Whether a backlog may take another read. */
  boolean admitsBacklog() {
    return budget.admitsRequestBytes(RequestInput.MAX_READ_BYTES);
  }

  /** Whether requests exceed their share by more than the heap tolerates. */
  boolean isOverdrawn() {
    return !budget.admitsRequestBytes(-budget.overdraftBytes());
  }

  /** The most reply bytes that may replace one connection's backlog. */
  long maxOutputAllowanceBytes() {
    return budget.overdraftBytes();
  }

  /** Whether a buffer of that cost would fit if no other client used memory. */
  boolean couldFit(long costBytes) {
    return costBytes <= budget.requestLimitBytes() && !budget.pauseGuard().refuses(costBytes);
  }

  /** Shrinks the data until a buffer of that cost {@link #couldFit}; false if that cannot work. */
  boolean makeRoom(long costBytes) {
    return !budget.pauseGuard().refuses(costBytes) && makeRoom(costBytes, 0);
  }

  private boolean makeRoom(long shareBytes, long availableBytes) {
    // Requests may take half of the working memory.
    Shortage shortage = Shortage.ofBuffer(2 * shareBytes, availableBytes, true);
    return budget.roomMaker().makeRoom(shortage) != RoomMaker.Result.IMPOSSIBLE;
  }

  /** Shrinks the data for a waiting request, if it is the oldest; false if they have not shrunk. */
  boolean makeRoomFor(Ticket ticket, long costBytes) {
    if (!ticket.equals(queue.getFirst())) {
      return false;
    }
    // Complete requests release their buffers by themselves; those in the queue wait for this one.
    long queuedBytes = queue.stream().skip(1).mapToLong(other -> other.grantedBytes).sum();
    return makeRoom(queuedBytes + costBytes, ticket.newBytes(costBytes));
  }

  /** Shrinks the data for a client that takes no replies until it has sent its whole pipeline. */
  void makeRoomForBacklog() {
    long shareBytes = budget.usedBytes(Use.REQUESTS) + budget.overdraftBytes() / 2;
    if (shareBytes <= budget.valueLimitBytes()) {
      makeRoom(shareBytes, RequestInput.MAX_READ_BYTES);
    }
  }

  /**
   * Asks for a buffer that replaces the ticket's present one.
   *
   * @return false if the request must wait; its ticket is retried when memory has been released
   */
  boolean acquire(Ticket ticket, long costBytes) {
    ticket.queued = true;
    queue.add(ticket);
    // The old buffer stays charged in this comparison: both exist while the bytes are copied.
    boolean granted =
        fitsShare(ticket, costBytes) && ticket.newBytes(costBytes) <= budget.availableBytes();
    setWaiting(ticket, !granted);
    if (granted) {
      grantedBytes += costBytes - ticket.grantedBytes;
      ticket.grantedBytes = costBytes;
    }
    return granted;
  }

  /** That much of the grant is for another word in chunks. */
  void assignToChunks(Ticket ticket, long bytes) {
    ticket.chunkBytes += bytes;
  }

  /** An effect has taken over a word in chunks. */
  void dischargeChunks(Ticket ticket, long bytes) {
    long discharged = Math.min(bytes, ticket.chunkBytes);
    ticket.chunkBytes -= discharged;
    ticket.grantedBytes -= discharged;
    grantedBytes -= discharged;
  }

  private boolean fitsShare(Ticket ticket, long costBytes) {
    Ticket oldest = queue.getFirst();
    long limit = budget.requestLimitBytes();
    long total = grantedBytes - ticket.grantedBytes + costBytes;
    if (ticket.equals(oldest)) {
      // Backlogs are not counted, because they drain only through such buffers.
      return total <= limit;
    }
    boolean starvesOldest = oldest.waiting && ticket.grantedBytes == 0;
    long othersLimit = Math.max(limit / 4, limit - HeapCost.ofArray(budget.valueLimitBytes()));
    return !starvesOldest
        && total + backlogBytes <= limit
        && total - oldest.grantedBytes <= othersLimit;
  }

  /** Whether a request should ask for less spare room: the oldest must not wait for any. */
  boolean mustShrink(Ticket ticket, long costBytes) {
    boolean oldest = !queue.isEmpty() && ticket.equals(queue.getFirst());
    return oldest
        ? !fitsShare(ticket, costBytes) || ticket.newBytes(costBytes) > budget.availableBytes()
        : !couldFit(costBytes);
  }

  /** Whether another request has become the oldest since the last call for this ticket. */
  boolean hasAdvanced(Ticket ticket) {
    boolean advanced = ticket.seenAdvances != advances;
    ticket.seenAdvances = advances;
    return advanced;
  }

  /** Whether a waiting request holds memory while the oldest waits too. */
  boolean obstructsOldest(Ticket ticket) {
    return ticket.grantedBytes > 0 && !ticket.equals(queue.getFirst()) && queue.getFirst().waiting;
  }

  private void setWaiting(Ticket ticket, boolean waiting) {
    if (ticket.waiting != waiting) {
      ticket.waiting = waiting;
      waitingCount += waiting ? 1 : -1;
    }
  }

  /** The ticket's request is complete or abandoned, and will not grow any more. */
  void dequeue(Ticket ticket) {
    if (ticket.queued) {
      ticket.queued = false;
      advances += ticket.equals(queue.getFirst()) ? 1 : 0;
      setWaiting(ticket, false);
      queue.remove(ticket);
      retrySoon();
    }
  }

  /** The ticket's buffer is no longer in use. */
  void release(Ticket ticket) {
    if (ticket.grantedBytes > 0) {
      grantedBytes -= ticket.grantedBytes;
      ticket.grantedBytes = 0;
      ticket.chunkBytes = 0;
      retrySoon();
    }
  }

  boolean hasWaiters() {
    return waitingCount > 0;
  }

  /** Takes memory from other uses for a waiting request, if it is the oldest. */
  void reclaimFor(Ticket ticket, long costBytes) {
    if (ticket.waiting && ticket.equals(queue.getFirst()) && fitsShare(ticket, costBytes)) {
      budget.reclaim(ticket.newBytes(costBytes));
    }
  }

  /** Retries the waiting requests in order, in a task of its own. */
  void retrySoon() {
    if (hasWaiters() && !retryScheduled) {
      retryScheduled = true;
      loop.execute(this::retry);
    }
  }

  private void retry() {
    retryScheduled = false;
    for (Ticket ticket : List.copyOf(queue)) {
      if (ticket.waiting) {
        ticket.retry.run();
      }
    }
  }
}
