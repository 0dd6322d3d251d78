package io.engramdb.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.NullMarked;

/** Switches a connection to TLS if its first byte starts a handshake, then leaves the pipeline. */
@NullMarked
final class TlsDetector extends ChannelInboundHandlerAdapter {
  /** The type of a TLS handshake record. No RESP request and no command name starts with it. */
  private static final byte HANDSHAKE = 0x16;

  private final TlsContexts tls;

  TlsDetector(TlsContexts tls) {
    this.tls = tls;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (bytes.isReadable()) {
      if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
        context
            .pipeline()
            .addAfter(context.name(), null, ConnectionInitializer.newHandler(tls, context.alloc()));
      }
      context.pipeline().remove(this);
    }
    context.fireChannelRead(message);
  }
}
