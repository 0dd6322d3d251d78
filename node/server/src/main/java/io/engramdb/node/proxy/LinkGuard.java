package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Account;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.security.LoginTickets;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserAccount;
import io.engramdb.node.security.UserRegistry;
import java.security.MessageDigest;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps an untrusted link within what its user may do, and renews the ticket of its login. */
@NullMarked
final class LinkGuard {
  private static final long RENEWAL_MS = LoginTickets.LIFETIME_MS / 6;
  private static final int MAX_QUESTION_BYTES = 256;

  enum Verdict {
    APPLY,
    SKIP,
    /** The control needs a login that the link has not proved. The endpoint may reconnect. */
    END_LINK,
    KILL
  }

  private final UntrustedLinks links;
  private final UserRegistry users;
  private final Bytes secret;

  /** Null once the session is open, so that no password is kept. */
  private @Nullable Credentials offered;

  /** The connection's state before the handshake, and then that of the session. */
  private ClientState client;

  private UntrustedLinks.@Nullable Proof proof;

  // These describe the login that was last reported.
  private @Nullable Account account;
  private @Nullable User reportedUser;
  private LoginTickets.@Nullable Login login;
  private long issuedMs;
  private boolean hasTicket;
  private boolean revoked;

  LinkGuard(UntrustedLinks links, Credentials offered, ClientState peer) {
    this.links = links;
    this.offered = offered;
    users = links.host.parts.users();
    secret = offered.secret();
    client = peer;
  }

  boolean belongsTo(Credentials credentials) {
    return MessageDigest.isEqual(secret.array(), credentials.secret().array());
  }

  /** Checks the credentials of the handshake, if it has any. */
  boolean admits() {
    Credentials credentials = requireNonNull(offered);
    proof = credentials.user().isEmpty() ? null : links.prove(credentials, client);
    return proof != null || credentials.user().isEmpty();
  }

  /** Logs the new session in. */
  void opened(ClientState session) {
    session.forwardedFor = client.forwardedFor;
    client = session;
    offered = null;
    if (proof != null) {
      logIn(proof);
    }
  }

  private void logIn(UntrustedLinks.Proof proved) {
    links.logIn(client, proved);
    begin(proved.login());
  }

  private void begin(LoginTickets.@Nullable Login next) {
    login = next;
    account = client.account;
    reportedUser = null;
    issuedMs = links.wallMs();
    hasTicket = false;
    revoked = false;
  }

  /** Returns the frame that reports a new login, user or ticket, or null if none is due. */
  @SuppressWarnings("ReferenceEquality") // Each change of a user makes a new object.
  byte @Nullable [] review() {
    User user = ((UserAccount) requireNonNull(client.account)).user();
    if (client.account != account
        || client.authenticated != (login != null)
        || (login != null && login.expiresMs() != client.loginExpiresMs)) {
      begin(client.authenticated ? links.tickets.newLogin(client.loginExpiresMs) : null);
    }
    revoked |= login != null && links.tickets.isRevoked(login, user.name(), issuedMs);
    long nowMs = links.wallMs();
    if (user == reportedUser && !(hasTicket && Math.abs(nowMs - issuedMs) >= RENEWAL_MS)) {
      return null;
    }
    reportedUser = user;
    hasTicket = login != null && !revoked && !(user.enabled() && user.anyPassword());
    Bytes ticket = Bytes.EMPTY;
    if (hasTicket) {
      issuedMs = nowMs;
      ticket = Bytes.wrap(links.tickets.issue(client.id, user, requireNonNull(login), nowMs));
    }
    return Frame.LOGIN.encode(
        new LoginReport(client.id, user.name(), ticket, user.limitsKeys()).encode());
  }

  void closed(boolean killed) {
    links.closed(client.id, killed && hasTicket ? login : null);
  }

  /**
   * Decides about a control. One that changes more than the order of the link's own requests needs
   * the permission for the command with the same effect.
   *
   * @throws RuntimeException if the control is malformed
   */
  Verdict judge(Control control, Args args) {
    LinkPermissions permissions = new LinkPermissions(links.host.parts, client);
    return switch (control) {
      case ATTACH, OPEN, WATCH -> Verdict.KILL;
      case SETTINGS -> followLogin(args) ? Verdict.APPLY : Verdict.END_LINK;
      case SUBSCRIPTION ->
          permissions.allow(SubscriptionChange.decode(args.copy(Control.FIRST)))
              ? Verdict.APPLY
              : Verdict.KILL;
      case SCRIPT -> permissions.allowScripts() ? Verdict.APPLY : Verdict.SKIP;
      case CACHING -> permissions.allow("CLIENT", "CACHING", "YES") ? Verdict.APPLY : Verdict.SKIP;
      case INVALIDATE -> client.tracking != null ? Verdict.APPLY : Verdict.SKIP;
      case SPANS -> {
        boolean allowed = permissions.allowWatches(args);
        client.transaction.failed |= !allowed;
        yield allowed ? Verdict.APPLY : Verdict.SKIP;
      }
      case RECEIPTS ->
          !users.needsLogin(client) && args.length(Control.FIRST) <= MAX_QUESTION_BYTES
              ? Verdict.APPLY
              : Verdict.KILL;
      case DEADLINE -> args.longAt(Control.FIRST) > 0 ? Verdict.APPLY : Verdict.KILL;
      case DELIVER_PUBLISHED,
          SYNC,
          RESUME,
          END_TRANSACTION,
          FAIL_TRANSACTION,
          BREAK_WATCH,
          EXPECT,
          WRITTEN,
          PROMISE_ENDED,
          PERMITS ->
          Verdict.APPLY;
    };
  }

  /** Gives the session the login that the settings name. Returns false if that is not proved. */
  private boolean followLogin(Args control) {
    ClientState wanted = new ClientState(client.id, client.address, client.localAddress, 0);
    ClientSettings.decode(control.copy(Control.FIRST), wanted);
    if (!wanted.authenticated) {
      users.greet(client);
      return true;
    }
    if (client.authenticated
        && Objects.equals(wanted.user, client.user)
        && wanted.loginExpiresMs == client.loginExpiresMs) {
      return true;
    }
    Credentials credentials = Credentials.parse(control, Control.FIRST + 1);
    UntrustedLinks.Proof proved =
        credentials != null && belongsTo(credentials) && credentials.user().equals(wanted.user)
            ? links.prove(credentials, client)
            : null;
    if (proved != null) {
      logIn(proved);
    }
    return proved != null;
  }
}
