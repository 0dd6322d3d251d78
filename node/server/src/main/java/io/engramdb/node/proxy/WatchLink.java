package io.engramdb.node.proxy;

import io.engramdb.node.net.Link;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One connection on which {@code engram endpoint} receives a node's view of the cluster. */
@NullMarked
final class WatchLink implements Link.Listener, FrameReader.Handler {
  /** Includes name resolution and a first TLS handshake. */
  private static final long ANSWER_MS = 5000;

  /** Four of the node's heartbeats. */
  private static final long SILENCE_MS = 2000;

  enum State {
    /** {@link Control#WATCH} is unanswered. Any other state follows. */
    ASKING,
    /** The node waits for credentials, and the link may ask again. */
    NEEDS_LOGIN,
    LIVE,
    ENDED
  }

  final Route.Node address;
  State state = State.ASKING;
  SidecarView view = SidecarView.NONE;
  SidecarCommands commands = SidecarCommands.NONE;

  /** The credentials of the unanswered request. */
  ClusterWatcher.@Nullable Offer offer;

  /** Whether the node's last answer was {@link Frame#LOGIN_REQUIRED}. */
  boolean wantsLogin;

  long lastActiveMs;

  private final ClusterWatcher watcher;
  private final Link link;
  private final FrameReader reader = new FrameReader(this);

  WatchLink(ClusterWatcher watcher, Link.Dialer dialer, Route.Node address) {
    this.watcher = watcher;
    this.address = address;
    link = dialer.open(address.host(), address.port(), this);
    // No password goes to a port before it has answered as a node.
    ask(null);
  }

  void ask(ClusterWatcher.@Nullable Offer next) {
    if (state != State.ENDED) {
      state = State.ASKING;
      offer = next;
      lastActiveMs = watcher.nowMs();
      Credentials credentials = next == null ? Credentials.anonymous() : next.credentials;
      link.send(credentials.appendTo(Control.WATCH, Words.of(Control.VERSION)));
      link.flush();
    }
  }

  void endIfSilent() {
    if (watcher.nowMs() - lastActiveMs > (state == State.LIVE ? SILENCE_MS : ANSWER_MS)) {
      closed("it does not answer");
    }
  }

  @Override
  public void received(byte[] bytes, int offset, int length) {
    lastActiveMs = watcher.nowMs();
    try {
      reader.read(bytes, offset, length);
    } catch (RuntimeException malformed) {
      closed("it does not speak the link protocol");
    }
  }

  @Override
  public void readComplete(boolean insideShard) {}

  @Override
  public void outputBegins(Frame type, int totalBytes) {
    throw new IllegalStateException("a reply without a request");
  }

  @Override
  public void output(byte[] bytes, int offset, int length, boolean last) {}

  @Override
  public void signal(Frame type, byte[] payload) {
    switch (type) {
      case COMMANDS -> commands = new SidecarCommands(payload);
      case VIEW -> {
        view = SidecarView.decode(payload).reachedAt(address);
        state = State.LIVE;
        wantsLogin = false;
        watcher.viewChanged(this);
      }
      case LOGIN_REQUIRED -> {
        state = State.NEEDS_LOGIN;
        wantsLogin = true;
        watcher.loginRefused(this);
      }
      case NOT_PRIMARY -> closed("it is loading");
      case HEARTBEAT -> {}
      default -> throw new IllegalStateException("unexpected frame " + type);
    }
  }

  @Override
  public void closed(String reason) {
    if (state != State.ENDED) {
      state = State.ENDED;
      reader.stop();
      watcher.ended(
          this,
          isLikeTlsPort(reason) ? "it closes the connection; check --tls and --cert" : reason);
    }
  }

  /** A TLS port answers plain text, or a missing certificate, with an alert or a close. */
  private boolean isLikeTlsPort(String reason) {
    boolean hasAnswered = wantsLogin || commands.sizeBytes > SidecarCommands.NONE.sizeBytes;
    return !hasAnswered && (reason.equals("the connection was closed") || reason.startsWith("\25"));
  }

  /** Releases the connection of a link that has ended. */
  void close() {
    link.close();
  }
}
