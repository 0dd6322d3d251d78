package io.engramdb.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A socket that is used on its own event loop. */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // Failures reach the channel's handlers.
record DirectSocket(Channel channel) implements ClientSocket {
  @Override
  public void write(ByteBuf bytes) {
    channel.write(bytes, channel.voidPromise());
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public long pendingBytes() {
    ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
    return outbound == null ? 0 : outbound.totalPendingWriteBytes();
  }

  @Override
  public void setReading(boolean wanted) {
    channel.config().setAutoRead(wanted);
  }

  @Override
  public void whenSent(Consumer<Boolean> done) {
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> done.accept(sent.isSuccess()));
  }

  @Override
  public void shutdownOutput() {
    if (channel instanceof DuplexChannel duplex) {
      SslHandler tls = channel.pipeline().get(SslHandler.class);
      if (tls == null) {
        duplex.shutdownOutput();
      } else {
        // Without close_notify, a TLS client reports a truncated stream.
        tls.closeOutbound().addListener(_ -> duplex.shutdownOutput());
      }
    }
  }

  @Override
  public void close() {
    channel.close();
  }
}
