package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.SharedPort.Rank;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers on real sockets, with a clock that the test advances. */
class SharedPortTest {
  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one());
  private long nowNanos;

  private final class Node implements AutoCloseable {
    final LocalServer server;
    final SharedPort port;

    Node(String name, TransportChoice transport) throws Exception {
      server = new LocalServer(transport, UserRegistry.open(), ConnectionLimits.DEFAULT, null);
      port = new SharedPort(server.server, address, 511, null, false, nowNanos);
      try (RespSocket client = new RespSocket(server.port)) {
        client.ask("SET name " + name);
      }
    }

    void update(Rank rank) throws IOException {
      update(rank, Set.of(server.port));
    }

    void update(Rank rank, Set<Integer> nodePorts) throws IOException {
      nowNanos += TimeUnit.SECONDS.toNanos(5);
      port.update(new SharedPort.Standing(rank, nodePorts), nowNanos);
      awaitLoop();
    }

    /** NIO releases a closed socket in the next iteration of its event loop. */
    void awaitLoop() throws IOException {
      try (RespSocket client = new RespSocket(server.port)) {
        client.ask("PING");
      }
    }

    @Override
    public void close() throws Exception {
      port.close();
      server.close();
    }
  }

  static Stream<TransportChoice> transports() {
    return Stream.of(TransportChoice.values()).filter(TransportChoice::isAvailable);
  }

  @ParameterizedTest
  @MethodSource("transports")
  void otherNodesListenOnlyWhileNoPreferredOneDoes(TransportChoice transport) throws Exception {
    try (Node a = new Node("a", transport);
        Node b = new Node("b", transport)) {
      a.update(Rank.PREFERRED);
      b.update(Rank.LOADING);
      b.update(Rank.STANDBY);
      assertEquals("a", answering());
      b.update(Rank.PREFERRED);
      assertEquals("ab", answering());
      b.update(Rank.STANDBY);
      assertEquals("a", answering());

      try (RespSocket ofFormerPrimary = new RespSocket(address.getPort())) {
        ofFormerPrimary.ask("PING");
        a.update(Rank.STANDBY);
        assertEquals("a", answering());
        b.update(Rank.PREFERRED);
        a.update(Rank.STANDBY);
        assertEquals("b", answering());
        assertTrue(ofFormerPrimary.ask("PING").contains("PONG"));
      }

      b.port.close();
      b.awaitLoop();
      assertThrows(ConnectException.class, this::answering);
      a.update(Rank.STANDBY);
      try (RespSocket ofStandby = new RespSocket(address.getPort())) {
        ofStandby.ask("PING");
        b.update(Rank.PREFERRED);
        a.update(Rank.STANDBY);
        assertEquals("", ofStandby.rest());
      }
    }
  }

  /** All sockets are in this process, which is foreign if it has no port of a known node. */
  @Test
  void aForeignListenerIsNotJoinedAndIsReported() throws Exception {
    try (Node node = new Node("a", TransportChoice.best())) {
      try (ServerSocket _ = foreignListener()) {
        node.update(Rank.PREFERRED, Set.of());
        assertTrue(String.valueOf(node.port.problem()).contains("stays off"));
        assertEquals(1, new PortListeners(address).census(Set.of()).foreign());
      }
      node.update(Rank.PREFERRED);
      node.update(Rank.PREFERRED);
      assertNull(node.port.problem());
      try (ServerSocket _ = foreignListener()) {
        node.update(Rank.PREFERRED, Set.of());
        assertTrue(String.valueOf(node.port.problem()).contains("takes connections"));
      }
      assertEquals("a", answering());
    }
  }

  private ServerSocket foreignListener() throws IOException {
    ServerSocket socket = new ServerSocket();
    socket.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(address);
    return socket;
  }

  /** Returns the names of the nodes that new connections reach. */
  private String answering() throws IOException {
    Set<String> names = new TreeSet<>();
    for (int i = 0; i < 40; i++) {
      try (RespSocket client = new RespSocket(address.getPort())) {
        names.add(client.ask("GET name").replaceAll("[^ab]", ""));
      }
    }
    return String.join("", names);
  }
}
