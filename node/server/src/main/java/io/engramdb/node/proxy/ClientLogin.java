package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ClientState;
import org.jspecify.annotations.NullMarked;

/** The login of one client of {@code engram endpoint}, which each of its links must prove again. */
@NullMarked
final class ClientLogin {
  final SidecarHost host;
  Credentials credentials;

  /** 0 until a primary has issued it. */
  long clientId;

  /** See {@link LoginReport#limitsKeys}. */
  boolean limitsKeys = true;

  /** Whether the client has sent AUTH, or HELLO with a login. */
  boolean isExplicit;

  private final ClientState state;

  ClientLogin(SidecarHost host, ClientState state) {
    this.host = host;
    this.state = state;
    credentials = Credentials.anonymous(state.address);
  }

  /** Returns the same user and password under another id, for which the ticket does not hold. */
  ClientLogin forOtherClient(ClientState other) {
    ClientLogin copy = new ClientLogin(host, other);
    copy.credentials =
        new Credentials(
            copy.credentials.secret(),
            credentials.user(),
            Bytes.EMPTY,
            credentials.password(),
            other.address);
    return copy;
  }

  /** Drops what belongs to the previous user, after the client's settings have changed. */
  void followState() {
    String user = state.authenticated ? requireNonNull(state.user) : "";
    if (!user.equals(credentials.user())) {
      credentials =
          new Credentials(credentials.secret(), user, Bytes.EMPTY, Bytes.EMPTY, state.address);
      limitsKeys = true;
    }
  }

  /** Keeps the password of a request that a primary has accepted. */
  void changedBy(Operation operation) {
    Credentials next =
        operation.spec == null
            ? null
            : credentials.after(operation.spec.fullName(), operation.args);
    if (next != null && next.user().equals(credentials.user())) {
      credentials = next;
      isExplicit = true;
      host.watcher.remember(this);
    }
  }

  /** Another shard may still report on the previous user. */
  void reported(LoginReport report) {
    clientId = report.clientId();
    if (report.user().equals(state.user)) {
      limitsKeys = report.limitsKeys();
      if (report.ticket().length() > 0) {
        credentials = credentials.withTicket(report.ticket());
      }
    }
  }
}
