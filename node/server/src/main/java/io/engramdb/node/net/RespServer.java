package io.engramdb.node.net;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.txlog.wire.OpenFiles;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the clients of one shard, on the event loop that is the shard's thread.
 *
 * <p>Sockets are bound by any thread; {@link #close} is called from another one and waits;
 * everything else happens on the loop.
 */
public final class RespServer {

  private static final byte[] TOO_MANY =
      "-ERR max number of clients reached\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] PROTECTED =
      ("-DENIED Protected mode: the default user has no password, so clients may connect over the"
              + " loopback interface only. Set requirepass, or switch protected-mode off.\r\n")
          .getBytes(StandardCharsets.US_ASCII);

  private static final byte[] NOT_ALLOWED =
      "-DENIED This address is not in client-allow-list\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final long IDLE_SWEEP_SECONDS = 1;

  /** How often requests that wait for memory look for what other uses have released. */
  private static final long MEMORY_POLL_MS = 50;

  /**
   * What a server is made of.
   *
   * @param transport how sockets are served; the loop must be of the same kind
   * @param loop a group of one event loop, the shard's thread
   * @param localOnly whether only the loopback interface is served at present (protected mode)
   * @param fatal told of errors that the process must not survive
   */
  public record Parts(
      TransportChoice transport,
      IoEventLoopGroup loop,
      SessionFactory sessions,
      NodeMetrics metrics,
      BooleanSupplier localOnly,
      Consumer<Error> fatal,
      MemoryBudget budget) {}

  private final Parts parts;
  private final EventLoop loop;
  private final RequestInput.Scratch scratch = new RequestInput.Scratch();
  private final InputBudget inputBudget;

  /** Separate, so that the waiting clients of two endpoints cannot block each other's links. */
  private final InputBudget endpointInputBudget;

  private final Set<ConnectionHandler> connections = new LinkedHashSet<>();
  private final ReceiveWindows windows;
  private final ClientSockets sockets = new ClientSockets();
  private final IoThreads ioThreads;
  private final ManagerReserve reserve = new ManagerReserve();
  private BiPredicate<ClientState, Channel> certificateLogin = (_, _) -> false;
  private BiConsumer<String, String> rejectionListener = (_, _) -> {};
  private volatile ConnectionLimits limits;
  private volatile Predicate<InetAddress> allowed = _ -> true;

  public RespServer(Parts parts, ConnectionLimits limits) {
    this.parts = parts;
    this.limits = limits;
    this.loop = parts.loop().next();
    ioThreads =
        new IoThreads(parts.transport(), (PollingLoop) loop, parts.budget().readQueueLimitBytes());
    windows = new ReceiveWindows(parts.budget()::socketLimitBytes, System::nanoTime);
    inputBudget = new InputBudget(parts.budget(), task -> schedule(task, 0));
    endpointInputBudget = new InputBudget(parts.budget(), task -> schedule(task, 0));
    loop.scheduleWithFixedDelay(
        this::sweepIdle, IDLE_SWEEP_SECONDS, IDLE_SWEEP_SECONDS, TimeUnit.SECONDS);
    schedule(this::pollMemory, MEMORY_POLL_MS);
  }

  /**
   * Begins to accept connections on one address. Several may be bound, with and without TLS.
   *
   * @param port 0 lets the system choose
   * @param tls null for plain connections
   * @throws IOException if the address can't be bound
   */
  public ListeningSocket bind(String host, int port, int backlog, @Nullable TlsContexts tls)
      throws IOException {
    return bind(host, port, backlog, tls, parts.sessions());
  }

  /** The same for a port whose connections get other handlers. */
  public ListeningSocket bind(
      String host, int port, int backlog, @Nullable TlsContexts tls, SessionFactory sessions)
      throws IOException {
    return opened(
        tcpBootstrap(backlog, tls, false, sessions, _ -> {}), new InetSocketAddress(host, port));
  }

  /** Binds a port that serves both plain and TLS connections. */
  public ListeningSocket bindWithOptionalTls(String host, int port, int backlog, TlsContexts tls)
      throws IOException {
    return opened(
        tcpBootstrap(backlog, tls, true, parts.sessions(), _ -> {}),
        new InetSocketAddress(host, port));
  }

  /** Binds a {@link SharedPort}, and reports each connection that it accepts. */
  ListeningSocket bindShared(
      InetSocketAddress address,
      int backlog,
      @Nullable TlsContexts tls,
      boolean tlsOptional,
      boolean reusePort,
      @Nullable SessionFactory sessions,
      Consumer<Channel> accepted)
      throws IOException {
    ServerBootstrap bootstrap =
        tcpBootstrap(
                backlog, tls, tlsOptional, sessions == null ? parts.sessions() : sessions, accepted)
            .option(parts.transport().reusePort(), reusePort);
    return opened(bootstrap, address);
  }

  private ServerBootstrap tcpBootstrap(
      int backlog,
      @Nullable TlsContexts tls,
      boolean tlsOptional,
      SessionFactory sessions,
      Consumer<Channel> accepted) {
    return bootstrap(backlog, new ConnectionInitializer(this, tls, tlsOptional, sessions), accepted)
        .channel(parts.transport().serverChannel())
        .option(ChannelOption.SO_REUSEADDR, true);
  }

  /**
   * Begins to accept connections of this machine on a Unix socket.
   *
   * @param file where the socket appears; whoever binds it sees to it that nothing is there
   * @throws IOException if it can't be bound
   */
  public ListeningSocket bind(Path file, int backlog) throws IOException {
    ServerBootstrap bootstrap =
        bootstrap(backlog, new ConnectionInitializer(this, null, false, parts.sessions()), _ -> {})
            .channel(parts.transport().fileServerChannel());
    return opened(bootstrap, parts.transport().fileAddress(file));
  }

  private ServerBootstrap bootstrap(
      int backlog, ConnectionInitializer initializer, Consumer<Channel> accepted) {
    return new ServerBootstrap()
        .group(parts.loop())
        .option(ChannelOption.SO_BACKLOG, backlog)
        .handler(initializer.dispatcher(accepted))
        .childHandler(initializer);
  }

  private ListeningSocket opened(ServerBootstrap bootstrap, SocketAddress address)
      throws IOException {
    return ListeningSocket.open(loop, bootstrap, address);
  }

  /** Limits that hold from now on, for open connections too; any thread. */
  public void limits(ConnectionLimits newLimits) {
    limits = newLimits;
  }

  public ConnectionLimits limits() {
    return limits;
  }

  /** Serves only these IP addresses from now on, and disconnects the others. Any thread. */
  public void admitOnly(Predicate<InetAddress> addresses) {
    allowed = addresses;
    schedule(() -> List.copyOf(connections).forEach(ConnectionHandler::enforceAllowList), 0);
  }

  boolean admits(Channel channel) {
    return !(channel.remoteAddress() instanceof InetSocketAddress remote)
        || allowed.test(remote.getAddress());
  }

  /** Closes every connection; who bound a socket closes it before. The loop goes on. */
  public void close() {
    loop.submit(
            () -> {
              for (ConnectionHandler connection : List.copyOf(connections)) {
                connection.close();
              }
              ioThreads.poll();
            })
        .awaitUninterruptibly();
    ioThreads.close();
  }

  // --- connections

  public ClientSockets sockets() {
    return sockets;
  }

  public IoThreads ioThreads() {
    return ioThreads;
  }

  List<ConnectionHandler> connections() {
    return List.copyOf(connections);
  }

  /** Sends a connection away that may not be served; returns whether it was. */
  boolean rejects(Channel channel, boolean tls) {
    byte[] reason = refusal(channel);
    if (reason == null) {
      return false;
    }
    parts.metrics().connectionsRejected++;
    if (reason != TOO_MANY) {
      rejectionListener.accept(
          SocketAddresses.remote(channel), reason == PROTECTED ? "protected-mode" : "allow-list");
    }
    // A client that speaks TLS could not read the text, and a handshake is not worth it.
    ByteBuf text = tls ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(reason);
    channel.writeAndFlush(text).addListener(ChannelFutureListener.CLOSE);
    return true;
  }

  boolean refuses(Channel channel) {
    return refusal(channel) != null;
  }

  private byte @Nullable [] refusal(Channel channel) {
    if (!admits(channel)) {
      return NOT_ALLOWED;
    }
    if ((isFull() && !reserve.isOpen()) || OpenFiles.isInReserve(channel)) {
      return TOO_MANY;
    }
    boolean refused = isLocalOnly() && !SocketAddresses.isLocal(channel);
    return refused ? PROTECTED : null;
  }

  private boolean isFull() {
    return connections.size() - reserve.size() >= limits.maxClients();
  }

  /** Admits these logins beyond {@code maxclients}; call before the first client connects. */
  public void reserveFor(ManagerReserve.Logins logins) {
    reserve.admit(logins);
  }

  /** Reports the address and reason of each denied connection; call before the first client. */
  public void onRejected(BiConsumer<String, String> listener) {
    rejectionListener = listener;
  }

  /** Sets what logs a client in by its certificate; call before the first client connects. */
  public void logInBy(BiPredicate<ClientState, Channel> login) {
    certificateLogin = login;
  }

  /** Returns whether the certificate of a new connection has logged its client in. */
  boolean logsIn(ClientState client, Channel channel) {
    return certificateLogin.test(client, channel);
  }

  /** Decides about a request of a connection that came when the server was full. */
  boolean servesBeyondLimit(ConnectionHandler connection, ClientState client, Args request) {
    if (client.isProtected() || !isFull()) {
      reserve.remove(connection);
      connection.admit();
      return true;
    }
    return reserve.isLogin(request);
  }

  /** Returns false if the connection is beyond {@code maxclients}. */
  boolean joined(ConnectionHandler connection) {
    boolean full = isFull() && reserve.isOpen();
    if (full) {
      reserve.add(connection);
    }
    connections.add(connection);
    NodeMetrics metrics = parts.metrics();
    metrics.connectionsReceived++;
    metrics.connectedClients = connections.size();
    metrics.maxConnectedClients = Math.max(metrics.maxConnectedClients, connections.size());
    return !full;
  }

  void left(ConnectionHandler connection) {
    reserve.remove(connection);
    connections.remove(connection);
    parts.metrics().connectedClients = connections.size();
  }

  void failed(Error error) {
    parts.fatal().accept(error);
  }

  TransportChoice transport() {
    return parts.transport();
  }

  /** Whether protected mode is in effect. */
  public boolean isLocalOnly() {
    return parts.localOnly().getAsBoolean();
  }

  NodeMetrics metrics() {
    return parts.metrics();
  }

  RequestInput.Scratch scratch() {
    return scratch;
  }

  InputBudget inputBudget(SessionFactory sessions) {
    return sessions.forwardsRequests() ? endpointInputBudget : inputBudget;
  }

  /** Runs a task on the loop. Even without a delay, the sockets are served first. */
  void schedule(Runnable task, long delayMs) {
    loop.schedule(
        () -> {
          try {
            task.run();
          } catch (Error error) {
            failed(error);
          } catch (RuntimeException bug) {
            failed(new AssertionError("a connection task failed", bug));
          }
        },
        delayMs,
        TimeUnit.MILLISECONDS);
  }

  private void pollMemory() {
    schedule(this::pollMemory, MEMORY_POLL_MS);
    if (inputBudget.hasWaiters() || endpointInputBudget.hasWaiters()) {
      for (ConnectionHandler connection : List.copyOf(connections)) {
        connection.skipOverdueRequest(MEMORY_POLL_MS);
      }
      inputBudget.retrySoon();
      endpointInputBudget.retrySoon();
    }
  }

  ReceiveWindows windows() {
    return windows;
  }

  private void sweepIdle() {
    reserve.closeOverdue();
    parts.metrics().clientInput.nextSecond();
    parts.metrics().clientOutput.nextSecond();
    for (ConnectionHandler connection : List.copyOf(connections)) {
      connection.sweep(limits.idleTimeoutSeconds());
    }
  }
}
