package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.LoginTickets;
import io.engramdb.node.security.TokenLogin;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.security.Verdict;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.ReassignableConnection;
import io.engramdb.node.session.Relay;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the connections of {@code engram endpoint}, which holds no secret of the cluster. They
 * start logged out, and present the credentials of a client.
 */
@NullMarked
public final class UntrustedLinks implements Relay.Handshake {
  /** Above the ids that the nodes' endpoints choose, and within a JavaScript number. */
  private static final long FIRST_ID = 3L << 51;

  private static final int ID_BITS = 51;

  /**
   * What the node provides.
   *
   * @param broadcast sends a peer message to all other data nodes
   * @param parameter returns the value of a directive
   * @param routedParameters see {@link SidecarCommands#configuresAllShards}
   */
  public record Parts(
      Consumer<byte[]> broadcast,
      UnaryOperator<String> parameter,
      Supplier<Map<String, Boolean>> routedParameters) {}

  /** A user whose credentials a link has proved. */
  record Proof(User user, LoginTickets.Login login) {}

  final RelayHost host;
  final LoginTickets tickets;
  private final Parts parts;
  private final Shard shard;
  private final UserRegistry users;
  private final ViewPublisher views;
  private final Map<Long, LinkGuard> guards = new HashMap<>();
  private long announcementsSeen;
  private boolean announcing;
  private boolean announcementScheduled;
  private boolean reportsScheduled;

  /** Call before the first client connects. */
  public UntrustedLinks(RelayHost host, Parts parts) {
    this.host = host;
    this.parts = parts;
    shard = host.parts.shard();
    users = host.parts.users();
    tickets = host.parts.trust().tickets();
    views = new ViewPublisher(host.parts, parts);
    users.onKill(this::revokeUser);
    users.listen((account, _, after) -> userChanged(account.name(), after == null));
    scheduler().schedule(this::heartbeat, RelayHost.HEARTBEAT_MS);
  }

  private ShardScheduler scheduler() {
    return host.parts.scheduler();
  }

  long wallMs() {
    return scheduler().wallMs();
  }

  @Override
  public boolean accepts(Connection connection, ClientState peer, Args request) {
    if (!(connection instanceof ReassignableConnection socket)
        || !Control.matches(request)
        || connection.isBacklogged()
        || views.includes(peer)) {
      return false;
    }
    boolean opens = request.is(1, Control.OPEN.name());
    if (!opens && !request.is(1, Control.WATCH.name())) {
      return false;
    }
    Credentials credentials = Credentials.parse(request, Control.FIRST + (opens ? 2 : 1));
    peer.forwardedFor = credentials == null ? "" : credentials.address();
    if (credentials == null || request.longOr(Control.FIRST, 0) != Control.VERSION) {
      refuse(connection, "this node speaks version " + Control.VERSION + " of the link protocol");
    } else if (!opens && !views.isCurrent()) {
      Frame.NOT_PRIMARY.sendTo(connection);
    } else if (!isSupported()) {
      refuse(connection, "engram endpoint needs feature version 4; upgrade all members");
    } else if (opens) {
      open(socket, peer, request.text(Control.FIRST + 1), credentials);
    } else {
      watch(connection, peer, credentials);
    }
    return true;
  }

  private boolean isSupported() {
    return shard.keyspaces().features().current().supportsUntrustedLinks();
  }

  private static void refuse(Connection connection, String reason) {
    byte[] line = EncodedReply.error(CommandError.err(reason));
    connection.write(line, 0, line.length);
    connection.flush();
  }

  private void watch(Connection connection, ClientState peer, Credentials credentials) {
    // As on every untrusted link, a certificate is no login.
    users.greet(peer);
    Proof proof = users.needsLogin(peer) ? prove(credentials, peer) : null;
    if (proof != null) {
      logIn(peer, proof);
    }
    if (users.needsLogin(peer)) {
      Frame.LOGIN_REQUIRED.sendTo(connection);
    } else {
      views.add(connection, peer);
    }
  }

  private void open(
      ReassignableConnection socket, ClientState peer, String nodeId, Credentials credentials) {
    if (!nodeId.equals(host.parts.view().get().self().id())) {
      refuse(socket, "another node has the address of the primary");
      return;
    }
    long id = idOf(credentials);
    LinkGuard previous = guards.get(id);
    if (previous != null && !previous.belongsTo(credentials)) {
      Frame.KILLED.sendTo(socket);
      return;
    }
    LinkGuard guard = new LinkGuard(this, credentials, peer);
    RelayedSession relayed = host.attach(socket, id, peer.address, peer.localAddress, guard);
    if (relayed != null) {
      socket.replaceHandler(relayed.session);
      guards.put(id, guard);
      if (!announcing) {
        announceSoon();
      }
    }
  }

  /** Equal on all nodes, and no client can choose it. */
  private long idOf(Credentials credentials) {
    String purpose = "client of " + parts.parameter().apply("cluster-id");
    long digest = ByteBuffer.wrap(tickets.derive(purpose, credentials.secret().array())).getLong();
    return FIRST_ID + (digest >>> (Long.SIZE - ID_BITS));
  }

  @Nullable Proof proveByTicket(Credentials credentials) {
    User user = users.find(credentials.user());
    LoginTickets.Login login =
        user == null
            ? null
            : tickets.verify(credentials.ticket().array(), idOf(credentials), user, wallMs());
    return user != null && login != null && login.expiresMs() > shard.time().currentMs()
        ? new Proof(user, login)
        : null;
  }

  /** Checks the ticket, and then the password as AUTH does. Returns null if both fail. */
  @Nullable Proof prove(Credentials credentials, ClientState peer) {
    shard.beginTurn();
    Proof byTicket = proveByTicket(credentials);
    if (byTicket != null) {
      users.audit().loggedIn(peer, byTicket.user().name(), "ticket");
      return byTicket;
    }
    byte[] password = credentials.password().array();
    User user = users.authenticate(credentials.user(), password, 0, password.length);
    if (user == null && users.jwt().appliesTo(password, 0, password.length)) {
      return proveByJwt(credentials, peer);
    }
    if (user == null) {
      if (password.length > 0) {
        users.log().add(Verdict.AUTH, AclLog.Context.TOP_LEVEL, "AUTH", credentials.user(), peer);
        users.auditLogin(peer, credentials.user(), /* accepted= */ false);
      } else if (credentials.ticket().length() > 0) {
        users.audit().loginRefused(peer, credentials.user(), "ticket", "wrong-ticket");
      }
      return null;
    }
    users.auditLogin(peer, user.name(), /* accepted= */ true);
    return newProof(user, /* byToken= */ users.tokens().appliesTo(user));
  }

  private @Nullable Proof proveByJwt(Credentials credentials, ClientState peer) {
    User user = users.jwt().authenticate(peer, credentials.user(), credentials.password()).user();
    if (user == null) {
      users.log().add(Verdict.AUTH, AclLog.Context.TOP_LEVEL, "AUTH", credentials.user(), peer);
      return null;
    }
    return newProof(user, /* byToken= */ true);
  }

  private Proof newProof(User user, boolean byToken) {
    return new Proof(
        user,
        tickets.newLogin(
            byToken ? shard.nowMs() + TokenLogin.SESSION_LIFETIME.toMillis() : Long.MAX_VALUE));
  }

  void logIn(ClientState client, Proof proof) {
    users.become(client, proof.user());
    client.loginExpiresMs = proof.login().expiresMs();
  }

  /** A link has ended, and its login with it if that is given. */
  void closed(long clientId, LoginTickets.@Nullable Login revoked) {
    guards.remove(clientId);
    if (revoked != null) {
      tickets.revoke(revoked, wallMs());
      announceSoon();
    }
  }

  private void revokeUser(String name) {
    tickets.revoke(name, wallMs());
    announceSoon();
  }

  private void userChanged(String name, boolean deleted) {
    // A replica or a starting node may be replaying an old deletion.
    if (deleted && shard.state() == ShardState.LEADING) {
      revokeUser(name);
    }
    if (!guards.isEmpty() && !reportsScheduled) {
      reportsScheduled = true;
      scheduler().execute(this::reportLogins);
    }
  }

  private void reportLogins() {
    reportsScheduled = false;
    List.copyOf(guards.keySet()).forEach(host::reportLogin);
  }

  private void announceSoon() {
    if (!announcementScheduled) {
      announcementScheduled = true;
      scheduler()
          .execute(
              () -> {
                announcementScheduled = false;
                announce();
              });
    }
  }

  private void announce() {
    announcing = (tickets.prune(wallMs()) || !guards.isEmpty()) && isSupported();
    if (announcing) {
      parts.broadcast().accept(tickets.announcement());
    }
  }

  private void heartbeat() {
    scheduler().schedule(this::heartbeat, RelayHost.HEARTBEAT_MS);
    announce();
    // A replica has no links, but answers for those of its primary after a failover.
    long received = tickets.announcementsReceived();
    host.expectsLinks = received != announcementsSeen;
    announcementsSeen = received;
  }
}
