package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.RoomMaker;
import io.engramdb.node.base.RoomMaker.Shortage;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients take turns when the endpoint's memory is short. There is one queue each for starting
 * a large request, for collecting large replies and for adding to a large transaction.
 *
 * <p>Started requests get only a part of the free memory. In the other two queues a client keeps
 * its memory while it waits, so all but the first share an eighth of the working memory. The rest
 * lets the first finish, and waiting clients cannot deadlock each other. Only the first client of a
 * queue is refused, after a time without progress.
 */
final class MemoryQueues {
  enum Verdict {
    PROCEED,
    WAIT,
    REFUSE
  }

  /** A client, which asks again after it is woken and at every tick. */
  @FunctionalInterface
  interface Waiter {
    void wake();
  }

  /** A request up to this cost may overtake waiting ones. */
  private static final int MODEST_BYTES = 256 << 10;

  /** A request starts if this multiple of the started ones stays free. */
  private static final int RESERVE_FACTOR = 4;

  /** Started requests that do not finish in this time probably wait for a client or a shard. */
  private static final long STALL_MS = 250;

  /** How long a client that holds memory waits for more, as a command does on a primary. */
  private static final long GROWTH_WAIT_MS = 3000;

  /** A transaction up to this cost needs no turn. */
  private static final int SMALL_TRANSACTION_BYTES = 64 << 10;

  /** A client that adds nothing to its transaction for this long loses its turn. */
  private static final long IDLE_MS = 1000;

  /** Clients whose memory grows until they finish. */
  private final class GrowthQueue {
    private final SequencedMap<Waiter, Long> clients = new LinkedHashMap<>();
    private long lastRoomMs;

    Verdict ask(Waiter client, long heldByAll, boolean hasRoom) {
      long now = clock.getAsLong();
      lastRoomMs = hasRoom ? now : lastRoomMs;
      if (hasRoom && !exceedsSharedPart(heldByAll)) {
        return Verdict.PROCEED;
      }
      long sinceMs = Math.max(clients.computeIfAbsent(client, _ -> now), lastRoomMs);
      if (!isFirst(clients, client)) {
        return Verdict.WAIT;
      }
      if (hasRoom) {
        return Verdict.PROCEED;
      }
      return now - sinceMs < GROWTH_WAIT_MS ? Verdict.WAIT : Verdict.REFUSE;
    }
  }

  private final MemoryBudget budget;
  private final LongSupplier clock;
  private final LongSupplier timeoutMs;

  /** The waiting clients in order, with the times at which they arrived. */
  private final SequencedMap<Waiter, Long> starting = new LinkedHashMap<>();

  private final GrowthQueue collecting = new GrowthQueue();
  private final GrowthQueue transacting = new GrowthQueue();
  private long requestBytes;
  private long replyBytes;
  private long stateBytes;
  private long lastReleaseMs;
  private long lastStartMs;
  private @Nullable Waiter firstTransacting;
  private long lastTransactedMs;

  MemoryQueues(MemoryBudget budget, LongSupplier clock, LongSupplier timeoutMs) {
    this.budget = budget;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
  }

  long requestBytes() {
    return requestBytes;
  }

  long replyBytes() {
    return replyBytes;
  }

  long stateBytes() {
    return stateBytes;
  }

  /** Records the change in what one client holds. Its state includes its open transaction. */
  void charge(long requests, long replies, long state) {
    stateBytes += state;
    requestBytes += requests;
    replyBytes += replies;
    if (requests < 0 && !starting.isEmpty()) {
      lastReleaseMs = requests < -MODEST_BYTES ? clock.getAsLong() : lastReleaseMs;
      wakeFirst(starting);
    }
  }

  /** Decides about a request of that cost. The client stays queued until {@link #endStart}. */
  Verdict start(Waiter client, long bytes) {
    long available = budget.availableBytes();
    // Waiting requests may hold all that is available, and free it only by starting.
    long modestRoom = Math.max(available, budget.overdraftBytes());
    if (bytes <= MODEST_BYTES && bytes + RESERVE_FACTOR / 2 * requestBytes <= modestRoom) {
      return Verdict.PROCEED;
    }
    long now = clock.getAsLong();
    long sinceMs = Math.max(starting.computeIfAbsent(client, _ -> now), lastReleaseMs);
    if (!isFirst(starting, client)) {
      return Verdict.WAIT;
    }
    if (bytes + (now - sinceMs < STALL_MS ? RESERVE_FACTOR : 1) * requestBytes <= available) {
      lastStartMs = now;
      return Verdict.PROCEED;
    }
    boolean tooLarge = bytes > budget.workingBytes();
    if (bytes > available && (tooLarge || now - sinceMs >= STALL_MS)) {
      tooLarge &= !makeRoom(bytes);
    }
    boolean overdue = now - Math.max(sinceMs, lastStartMs) >= timeoutMs.getAsLong();
    return overdue || tooLarge ? Verdict.REFUSE : Verdict.WAIT;
  }

  /** Lets a cache evict for the two copies of a request, beside the one in the input. */
  private boolean makeRoom(long bytes) {
    Shortage shortage = Shortage.ofBuffer(bytes + bytes / 2, bytes, true);
    return budget.roomMaker().makeRoom(shortage) != RoomMaker.Result.IMPOSSIBLE;
  }

  void endStart(Waiter client) {
    leave(starting, client);
  }

  /** Whether buffered replies have used up the part that all clients share. */
  boolean areRepliesScarce() {
    return exceedsSharedPart(replyBytes);
  }

  private boolean exceedsSharedPart(long bytes) {
    return bytes > budget.workingBytes() / 8;
  }

  /**
   * Decides whether a client may collect more replies for its oldest read. It stays queued until
   * {@link #endCollecting}.
   */
  Verdict collect(Waiter client) {
    // Links that are not paused yet still deliver a page each.
    boolean hasRoom = budget.availableBytes() >= budget.overdraftBytes() / 2;
    return collecting.ask(client, replyBytes, hasRoom);
  }

  void endCollecting(Waiter client) {
    leave(collecting.clients, client);
  }

  /**
   * Decides about a command that raises the cost of a transaction to that many bytes. The client
   * stays queued until {@link #endTransaction}.
   */
  Verdict addToTransaction(Waiter client, long bytes) {
    boolean hasRoom = bytes <= budget.availableBytes();
    if (hasRoom && bytes <= SMALL_TRANSACTION_BYTES) {
      return Verdict.PROCEED;
    }
    if (!transacting.clients.isEmpty()) {
      Waiter first = transacting.clients.firstEntry().getKey();
      if (first.equals(client) || !first.equals(firstTransacting)) {
        firstTransacting = first;
        lastTransactedMs = clock.getAsLong();
      } else if (clock.getAsLong() - lastTransactedMs >= IDLE_MS) {
        endTransaction(first);
      }
    }
    return transacting.ask(client, stateBytes, hasRoom);
  }

  void endTransaction(Waiter client) {
    firstTransacting = client.equals(firstTransacting) ? null : firstTransacting;
    leave(transacting.clients, client);
  }

  private static boolean isFirst(SequencedMap<Waiter, Long> queue, Waiter client) {
    return queue.firstEntry().getKey().equals(client);
  }

  private static void leave(SequencedMap<Waiter, Long> queue, Waiter client) {
    if (!queue.isEmpty() && queue.remove(client) != null) {
      wakeFirst(queue);
    }
  }

  private static void wakeFirst(SequencedMap<Waiter, Long> queue) {
    if (!queue.isEmpty()) {
      queue.firstEntry().getKey().wake();
    }
  }
}
