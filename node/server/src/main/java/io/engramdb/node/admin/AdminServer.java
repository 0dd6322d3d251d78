package io.engramdb.node.admin;

import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.net.BindAddress;
import io.engramdb.node.net.TlsSettings;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC servers of one admin port, one per address, with limits that suit a small heap. */
final class AdminServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
  private static final int MAX_CONNECTIONS = 64;
  private static final int MAX_CALLS_PER_CONNECTION = 4;

  /** Enough for the most fragmented set of slots. */
  private static final int MAX_REQUEST_BYTES = 64 << 10;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("admin", true), NioIoHandler.newFactory());
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
  private final List<Server> servers = new ArrayList<>();
  private final @Nullable AdminTls tls;
  private int port;

  private AdminServer(int port, @Nullable AdminTls tls) {
    this.port = port;
    this.tls = tls;
  }

  /** Listens on all hosts that can be bound, and fails if there is none. Port 0 picks any. */
  static AdminServer start(
      Supplier<AdminBackend> backend,
      List<String> hosts,
      int port,
      @Nullable Supplier<TlsSettings> tls,
      boolean trustsNetwork)
      throws IOException {
    AdminServer server = new AdminServer(port, tls == null ? null : new AdminTls(tls));
    String failure = "no address is configured";
    for (String host : BindAddress.of(hosts).stream().map(BindAddress::host).toList()) {
      try {
        server.listen(host, new AdminService(backend), new CallerInterceptor(trustsNetwork));
      } catch (IOException | RuntimeException e) {
        failure =
            new HostPort(host, server.port) + ": " + Objects.requireNonNullElse(e.getCause(), e);
        LOG.info("The admin API does not listen on {}", failure);
      }
    }
    if (server.servers.isEmpty()) {
      server.close();
      throw new IOException(failure);
    }
    return server;
  }

  private void listen(String host, AdminService service, CallerInterceptor callers)
      throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getAllByName(host)[0], port))
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .channelFactory(this::newChannel)
            .executor(task -> Thread.ofVirtual().name("admin-call").start(task))
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .maxInboundMessageSize(MAX_REQUEST_BYTES)
            .flowControlWindow(MAX_REQUEST_BYTES)
            .handshakeTimeout(20, TimeUnit.SECONDS)
            .maxConnectionIdle(1, TimeUnit.MINUTES)
            .keepAliveTime(1, TimeUnit.MINUTES)
            .permitKeepAliveTime(5, TimeUnit.SECONDS)
            .addService(service)
            .intercept(callers);
    if (tls != null) {
      builder.sslContext(tls);
    }
    Server started = builder.build().start();
    servers.add(started);
    port = started.getPort();
    LOG.info("The admin API listens on {} port {}{}", host, port, tls == null ? "" : " with TLS");
  }

  /** Adds a connection limit, which gRPC lacks, ahead of the handler that accepts connections. */
  private ServerChannel newChannel() {
    ServerChannel channel = new NioServerSocketChannel();
    channel.pipeline().addLast(new ConnectionLimit());
    return channel;
  }

  private final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel accepted = (Channel) message;
      if (connections.tryAcquire()) {
        var _ = accepted.closeFuture().addListener(_ -> connections.release());
        context.fireChannelRead(accepted);
      } else {
        accepted.unsafe().closeForcibly();
      }
    }
  }

  int port() {
    return port;
  }

  @Override
  public void close() {
    servers.forEach(Server::shutdownNow);
    loop.shutdownGracefully(50, 2000, TimeUnit.MILLISECONDS).awaitUninterruptibly(3000);
    if (tls != null) {
      tls.close();
    }
  }
}
