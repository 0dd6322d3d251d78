package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.net.Link;
import io.engramdb.node.session.Connection;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A session of the endpoint itself on one primary, for the clients of one user. Equal requests that
 * wait together are sent once. None joins a request that has been sent, whose reply could be stale.
 */
@NullMarked
final class SharedLink implements Link.Listener, FrameReader.Handler {
  static final String CLIENT_NAME = "engram-endpoint";

  private static final long ANSWER_MS = 1000;
  private static final long IDLE_MS = 120_000;

  /** How long an ended link keeps a new one from being opened. */
  private static final long PAUSE_MS = 1000;

  /** No client's memory account includes these replies, so larger ones are dropped. */
  private static final int MAX_REPLY_BYTES = 16 << 10;

  private enum State {
    ATTACHING,
    ATTACHED,
    ENDED
  }

  /** A fingerprint of 0 accepts any slots. */
  private record Question(Bytes words, long fingerprint) {}

  private final EndpointService endpoint;
  private final ClientMirror session;
  private final Link link;
  private final FrameReader reader = new FrameReader(this);
  private final Map<Question, List<Consumer<byte @Nullable []>>> waiting = new LinkedHashMap<>();
  private final ArrayDeque<List<Consumer<byte @Nullable []>>> sent = new ArrayDeque<>();
  private @Nullable ByteArrayOutputStream reply;
  private State state = State.ATTACHING;
  private long lastActiveMs;

  /** Opens the link with the address and login of its first client. */
  SharedLink(
      EndpointService endpoint,
      Route.Node node,
      String user,
      ClientMirror first,
      Connection connection) {
    this.endpoint = endpoint;
    ClientState own =
        new ClientState(endpoint.newClientId(), first.state.address, first.state.localAddress, 0);
    own.user = user;
    own.authenticated = true;
    own.name = Bytes.utf8(CLIENT_NAME);
    session = new ClientMirror(own, first.login == null ? null : first.login.forOtherClient(own));
    lastActiveMs = endpoint.nowMs();
    link = endpoint.host.connect(node, this, connection);
    link.send(endpoint.host.handshake(node, session));
    link.flush();
  }

  boolean isOpen() {
    return state != State.ENDED;
  }

  /** The listener is called later, with null for an error or if there is no reply. */
  void ask(Args request, long fingerprint, Consumer<byte @Nullable []> listener) {
    if (isIdle()) {
      lastActiveMs = endpoint.nowMs();
    }
    Question question = new Question(Bytes.wrap(Words.pack(Words.list(request, 0))), fingerprint);
    waiting.computeIfAbsent(question, _ -> new ArrayList<>()).add(listener);
    sendWaiting();
  }

  private boolean isIdle() {
    return waiting.isEmpty() && sent.isEmpty();
  }

  private void sendWaiting() {
    if (state != State.ATTACHED || !sent.isEmpty()) {
      return;
    }
    waiting.forEach(
        (question, listeners) -> {
          if (question.fingerprint != 0) {
            link.send(Control.EXPECT.with(Words.of(question.fingerprint)));
          }
          link.send(Words.unpack(question.words.array()));
          sent.add(listeners);
        });
    waiting.clear();
    link.flush();
  }

  /** Ends a silent or idle link. Returns whether a new one may take its place. */
  boolean expire() {
    long quietMs = endpoint.nowMs() - lastActiveMs;
    if (state == State.ENDED) {
      return quietMs > PAUSE_MS;
    }
    if (quietMs > (isIdle() ? IDLE_MS : ANSWER_MS)) {
      closed("it is idle or silent");
    }
    return false;
  }

  @Override
  public void received(byte[] bytes, int offset, int length) {
    reader.read(bytes, offset, length);
  }

  @Override
  public void readComplete(boolean insideShard) {}

  @Override
  public void outputBegins(Frame type, int totalBytes) {
    if (type != Frame.REPLY || sent.isEmpty()) {
      closed("output without a request");
    }
    reply = totalBytes <= MAX_REPLY_BYTES ? new ByteArrayOutputStream(totalBytes) : null;
  }

  @Override
  public void output(byte[] bytes, int offset, int length, boolean last) {
    if (reply != null) {
      reply.write(bytes, offset, length);
    }
    if (last && state == State.ATTACHED) {
      byte[] whole = reply == null ? null : reply.toByteArray();
      reply = null;
      lastActiveMs = endpoint.nowMs();
      answer(sent.removeFirst(), whole == null || EncodedReply.isError(whole) ? null : whole);
      sendWaiting();
    }
  }

  /** In a task, because the clients then go on, and may ask this link again. */
  private void answer(List<Consumer<byte @Nullable []>> listeners, byte @Nullable [] result) {
    endpoint.scheduler().execute(() -> listeners.forEach(listener -> listener.accept(result)));
  }

  @Override
  public void signal(Frame type, byte[] payload) {
    switch (type) {
      case ATTACHED -> {
        state = State.ATTACHED;
        lastActiveMs = endpoint.nowMs();
        link.send(session.control(ClientSettings.encode(session.state)));
        sendWaiting();
      }
      case UNTRUSTED, REFUSED, NOT_PRIMARY, OUT_OF_MEMORY, KILLED -> closed(type.name());
      case PROMISE_ENDS -> link.send(Control.PROMISE_ENDED.with());
      default -> {}
    }
  }

  @Override
  public void closed(String reason) {
    if (state == State.ENDED) {
      return;
    }
    state = State.ENDED;
    lastActiveMs = endpoint.nowMs();
    reader.stop();
    link.close();
    sent.forEach(listeners -> answer(listeners, null));
    waiting.values().forEach(listeners -> answer(listeners, null));
    sent.clear();
    waiting.clear();
  }
}
