package io.engramdb.txlog.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class WireLoopTest {
  @Test
  void aShutdownThatBeginsDuringATaskClosesTheConnections() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        WireLoop loop = new WireLoop("test")) {
      var _ =
          new Bootstrap()
              .group(loop.group())
              .channel(WireLoop.channelType())
              .handler(new ChannelInboundHandlerAdapter())
              .connect(server.getLocalSocketAddress())
              .sync();
      try (Socket peer = server.accept()) {
        peer.setSoTimeout(5_000);
        loop.execute(loop::close);
        assertEquals(-1, peer.getInputStream().read());
      }
    }
  }
}
