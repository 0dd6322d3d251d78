package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats the connection tests with the sockets on an I/O thread. */
@Tag("long")
@SuppressWarnings("ClassCanBeStatic") // JUnit runs only inner classes.
class IoThreadsTest {
  @BeforeAll
  static void useAnIoThread() {
    LocalServer.ioThreads = 2;
  }

  @AfterAll
  static void useTheShardThread() {
    LocalServer.ioThreads = 1;
  }

  private static List<Thread> ioThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("client-io"))
        .toList();
  }

  @Test
  void theDefaultFollowsTheProcessorsOfAShard() {
    assertEquals(
        List.of(1, 1, 1, 1, 2, 4, 8),
        Stream.of(0, 1, 2, 3, 4, 8, 64).map(IoThreads::defaultCount).toList());
  }

  @Test
  void aChangeAppliesToNewConnectionsAndTheThreadsEndWithTheServer() throws Exception {
    List<Thread> before = ioThreads();
    List<Thread> started;
    try (LocalServer local = new LocalServer()) {
      List<RespSocket> clients = new ArrayList<>();
      for (int count : List.of(4, 4, 4, 4, 2, 1, 3)) {
        local.server.ioThreads().setCount(count);
        clients.add(local.connect());
        assertEquals("+PONG|", clients.getLast().ask("ping"));
      }
      int sum = 0;
      for (RespSocket client : clients) {
        sum++;
        assertEquals(":" + sum + "|", client.ask("incr n"));
        client.close();
      }
      started = ioThreads().stream().filter(thread -> !before.contains(thread)).toList();
      assertEquals(3, started.size());
    }
    for (Thread thread : started) {
      assertTrue(thread.join(Duration.ofSeconds(30)));
    }
  }

  @Nested
  class AclCases extends AclTest {}

  @Nested
  class TrackingCases extends TrackingTest {}

  @Nested
  class ScriptRefusalsCases extends ScriptRefusalsTest {}

  @Nested
  class KeyspaceEventsCases extends KeyspaceEventsTest {}

  @Nested
  class AsyncConnectionCases extends AsyncConnectionTest {}

  @Nested
  class ClientMemoryCases extends ClientMemoryTest {}

  @Nested
  class PauseCases extends PauseTest {}

  @Nested
  class BlockingScriptCases extends BlockingScriptTest {}

  @Nested
  class PubSubCases extends PubSubTest {}

  @Nested
  class ConnectionCommandsCases extends ConnectionCommandsTest {}

  @Nested
  class RefusedWritesCases extends RefusedWritesTest {}

  @Nested
  class BusyScriptCases extends BusyScriptTest {}

  @Nested
  class BlockedClientsCases extends BlockedClientsTest {}

  @Nested
  class SharedPortCases extends SharedPortTest {}

  @Nested
  class ClientSocketsCases extends ClientSocketsTest {}

  @Nested
  class TlsCases extends TlsTest {}

  @Nested
  class ReadAheadCases extends ReadAheadTest {}

  @Nested
  class RespServerCases extends RespServerTest {}

  @Nested
  class RequestMemoryCases extends RequestMemoryTest {}

  @Nested
  class FullCacheCases extends FullCacheTest {
    FullCacheCases() throws Exception {}
  }
}
