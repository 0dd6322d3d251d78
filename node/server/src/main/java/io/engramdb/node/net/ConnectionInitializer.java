package io.engramdb.node.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sets up a new connection: refuses it if it may not be served, TLS in front if the port wants it.
 */
final class ConnectionInitializer extends ChannelInitializer<Channel> {

  private static final long HANDSHAKE_TIMEOUT_SECONDS = 10;

  private final RespServer server;
  private final SessionFactory sessions;
  private final @Nullable TlsContexts tls;
  private final boolean optional;

  ConnectionInitializer(
      RespServer server, @Nullable TlsContexts tls, boolean optional, SessionFactory sessions) {
    this.optional = optional;
    this.sessions = sessions;
    this.server = server;
    this.tls = tls;
  }

  @Override
  protected void initChannel(Channel channel) {
    if (server.rejects(channel, tls != null && !optional)) {
      return;
    }
    server.sockets().add(channel);
    prepare(channel, server.inputBudget(sessions)::isScarce);
    channel.pipeline().addLast(new SocketEvents(join(new DirectSocket(channel))));
  }

  /** The handler of a listening socket, which takes the connections that I/O threads serve. */
  ChannelHandler dispatcher(Consumer<Channel> accepted) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object client) {
        Channel channel = (Channel) client;
        IoThread thread = server.ioThreads().next();
        if (thread == null || server.refuses(channel)) {
          context.fireChannelRead(channel);
        } else {
          relay(channel, thread);
        }
        accepted.accept(channel);
      }
    };
  }

  private void relay(Channel channel, IoThread thread) {
    InputBudget budget = server.inputBudget(sessions);
    // The I/O thread may see the budget late, which costs one read of the usual size.
    prepare(channel, () -> budget.isScarce() || thread.isQueueFull());
    RelayedSocket socket = new RelayedSocket(thread, channel);
    ClientSocket.Listener events = socket.events(join(socket));
    channel.pipeline().addLast(new SocketEvents(events));
    thread
        .loop()
        .register(channel)
        .addListener(
            registered -> {
              if (!registered.isSuccess()) {
                events.closed();
              }
            });
    // Only a channel that has a loop can be closed.
    server.sockets().add(channel);
  }

  private void prepare(Channel channel, BooleanSupplier memoryIsScarce) {
    ChannelConfig config = channel.config();
    config.setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    config.setAllocator(PooledByteBufAllocator.DEFAULT);
    config.setWriteBufferWaterMark(ReplyOutput.CHANNEL_BYTES);
    config.setRecvByteBufAllocator(new ReadSizer(memoryIsScarce, sessions::readShareBytes));
    try {
      if (!SocketAddresses.isOfFile(channel)) {
        config.setOption(ChannelOption.TCP_NODELAY, true);
        KernelBuffers.boundUnsent(channel);
      }
      server.transport().keepAlive(channel, server.limits().keepAliveSeconds());
    } catch (ChannelException _) {
      // The client has reset the connection, which the first read reports.
    }
    if (tls != null) {
      channel
          .pipeline()
          .addLast(optional ? new TlsDetector(tls) : newHandler(tls, channel.alloc()));
    }
  }

  private ConnectionHandler join(ClientSocket socket) {
    ConnectionHandler connection = new ConnectionHandler(server, sessions, socket);
    connection.join();
    return connection;
  }

  static SslHandler newHandler(TlsContexts tls, ByteBufAllocator allocator) {
    SslHandler handler = tls.newHandler(allocator);
    handler.setHandshakeTimeout(HANDSHAKE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return handler;
  }
}
