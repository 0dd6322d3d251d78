package io.engramdb.node.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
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
    server.transport().keepAlive(channel, server.limits().keepAliveSeconds());
    if (tls != null) {
      channel
          .pipeline()
          .addLast(optional ? new TlsDetector(tls) : newHandler(tls, channel.alloc()));
    }
    channel.pipeline().addLast(new ConnectionHandler(server, sessions));
  }

  static SslHandler newHandler(TlsContexts tls, ByteBufAllocator allocator) {
    SslHandler handler = tls.newHandler(allocator);
    handler.setHandshakeTimeout(HANDSHAKE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return handler;
  }
}
