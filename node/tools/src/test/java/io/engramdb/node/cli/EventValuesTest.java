package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.consumer.ChangeClient;
import io.engramdb.node.consumer.NodeConnections;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.TestCluster;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The values of {@code engram changes --values}, from a real node. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class EventValuesTest {
  private static final int LIMIT = 16 << 20;

  private TestCluster cluster;
  private RespClient admin;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 1);
    cluster.start(0, List.of(0));
    cluster.await(0, "MODULE LIST", "ReJSON");
    admin = RespClient.connect(address(), 30_000);
  }

  @BeforeEach
  void empty() throws IOException {
    run("FLUSHALL; ACL SETUSER reader reset on nopass +@all ~*; SET small 1");
  }

  @AfterAll
  void stop() throws IOException {
    admin.close();
    cluster.close();
  }

  @Test
  void aLargeValueOfAnyTypeIsOmittedWithoutBeingRead() throws IOException {
    run(
        ("SET s V PXAT 4000000000000; RPUSH l V; SADD set V; ZADD z 1 V; HSET h f V; XADD x * f V;"
                + " JSON.SET j $ \"V\"; BF.RESERVE b 0.01 10000; CONFIG RESETSTAT")
            .replace(" V", " " + noise(5000))
            .replace("\"V\"", "\"" + noise(5000) + "\""));
    List<Map<?, ?>> values = values(4000, "s l set z h x j b small absent");
    assertEquals(
        "[string, list, set, zset, hash, stream, ReJSON-RL, MBbloom--, string, none]",
        field(values, "type"));
    assertEquals("[" + "true, ".repeat(8) + "null, null]", field(values, "value_omitted"));
    assertEquals(4000000000000L, values.getFirst().get("expireAtMs"));
    assertTrue(("" + admin.call("INFO", "commandstats")).contains("cmdstat_dump:calls=2,"));
    assertFalse(field(values(LIMIT, "s l set z h x j b"), "value_omitted").contains("true"));
  }

  @Test
  void theLimitHoldsForAUserWhoMayNotMeasure() throws IOException {
    run("ACL SETUSER reader -@all +dump +pexpiretime +select +client|capa");
    run("SET long " + noise(5000) + "; SETRANGE compressible 100000 x");
    assertEquals(
        "[true, true, null]", field(values(4000, "long compressible small"), "value_omitted"));
  }

  @Test
  void aDeniedKeyIsOmittedButADeniedCommandIsAnError() throws IOException {
    run("SET secret 1; ACL SETUSER reader resetkeys ~small");
    assertEquals(
        "[NOPERM No permissions to access a key, null]",
        field(values(LIMIT, "secret small"), "reason"));
    run("ACL SETUSER reader -dump");
    assertThrows(RespClient.ErrorReply.class, () -> values(LIMIT, "small"));
  }

  @Test
  void aValueThatEndsTheConnectionIsOmitted() throws IOException {
    run("SET long " + noise(1 << 20));
    admin.call("CONFIG", "SET", "client-output-buffer-limit", "normal 256kb 0 0");
    try {
      assertEquals("[null, true, null]", field(values(LIMIT, "small long no"), "value_omitted"));
    } finally {
      admin.call("CONFIG", "SET", "client-output-buffer-limit", "normal 0 0 0");
    }
  }

  @Test
  void theValuesInMemoryAreBounded() throws IOException {
    List<String> keys = IntStream.range(0, 6).mapToObj(i -> "k" + i).toList();
    // A value counts in whole regions of the heap, so this size counts alike for all their sizes.
    int valueBytes = (16 << 20) - 1024;
    for (String key : keys) {
      run("SETRANGE " + key + " " + valueBytes + " x");
    }
    List<Map<String, Object>> events = new ArrayList<>();
    keys.forEach(key -> events.add(event(key)));
    events.add(event(String.join(" ", keys)));
    try (NodeConnections nodes = connections()) {
      EventValues groups = new EventValues(client(nodes), events, 18 << 20);
      assertEquals(4, groups.nextGroup().size());
      assertEquals(2, groups.nextGroup().size());
      assertEquals(
          "[null, null, null, null, true, true]",
          field(valuesOf(groups.nextGroup().getFirst()), "value_omitted"));
      assertEquals(List.of(), groups.nextGroup());
    }
  }

  private List<Map<?, ?>> values(int maxBytes, String keys) throws IOException {
    try (NodeConnections nodes = connections()) {
      return valuesOf(
          new EventValues(client(nodes), List.of(event(keys)), maxBytes).nextGroup().getFirst());
    }
  }

  private static Map<String, Object> event(String keys) {
    return Map.of("keys", Arrays.stream(keys.split(" ")).map(key -> key.getBytes(UTF_8)).toList());
  }

  private static List<Map<?, ?>> valuesOf(Map<String, Object> event) {
    List<?> values = (List<?>) requireNonNull(event.get("values"));
    return values.stream().<Map<?, ?>>map(value -> (Map<?, ?>) value).toList();
  }

  private static String field(List<Map<?, ?>> values, String name) {
    return values.stream().map(value -> "" + value.get(name)).toList().toString();
  }

  private static String noise(int length) {
    byte[] bytes = new byte[length / 2];
    new Random(1).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private void run(String commands) throws IOException {
    for (String command : commands.split("; ", -1)) {
      admin.ask(command.split(" "));
    }
  }

  private ServerAddress address() {
    return new ServerAddress("127.0.0.1", cluster.node(0).port, false, null, null, null);
  }

  private NodeConnections connections() {
    ServerAddress login =
        new ServerAddress("127.0.0.1", cluster.node(0).port, false, null, "reader", "any");
    return new NodeConnections(() -> List.of(login), null);
  }

  private static ChangeClient client(NodeConnections nodes) {
    return new ChangeClient(nodes, Duration.ofSeconds(30), _ -> {});
  }
}
