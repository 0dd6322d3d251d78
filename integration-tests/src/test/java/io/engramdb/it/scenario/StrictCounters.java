package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster client that increments counters in turn. It follows MOVED, and fails on any other
 * error, a broken connection or a wrong count. One thread at a time.
 */
@NullMarked
final class StrictCounters implements AutoCloseable {
  static final int KEYS = 12;

  private static final int MAX_REDIRECTS = 5;

  private final int[] ports = new int[KEYS];
  private final Map<Integer, RespClient> connections = new HashMap<>();
  private int calls;

  StrictCounters(int seedPort) {
    Arrays.fill(ports, seedPort);
  }

  void increment() throws IOException {
    int key = calls % KEYS;
    Reply reply = send(key);
    for (int i = 0; i < MAX_REDIRECTS && reply.text().startsWith("MOVED "); i++) {
      // A former primary closes a connection after its first redirection.
      connection(ports[key]).close();
      connections.remove(ports[key]);
      ports[key] = Integer.parseInt(reply.text().substring(reply.text().lastIndexOf(':') + 1));
      reply = send(key);
    }
    assertEquals(Integer.toString(calls / KEYS + 1), reply.text());
    calls++;
  }

  private Reply send(int key) throws IOException {
    return connection(ports[key]).call("INCR", "counter:" + key);
  }

  private RespClient connection(int port) throws IOException {
    RespClient client = connections.get(port);
    if (client == null) {
      client = RespClient.connect(Endpoint.plain(port), Cluster.HEAL_LIMIT);
      connections.put(port, client);
    }
    return client;
  }

  @Override
  public void close() {
    System.out.println(calls + " increments succeeded");
    connections.values().forEach(RespClient::close);
  }
}
