package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Addresses that change while the node runs, and its Unix socket. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@SharedFixture
@Tag("cluster")
class ClientPortsTest {
  @TempDir static Path directory;

  private static Path file;
  private static LoneNode node;

  @BeforeAll
  static void start() throws Exception {
    file = directory.resolve("socket");
    node = new LoneNode(directory, "--unixsocket", file.toString(), "--unixsocketperm", "700");
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
    assertFalse(Files.exists(file));
  }

  private static void assertServed(int port) throws IOException {
    try (RespSocket client = new RespSocket(port)) {
      assertEquals("+PONG|", client.ask("PING"));
    }
  }

  @Test
  void thePortChangesAndConnectionsStay() throws Exception {
    int other;
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      other = taken.getLocalPort();
      String refused = node.client.ask("CONFIG SET maxmemory 1gb port " + other);
      assertEquals(
          "-ERR CONFIG SET failed (possibly related to argument 'port') - Unable to listen on this"
              + " port. Check server logs.|",
          refused);
    }
    assertEquals("*2|$9|maxmemory|$1|0|", node.client.ask("CONFIG GET maxmemory"));
    assertServed(node.port);
    assertEquals("+OK|", node.client.ask("CONFIG SET port " + other));
    assertServed(other);
    assertThrows(IOException.class, () -> new RespSocket(node.port).close());
    assertEquals("+OK|", node.client.ask("CONFIG SET port " + node.port));
    assertServed(node.port);
  }

  @Test
  void theAddressChangesOnTheSamePort() throws Exception {
    assertEquals("+OK|", node.client.ask("CONFIG SET bind *"));
    assertServed(node.port);
    assertEquals("+OK|", node.client.ask("CONFIG SET bind \"\""));
    assertThrows(IOException.class, () -> new RespSocket(node.port).close());
    assertEquals("+OK|", node.client.ask("CONFIG SET bind 127.0.0.1"));
    assertEquals(
        "-ERR CONFIG SET failed (possibly related to argument 'bind') - Failed to bind to specified"
            + " addresses.|",
        node.client.ask("CONFIG SET bind 192.0.2.1"));
    assertServed(node.port);
  }

  @Test
  void aUnixSocketIsServed() throws Exception {
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      client.connect(UnixDomainSocketAddress.of(file));
      client.write(ByteBuffer.wrap("CLIENT INFO\r\n".getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer reply = ByteBuffer.allocate(1024);
      do {
        assertTrue(client.read(reply) > 0);
      } while (!new String(reply.array(), 0, reply.position(), StandardCharsets.US_ASCII)
          .endsWith("\r\n"));
      String line = new String(reply.array(), 0, reply.position(), StandardCharsets.US_ASCII);
      assertTrue(line.contains(" addr=" + file + ":0 laddr=" + file + ":0 "), line);
      assertTrue(line.contains(" flags=U "), line);
    }
  }
}
