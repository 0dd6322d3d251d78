package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoEventLoopGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PollingLoopTest {
  static Stream<TransportChoice> transports() {
    return Stream.of(TransportChoice.values()).filter(TransportChoice::isAvailable);
  }

  @ParameterizedTest
  @MethodSource("transports")
  void aShutdownThatBeginsDuringATaskClosesTheConnections(TransportChoice transport)
      throws Exception {
    IoEventLoopGroup loop = transport.newLoop("test");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var _ =
          new Bootstrap()
              .group(loop)
              .channel(transport.socketChannel())
              .handler(new ChannelInboundHandlerAdapter())
              .connect(server.getLocalSocketAddress())
              .sync();
      try (Socket peer = server.accept()) {
        peer.setSoTimeout(5_000);
        loop.execute(
            () -> {
              var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            });
        assertEquals(-1, peer.getInputStream().read());
      }
    } finally {
      var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
