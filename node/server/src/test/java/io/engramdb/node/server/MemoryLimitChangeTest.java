package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class MemoryLimitChangeTest {
  @Test
  void evictionFollowsTheOutcomeOfTheWholeCommand(@TempDir Path directory) throws Exception {
    try (LoneNode node = new LoneNode(directory, "--maxmemory-policy", "allkeys-lru");
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      node.client.ask("SETRANGE key 1000000 x");

      String refused = node.client.ask("CONFIG SET maxmemory 500kb port " + taken.getLocalPort());
      assertTrue(refused.startsWith("-ERR"), refused);
      assertEquals(":1|", node.client.ask("DBSIZE"));

      assertEquals(
          "+OK|", node.client.ask("CONFIG SET maxmemory 500kb maxmemory-policy noeviction"));
      assertEquals(":1|", node.client.ask("DBSIZE"));

      assertEquals("+OK|", node.client.ask("CONFIG SET maxmemory-policy allkeys-lru"));
      assertEquals(":0|", node.client.ask("DBSIZE"));
    }
  }
}
