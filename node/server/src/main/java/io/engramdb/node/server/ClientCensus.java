package io.engramdb.node.server;

import io.engramdb.node.base.RecentValue;
import io.engramdb.node.command.BlockingStatus;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClientTotals;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The figures of INFO and ROLE that take a walk over all clients. After a failover, each of
 * thousands of clients may ask for them, so a shard with many clients reuses its last walk. Shard
 * thread only.
 */
@NullMarked
final class ClientCensus {
  private static final int MAX_EXACT_CLIENTS = 128;
  private static final Duration MAX_AGE = Duration.ofMillis(100);

  private final SessionRegistry sessions;
  private final RecentValue<ClientTotals> totals;
  private final RecentValue<BlockingStatus> blocking;
  private final RecentValue<Integer> parked;
  private final RecentValue<List<Long>> replicaIds;

  ClientCensus(SessionRegistry sessions, Supplier<Shard> shard) {
    this.sessions = sessions;
    totals = new RecentValue<>(MAX_AGE, () -> sum(sessions.clients()));
    blocking = new RecentValue<>(MAX_AGE, () -> countBlocked(shard.get()));
    parked = new RecentValue<>(MAX_AGE, sessions::parkedCount);
    replicaIds = new RecentValue<>(MAX_AGE, () -> findReplicas(sessions.clients()));
  }

  ClientTotals totals() {
    return current(totals);
  }

  BlockingStatus blocking() {
    return current(blocking);
  }

  int parked() {
    return current(parked);
  }

  /** The ids of the clients that have begun to replicate. Some may have gone since. */
  List<Long> replicaIds() {
    return current(replicaIds);
  }

  private <T> T current(RecentValue<T> value) {
    return sessions.count() > MAX_EXACT_CLIENTS ? value.get() : value.read();
  }

  private static ClientTotals sum(List<ConnectedClient> clients) {
    int watching = 0;
    long normalBytes = 0;
    long replicaBytes = 0;
    for (ConnectedClient client : clients) {
      ClientState state = client.state();
      watching += state.transaction.watched().isEmpty() ? 0 : 1;
      if (state.isReplica()) {
        replicaBytes += client.memoryBytes();
      } else {
        normalBytes += client.memoryBytes();
      }
    }
    return new ClientTotals(watching, normalBytes, replicaBytes);
  }

  private static BlockingStatus countBlocked(Shard shard) {
    var blocked = shard.blocked();
    return new BlockingStatus(
        blocked.keyCount(),
        blocked.keyCountOnNoKey(),
        blocked.countWithTimeout() + shard.deferrals().countWithTimeout());
  }

  private static List<Long> findReplicas(List<ConnectedClient> clients) {
    return clients.stream()
        .filter(client -> client.state().replica != null)
        .map(client -> client.state().id)
        .toList();
  }
}
