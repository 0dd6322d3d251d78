package io.engramdb.node.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.security.UserRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class ClientSocketsTest {
  private static final int QUIET_MS = 300;
  private static final int LIMIT_MS = 10_000;

  /** Containers often forbid io_uring. */
  static Stream<TransportChoice> nativeTransports() {
    return Stream.of(TransportChoice.IO_URING, TransportChoice.EPOLL)
        .filter(TransportChoice::isAvailable);
  }

  @ParameterizedTest
  @MethodSource("nativeTransports")
  void releasesAClientThatIsBlockedInAWrite(TransportChoice transport) throws Exception {
    CompletableFuture<Void> stuck = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (LocalServer local =
            new LocalServer(transport, UserRegistry.open(), ConnectionLimits.DEFAULT, null);
        SocketChannel client =
            SocketChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), local.port));
        Selector writable = Selector.open()) {
      local.roundTrip();
      client.configureBlocking(false).register(writable, SelectionKey.OP_WRITE);
      local.server.schedule(
          () -> {
            stuck.complete(null);
            resumed.join();
          },
          0);
      try {
        stuck.get(10, SECONDS);
        ByteBuffer requests = StandardCharsets.US_ASCII.encode("PING\r\n".repeat(10_000));
        while (writable.select(_ -> {}, QUIET_MS) > 0) {
          client.write(requests.hasRemaining() ? requests : requests.rewind());
        }

        local.server.sockets().disconnectAll();

        assertEquals(1, writable.select(_ -> {}, LIMIT_MS), "the client is released");
        assertThrows(IOException.class, () -> client.write(requests.rewind()));
      } finally {
        resumed.complete(null);
      }
      try (RespSocket next = local.connect()) {
        assertEquals("+PONG|", next.ask("ping"));
      }
    }
  }
}
