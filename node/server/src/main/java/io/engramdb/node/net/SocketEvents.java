package io.engramdb.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The end of a client's pipeline, which passes the channel's events to a listener. */
@NullMarked
final class SocketEvents extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(SocketEvents.class);

  private final ClientSocket.Listener listener;

  SocketEvents(ClientSocket.Listener listener) {
    this.listener = listener;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (context.pipeline().get(SslHandler.class) == null) {
      listener.opened();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    listener.received((ByteBuf) message);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      listener.writable();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        listener.opened();
      } else {
        LOG.info(
            "TLS handshake with {} failed: {}",
            SocketAddresses.remote(context.channel()),
            TlsContexts.causes(handshake.cause()));
        var _ = context.close();
      }
    } else if (event instanceof ChannelInputShutdownEvent
        || event instanceof SslCloseCompletionEvent) {
      listener.inputEnded();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    listener.failed(cause);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    listener.closed();
  }

  /** A channel that never became active ends only here. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    listener.closed();
  }
}
