package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SharedCluster;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A scan that moves between processes, each with its own hash secret, misses no element. */
@SharedCluster.Wants(SharedCluster.Kind.OPEN)
@Tag("cluster")
class ScanScenario {
  private static final int ELEMENTS = 2000;
  private static final String FILL =
      """
      for i = 1, ARGV[1] do
        local element = '{s}e' .. i
        redis.call('set', element, 1)
        redis.call('hset', '{s}hash', element, 1)
        redis.call('sadd', '{s}set', element)
        redis.call('zadd', '{s}zset', 1, element)
      end
      return redis.status_reply('OK')
      """;

  private final List<Scan> scans =
      Stream.of("SCAN", "HSCAN {s}hash", "SSCAN {s}set", "ZSCAN {s}zset").map(Scan::new).toList();

  @Test
  void continuesAfterAFailover(Cluster cluster) throws IOException {
    int primary = fill(cluster);
    try (RespClient client = cluster.connect(primary)) {
      for (Scan scan : scans) {
        while (scan.elements.size() < ELEMENTS / 2) {
          assertFalse(scan.nextPageIsLast(client));
        }
      }
      client.call("FAILOVER").orFail();
    }
    try (RespClient client = cluster.connect(cluster.awaitWritable(cluster.othersThan(primary)))) {
      for (Scan scan : scans) {
        scan.finish(List.of(client));
      }
    }
  }

  @Test
  void alternatesBetweenReplicas(Cluster cluster) throws IOException {
    List<Integer> replicas = cluster.othersThan(fill(cluster));
    try (RespClient first = cluster.connect(replicas.get(0));
        RespClient second = cluster.connect(replicas.get(1))) {
      for (RespClient client : List.of(first, second)) {
        client.call("READONLY").orFail();
        Await.until(
            "the replica has the data",
            Cluster.HEAL_LIMIT,
            () -> client.call("EXISTS", marker()).text().equals("1"));
      }
      for (Scan scan : scans) {
        scan.finish(List.of(first, second));
      }
    }
  }

  @Test
  void aScriptCanKeepTheCursorAsANumber(Cluster cluster) throws IOException {
    String script =
        """
        local cursor, count = 0, 0
        repeat
          local page = redis.call('sscan', KEYS[1], cursor)
          cursor, count = tonumber(page[1]), count + #page[2]
        until cursor == 0
        return count
        """;
    try (RespClient client = cluster.connect(fill(cluster))) {
      assertEquals(ELEMENTS, client.call("EVAL", script, "1", "{s}set").number());
    }
  }

  /** Returns the primary's port. */
  private int fill(Cluster cluster) throws IOException {
    int primary = cluster.awaitWritable();
    try (RespClient client = cluster.connect(primary)) {
      client.call("EVAL", FILL, "1", "{s}", "" + ELEMENTS).orFail();
      client.call("SET", marker(), "1").orFail();
    }
    return primary;
  }

  /** Distinguishes this test's data from what a lagging replica holds of the previous test. */
  private String marker() {
    return "filled:" + hashCode();
  }

  private static final class Scan {
    private final String command;
    private final Set<String> elements = new HashSet<>();
    private String cursor = "0";

    Scan(String command) {
      this.command = command;
    }

    boolean nextPageIsLast(RespClient client) throws IOException {
      List<Reply> page = client.call((command + " " + cursor + " COUNT 50").split(" ", -1)).items();
      cursor = page.get(0).text();
      page.get(1).texts().stream().filter(text -> text.startsWith("{s}e")).forEach(elements::add);
      return cursor.equals("0");
    }

    void finish(List<RespClient> clients) throws IOException {
      for (int call = 0; !nextPageIsLast(clients.get(call % clients.size())); call++) {
        assertTrue(call < ELEMENTS, command + " does not end");
      }
      assertEquals(ELEMENTS, elements.size(), command);
    }
  }
}
