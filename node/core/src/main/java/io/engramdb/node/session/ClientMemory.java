package io.engramdb.node.session;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.metrics.NodeMetrics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the state and socket buffers of clients to the {@link MemoryBudget}, and disconnects the
 * clients that hold the most when the budget is overdrawn or {@code maxmemory-clients} is exceeded.
 * Shard thread only.
 *
 * <p>A session's share is updated when its turn ends or when bytes of a request arrive, but not
 * when output leaves through the socket. So the sum may be too large, and is too small by at most
 * one turn. Before any client is disconnected, everything is counted again.
 */
public final class ClientMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

  /** The budget is checked each time that clients have grown by this much. */
  private static final long CHECK_BYTES = 256 << 10;

  /** The budget disconnects no client that holds less. */
  private static final long MODEST_BYTES = 16 << 10;

  /**
   * As in Redis, a lower limit counts as this one, which leaves room for the client that undoes it.
   */
  private static final long MIN_LIMIT_BYTES = 128 << 10;

  /** One session's part of the sums, as last counted. */
  static final class Share {
    private long allBytes;
    private long stateBytes;
    private long socketBytes;
  }

  private final Collection<Session> sessions;
  private final NodeMetrics metrics;
  private final MemoryBudget budget;

  /** The configured limit, bytes; 0 for none. */
  private long limitBytes;

  private long countedBytes;
  private long stateBytes;
  private long socketBytes;
  private long uncheckedBytes;

  ClientMemory(Collection<Session> sessions, NodeMetrics metrics, MemoryBudget budget) {
    this.sessions = sessions;
    this.metrics = metrics;
    this.budget = budget;
    budget.track(Use.CLIENTS, () -> stateBytes);
    budget.track(Use.SOCKETS, () -> socketBytes);
    budget.addClientReclaimer(
        bytes ->
            evict(
                () -> budget.availableBytes() < bytes,
                ClientMemory::reclaimableBytes,
                "the memory budget"));
  }

  /** Sets the limit, bytes; 0 for none. */
  public void limit(long newLimitBytes) {
    limitBytes = newLimitBytes == 0 ? 0 : Math.max(newLimitBytes, MIN_LIMIT_BYTES);
    enforce();
  }

  /** Updates a session's share and enforces the limits, which may disconnect that very session. */
  void changed(Session session) {
    long before = countedBytes;
    count(session);
    uncheckedBytes += Math.max(0, countedBytes - before);
    enforce();
  }

  /** Updates a session's share; one that is closed or doomed has none. */
  void count(Session session) {
    boolean gone = session.hasEnded();
    long all = gone ? 0 : session.memoryBytes();
    long state = gone ? 0 : session.stateBytes();
    long socket = gone ? 0 : session.connection.directBytes();
    Share share = session.memoryShare;
    countedBytes += all - share.allBytes;
    stateBytes += state - share.stateBytes;
    socketBytes += socket - share.socketBytes;
    share.allBytes = all;
    share.stateBytes = state;
    share.socketBytes = socket;
  }

  private void enforce() {
    if (limitBytes > 0 && countedBytes > limitBytes) {
      evict(
          () -> countedBytes > limitBytes,
          session -> isSpared(session) ? 0 : session.memoryShare.allBytes,
          "maxmemory-clients");
    }
    if (socketBytes > budget.socketLimitBytes()) {
      evict(
          () -> socketBytes > budget.socketLimitBytes(),
          session -> session.memoryShare.socketBytes,
          "the limit of socket buffers (" + MemorySizing.POOL_DIRECTIVE + ")");
    }
    if (uncheckedBytes > CHECK_BYTES) {
      uncheckedBytes = 0;
      if (budget.availableBytes() < -budget.overdraftBytes()) {
        budget.reclaim(0);
      }
    }
  }

  /** A new connection may be about to log in as the manager, or to raise the limit. */
  private static boolean isSpared(Session session) {
    ClientState client = session.state();
    boolean isNew = client.lastCommand == null || client.lastCommand.has(CommandFlag.NO_AUTH);
    return client.noEvict || client.isProtected() || (isNew && reclaimableBytes(session) == 0);
  }

  private static long reclaimableBytes(Session session) {
    return session.memoryShare.allBytes > MODEST_BYTES ? session.memoryShare.allBytes : 0;
  }

  /** Disconnects by descending weight, {@code CLIENT NO-EVICT} last; a weight of 0 is spared. */
  private void evict(BooleanSupplier exceeded, ToLongFunction<Session> weight, String limit) {
    List<Session> victims = new ArrayList<>(sessions);
    victims.removeIf(Session::isExecuting);
    victims.forEach(this::count);
    victims.removeIf(session -> weight.applyAsLong(session) == 0);
    victims.sort(
        Comparator.comparing((Session session) -> session.state().noEvict)
            .thenComparing(Comparator.comparingLong(weight).reversed()));
    for (int i = 0; i < victims.size() && exceeded.getAsBoolean(); i++) {
      Session session = victims.get(i);
      LOG.info(
          "client {} closed: it holds {} bytes, and {} is exceeded",
          session.state().address,
          session.memoryShare.allBytes,
          limit);
      metrics.evictedClients++;
      session.doom();
      count(session);
    }
  }
}
