package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.security.NodeTrust;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.ReassignableConnection;
import io.engramdb.node.session.Relay;
import io.engramdb.node.session.Session;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens the sessions that endpoints keep on this shard for their clients. */
public final class RelayHost implements Relay.Handshake {
  static final long HEARTBEAT_MS = 1000;
  private static final int ATTACH_WORDS = Control.FIRST + 4;
  private static final int MAX_KILLED = 32_768;

  /**
   * The components of the shard.
   *
   * @param cacheScript makes a script available to EVALSHA
   * @param localOnly whether protected mode is in effect
   */
  public record Parts(
      Shard shard,
      ShardScheduler scheduler,
      SessionRegistry sessions,
      UserRegistry users,
      MessageHub hub,
      Consumer<Bytes> cacheScript,
      Supplier<ClusterView> view,
      NodeTrust trust,
      BooleanSupplier localOnly,
      ReceiptLog.Parts log) {}

  final Parts parts;
  public final EndpointScope scope;
  final ReceiptLog receiptLog;
  final ReceiptLookup lookup;

  /** Whether other nodes serve untrusted links, so that this one needs the log's tail too. */
  boolean expectsLinks;

  private final Map<Long, RelayedSession> attached = new HashMap<>();

  /**
   * Clients that this shard has disconnected. Their endpoints learn that when they reconnect,
   * because a full socket could not carry the reason.
   */
  private final LinkedHashSet<Long> killed = new LinkedHashSet<>();

  public RelayHost(Parts parts) {
    this.parts = parts;
    scope = new ShardScope(parts);
    receiptLog = new ReceiptLog(parts.log(), parts.shard());
    lookup = new ReceiptLookup(receiptLog, parts.shard(), parts.scheduler());
    parts.scheduler().schedule(this::sendHeartbeats, HEARTBEAT_MS);
  }

  @Override
  public boolean accepts(Connection connection, ClientState peer, Args request) {
    if (!(connection instanceof ReassignableConnection socket)
        || !Control.matches(request)
        || request.count() != ATTACH_WORDS
        || !request.is(1, Control.ATTACH.name())
        || connection.isBacklogged()) {
      return false;
    }
    if (!parts.trust().accepts(request.copy(Control.FIRST + 3))) {
      Frame.UNTRUSTED.sendTo(connection);
      return true;
    }
    String address = request.text(Control.FIRST + 1);
    if (isLoopback(address) && !isLoopback(peer.address)) {
      // A client on the endpoint's machine must not get the privileges of a local one here.
      address =
          peer.address.substring(0, peer.address.lastIndexOf(':'))
              + address.substring(address.lastIndexOf(':'));
    }
    if (parts.localOnly().getAsBoolean() && !isLoopback(address)) {
      Frame.KILLED.sendTo(connection);
      return true;
    }
    RelayedSession relayed =
        attach(
            connection,
            request.longAt(Control.FIRST),
            address,
            request.text(Control.FIRST + 2),
            null);
    if (relayed != null) {
      socket.replaceHandler(relayed.session);
    }
    return true;
  }

  static boolean isLoopback(String address) {
    return address.startsWith("127.") || address.startsWith("[0:0:0:0:0:0:0:1]");
  }

  /**
   * Opens a session, or sends the reason why not and returns null.
   *
   * @param guard null for the link of a node
   */
  @Nullable RelayedSession attach(
      Connection connection,
      long id,
      String address,
      String localAddress,
      @Nullable LinkGuard guard) {
    RelayedSession previous = attached.get(id);
    if (previous != null) {
      previous.disconnect();
    }
    if (killed.remove(id)) {
      Frame.KILLED.sendTo(connection);
      return null;
    }
    // While it catches up, a node would repeat the keyspace events of its predecessor.
    ShardState state = parts.shard().state();
    if (!state.elected() || state == ShardState.CATCHING_UP) {
      Frame.NOT_PRIMARY.sendTo(connection);
      return null;
    }
    if (guard != null && !guard.admits()) {
      Frame.UNTRUSTED.sendTo(connection);
      return null;
    }
    Session session = parts.sessions().open(connection, id, address, localAddress);
    if (guard != null) {
      guard.opened(session.state());
    }
    RelayedSession relayed = new RelayedSession(this, session, connection, guard);
    attached.put(id, relayed);
    receiptLog.refresh();
    relayed.promiseAtOnce();
    Frame.ATTACHED.sendTo(connection, ClientSettings.encode(session.state()));
    return relayed;
  }

  void reportLogin(long id) {
    RelayedSession relayed = attached.get(id);
    if (relayed != null) {
      relayed.reportLogin();
    }
  }

  void detached(long id, boolean wasKilled) {
    attached.remove(id);
    if (wasKilled && killed.add(id) && killed.size() > MAX_KILLED) {
      killed.removeFirst();
    }
  }

  private void sendHeartbeats() {
    parts.scheduler().schedule(this::sendHeartbeats, HEARTBEAT_MS);
    receiptLog.heartbeat(expectsLinks || !attached.isEmpty());
    List.copyOf(attached.values()).forEach(RelayedSession::sendHeartbeat);
  }
}
