package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.RoomMaker.Shortage;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.session.Connection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Charges the endpoint's buffers to the budget, and takes memory back if it is overdrawn. */
final class EndpointMemory {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointMemory.class);
  private static final int WINDOW_BYTES = 2 << 20;
  private static final int SCARCE_WINDOW_BYTES = 8 << 10;
  static final int CLIENT_BYTES = 2048;

  /** A client that holds less is never disconnected by a node. */
  private static final int MODEST_BYTES = 64 << 10;

  /** The budget is checked each time that clients have grown by this much. */
  private static final int CHECK_BYTES = 256 << 10;

  final MemoryQueues queues;
  final MemoryBudget budget;
  final MemoryPolicy policy;

  private final NodeMetrics metrics;
  private final Set<Share> shares = new HashSet<>();
  private long socketBytes;
  private long uncheckedBytes;

  /** What one client holds. */
  final class Share {
    private final Connection connection;
    private final BooleanSupplier dropReplies;
    private final Runnable disconnect;
    private long requests;
    private long replies;
    private long state;
    private long socket;
    private long total;
    private long socketHeap;
    private boolean closed;

    private Share(Connection connection, BooleanSupplier dropReplies, Runnable disconnect) {
      this.connection = connection;
      this.dropReplies = dropReplies;
      this.disconnect = disconnect;
    }

    void update(long newRequests, long newReplies, long newState) {
      if (!closed) {
        set(newRequests, newReplies, CLIENT_BYTES + newState, connection.directBytes());
        long before = total;
        total = requests + replies + state + connection.unsentBytes();
        uncheckedBytes += Math.max(0, total - before);
      }
    }

    private void set(long newRequests, long newReplies, long newState, long newSocket) {
      queues.charge(newRequests - requests, newReplies - replies, newState - state);
      socketBytes += newSocket - socket;
      requests = newRequests;
      replies = newReplies;
      state = newState;
      socket = newSocket;
    }

    /** Counts as data, so that waiting requests get only half of the memory that is left. */
    void updateSocketHeap(long bytes) {
      if (!closed && bytes != socketHeap) {
        budget.charge(Use.DATA, bytes - socketHeap);
        socketHeap = bytes;
      }
    }

    void close() {
      updateSocketHeap(0);
      closed = true;
      set(0, 0, 0, 0);
      shares.remove(this);
    }
  }

  EndpointMemory(
      MemoryBudget budget,
      MemoryPolicy policy,
      NodeMetrics metrics,
      LongSupplier clock,
      LongSupplier timeoutMs) {
    queues = new MemoryQueues(budget, clock, timeoutMs);
    this.budget = budget;
    this.policy = policy;
    this.metrics = metrics;
    budget.track(Use.REQUESTS, queues::requestBytes);
    budget.track(Use.REPLIES, queues::replyBytes);
    budget.track(Use.CLIENTS, queues::stateBytes);
    budget.track(Use.SOCKETS, () -> socketBytes);
  }

  /**
   * Registers a client.
   *
   * @param dropReplies fails its reads that have collected replies; false if there are none
   */
  Share open(Connection connection, BooleanSupplier dropReplies, Runnable disconnect) {
    Share share = new Share(connection, dropReplies, disconnect);
    shares.add(share);
    return share;
  }

  /** How much the unanswered requests of one client may take before its next one waits. */
  int windowBytes() {
    return areRequestsScarce() ? SCARCE_WINDOW_BYTES : WINDOW_BYTES;
  }

  boolean areRequestsScarce() {
    return queues.requestBytes() > budget.overdraftBytes();
  }

  boolean fits(long bytes) {
    return bytes <= budget.availableBytes();
  }

  /** Lets a cache evict for the two copies of a transaction, beside the one in the input. */
  void makeRoom(long bytes) {
    if (!fits(bytes) && bytes <= 2 * budget.valueLimitBytes()) {
      budget.roomMaker().makeRoom(Shortage.ofBuffer(bytes + bytes / 2, bytes, true));
    }
  }

  void enforce() {
    if (uncheckedBytes < CHECK_BYTES) {
      return;
    }
    uncheckedBytes = 0;
    while (!fits(-budget.overdraftBytes())
        || budget.usedBytes(Use.SOCKETS) > budget.socketLimitBytes()) {
      Share largest =
          shares.stream().max(Comparator.comparingLong(share -> share.total)).orElse(null);
      if (largest == null || largest.total < Math.min(MODEST_BYTES, policy.shareBytes())) {
        return;
      }
      // This also counts the client anew, whose socket may have drained meanwhile.
      long countedBytes = largest.total;
      if (largest.dropReplies.getAsBoolean() || largest.total < countedBytes) {
        continue;
      }
      LOG.info(
          "endpoint client closed: it holds {} bytes, and the memory budget is exceeded",
          largest.total);
      metrics.evictedClients++;
      largest.disconnect.run();
    }
  }
}
