package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoEventLoopGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@NullMarked
class KernelBuffersTest {
  static Stream<TransportChoice> transports() {
    return Stream.of(TransportChoice.values()).filter(TransportChoice::isAvailable);
  }

  private static int receiveBytesAfter(Channel channel, Runnable change) throws Exception {
    channel.eventLoop().submit(change).get();
    return channel.config().getOption(ChannelOption.SO_RCVBUF);
  }

  @ParameterizedTest
  @MethodSource("transports")
  void aBoundCanBeLiftedAndSetAgain(TransportChoice transport) throws Exception {
    IoEventLoopGroup loop = transport.newLoop("buffers");
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(transport.socketChannel())
              .handler(new ChannelInboundHandlerAdapter())
              .connect(peer.getLocalSocketAddress())
              .sync()
              .channel();
      KernelBuffers buffers = KernelBuffers.ofLink(channel);
      assertTrue(buffers.roundTripNanos() > 0);
      int bounded = receiveBytesAfter(channel, buffers::boundBuffer);
      assertTrue(bounded <= 128 << 10, bounded + " bytes");
      assertTrue(
          receiveBytesAfter(channel, buffers::releaseBuffer) > bounded
              || channel.config().getOption(KernelBuffers.BUFFER_LOCK) == 0);
      assertEquals(bounded, receiveBytesAfter(channel, buffers::boundBuffer));
      channel.close().sync();
      buffers.releaseBuffer();
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
