package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.TestPlane;
import io.engramdb.testing.SharedFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The key browser, the slow log and the metrics against a real node. */
@SharedFixture
@Tag("long")
class NodeQueriesIT {
  private static final Map<String, String> CLUSTER = Map.of("ClusterName", "shop");

  private static TestPlane plane;
  private static ConsoleClient console;
  private static Jedis redis;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    plane = TestPlane.start(directory);
    console = new ConsoleClient(plane).signedIn(plane.keyId(), plane.secret());
    plane.createCluster("shop", "");
    plane.awaitCluster("shop", "available");
    redis = plane.manager("shop");
  }

  @AfterAll
  static void stop() throws Exception {
    try (Jedis _ = redis) {
      plane.close();
    }
  }

  @Test
  void pagesThroughKeysAndEveryCollectionType() throws Exception {
    redis.eval(
        """
        for i = 1, 650 do
          redis.call('set', '{a}key' .. i, i)
          redis.call('rpush', '{a}list', i)
          redis.call('hset', '{a}hash', 'field' .. i, i)
          redis.call('sadd', '{a}set', i)
          redis.call('zadd', '{a}zset', i, 'member' .. i)
          redis.call('xadd', '{a}stream', '*', 'field', i)
        end
        """,
        1,
        "a");
    assertEquals(650, new HashSet<>(allPages("ScanKeys", scan("{a}key*"), "Keys")).size());
    for (String type : List.of("list", "hash", "set", "zset", "stream")) {
      assertTrue(console.call("ReadKey", read("{a}" + type)).path("Rows").size() < 300, type);
      List<Integer> values =
          allPages("ReadKey", read("{a}" + type), "Rows").stream()
              .map(row -> Integer.valueOf(text(row.get(row.size() - 1))))
              .sorted()
              .toList();
      assertEquals(IntStream.rangeClosed(1, 650).boxed().toList(), values, type);
    }
  }

  @Test
  void preservesBinaryKeysAndValues() throws Exception {
    String key = "binary\377\0\r\n../<b>";
    String value = key.repeat(3000);
    redis.set(key.getBytes(ISO_8859_1), value.getBytes(ISO_8859_1));
    assertEquals(key, text(allPages("ScanKeys", scan("binary*"), "Keys").getFirst().path("Name")));
    assertEquals(
        value,
        allPages("ReadKey", read(key), "Rows").stream()
            .map(row -> text(row.get(0)))
            .collect(Collectors.joining()));
  }

  @Test
  void truncatesHugeElementsAndNames() throws Exception {
    redis.rpush("huge", "x".repeat(10 << 20), "last");
    List<JsonNode> rows = allPages("ReadKey", read("huge"), "Rows");
    assertEquals(10 << 20, rows.getFirst().at("/1/Length").asInt());
    assertEquals("x".repeat(NodeConnection.MAX_STRING_BYTES), text(rows.getFirst().get(1)));
    assertEquals("last", text(rows.getLast().get(1)));
    redis.set("long".repeat(10_000), "");
    JsonNode key = allPages("ScanKeys", scan("long*"), "Keys").getFirst();
    assertEquals(40_000, key.at("/Name/Length").asInt());
    assertFalse(key.has("Type"));
  }

  @Test
  void onlyAdministratorsReadLogsAndOnlyOfTheClustersNodes() throws Exception {
    Map<String, String> node = Map.of("ClusterName", "shop", "NodeName", "shop-0001-001");
    assertFalse(console.call("ReadNodeLog", node).path("Lines").isEmpty());
    assertEquals(403, console.signedIn(console.createReadOnlyKey()).status("ReadNodeLog", node));
    for (String action : List.of("ReadNodeLog", "DescribeNode", "DescribeMetricHistory")) {
      assertEquals(400, console.status(action, Map.of("ClusterName", "shop", "NodeName", "../..")));
    }
    for (int minutes : new int[] {0, 10_081}) {
      Map<String, ?> range = Map.of("ClusterName", "shop", "Duration", minutes);
      assertEquals(400, console.status("DescribeMetricHistory", range));
    }
  }

  @Test
  void refusesBadRequests() throws Exception {
    assertEquals(404, console.status("ReadKey", read("missing")));
    assertEquals(
        400, console.status("ReadKey", Map.of("ClusterName", "shop", "Shard", "0001", "Key", "?")));
    assertEquals(
        400,
        console.status(
            "ScanKeys", Map.of("ClusterName", "shop", "Pattern", "*", "NextToken", "x")));
    assertEquals(400, console.status("DescribeMetrics", Map.of("ClusterName", "../shop")));
  }

  @Test
  void readOnlyKeySeesNoData() throws Exception {
    ConsoleClient reader = console.signedIn(console.createReadOnlyKey());
    redis.eval("for i = 1, 2e7 do end", 1, "private");
    String argument = Excerpt.of("private").base64();
    assertTrue(console.call("DescribeSlowLog", CLUSTER).toString().contains(argument));
    assertFalse(reader.call("DescribeSlowLog", CLUSTER).toString().contains(argument));
    assertEquals(403, reader.status("ScanKeys", scan("*")));
    assertEquals(403, reader.status("ReadKey", read("private")));
  }

  @Test
  void countsOnlyTheCommandsOfApplications() throws Exception {
    JsonNode before = console.call("DescribeMetrics", CLUSTER).at("/Results/0");
    redis.set("counted", "1");
    redis.mget("counted", "{counted}missing");
    JsonNode after = console.call("DescribeMetrics", CLUSTER).at("/Results/0");
    Map.of("Commands", 2L, "Hits", 1L, "Misses", 1L)
        .forEach(
            (counter, increase) ->
                assertEquals(
                    increase,
                    after.path(counter).asLong() - before.path(counter).asLong(),
                    counter));
    assertTrue(after.path("CommitMicros").asLong() > before.path("CommitMicros").asLong());
  }

  @Test
  void hasNoHistoryWithoutAnArchive() throws Exception {
    assertEquals("{}", console.call("DescribeKeyHistory", read("any")).toString());
    assertEquals(400, console.status("RestoreKey", read("any")));
  }

  private static Map<String, String> scan(String pattern) {
    return Map.of("ClusterName", "shop", "Pattern", pattern);
  }

  private static Map<String, String> read(String key) {
    return Map.of(
        "ClusterName",
        "shop",
        "Shard",
        "0001",
        "Key",
        Base64.getEncoder().encodeToString(key.getBytes(ISO_8859_1)));
  }

  private static List<JsonNode> allPages(String action, Map<String, String> first, String member)
      throws Exception {
    Map<String, String> request = new HashMap<>(first);
    List<JsonNode> items = new ArrayList<>();
    do {
      JsonNode page = console.call(action, request);
      page.path(member).forEach(items::add);
      request.put("NextToken", page.path("NextToken").textValue());
    } while (request.get("NextToken") != null);
    return items;
  }

  private static String text(JsonNode excerpt) {
    return new String(Base64.getDecoder().decode(excerpt.path("Base64").asText()), ISO_8859_1);
  }
}
