package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.LoneMember;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A stuck shard thread causes a failover. Nodes start without {@code up} to allow DEBUG SLEEP. */
@Tag("long")
@Isolated
class StallScenario {
  private static final Duration LIMIT = Cluster.HEAL_LIMIT;
  private static final String RESIGNED = "transferring leadership";

  private final int firstPort = FreePorts.consecutive(3);
  private final List<Integer> ports = List.of(firstPort, firstPort + 1, firstPort + 2);
  private final Map<Integer, LoneMember> nodes = new HashMap<>();

  @TempDir Path directory;

  @BeforeEach
  void start() throws IOException {
    StringBuilder common =
        new StringBuilder(String.format(Locale.ROOT, "cluster-id c%039d\nshard-id 5%039d\n", 1, 2));
    common.append("bind 127.0.0.1\ncluster-enabled yes\nenable-debug-command yes\n");
    common.append("election-timeout-min-ms 1000\nelection-timeout-max-ms 2000\n");
    common.append("watchdog-timeout-ms 5000\n");
    for (int port : ports) {
      common.append(
          String.format(
              Locale.ROOT, "shard-member n%1$d zone=z%1$d role=data node-id=%1$040d", port));
      common.append(
          String.format(
              Locale.ROOT, " client=127.0.0.1:%d log=127.0.0.1:%d\n", port, port + 10_000));
    }
    for (int port : ports) {
      Path home = Files.createDirectory(directory.resolve("n" + port));
      String own =
          String.format(Locale.ROOT, "node-name n%d\nport %d\ndir \"%s\"\n", port, port, home);
      Path file = Files.writeString(home.resolve("engram.conf"), common + own);
      Path output = directory.resolve(port + ".log");
      nodes.put(
          port,
          LoneMember.start(output, "256m", Map.of(), "node", file + "", "--log-create", "yes"));
    }
  }

  @AfterEach
  void stop() throws IOException {
    nodes.values().forEach(LoneMember::close);
    for (LoneMember node : nodes.values()) {
      node.output()
          .lines()
          .filter(line -> line.contains("ERROR") || line.contains(RESIGNED))
          .forEach(System.out::println);
    }
  }

  /** The steps share one cluster, and each leaves more of it stuck. */
  @Test
  void onlyAStuckThreadLosesLeadership() throws Exception {
    int first = awaitPrimary(ports);
    slowCommandsKeepLeadership(first);
    int second = stuckPrimaryIsReplacedAndRejoins(first);
    stuckReplicaDoesNotStayLeader(second, first);
    processExitsIfConfigured(awaitPrimary(without(first)));
  }

  private void slowCommandsKeepLeadership(int primary) throws Exception {
    assertEquals("OK", call(primary, "DEBUG", "SLEEP", "3"));
    assertEquals("OK", call(primary, "EVAL", "return 'OK'", "0"));
    configure(primary, "busy-reply-threshold", 100);
    configure(primary, "stall-timeout-ms", 1500);
    try (RespClient script = send(primary, "EVAL", "while true do end", "0")) {
      Await.until("the script is busy", LIMIT, () -> call(primary, "PING").startsWith("BUSY"));
      Await.passes(Duration.ofSeconds(2));
      assertEquals("OK", call(primary, "SCRIPT", "KILL"));
      assertTrue(script.receive().isError());
    }
    assertFalse(nodes.get(primary).output().contains("is stuck"));
    assertEquals("OK", call(primary, "SET", "key", "acknowledged"));
  }

  private int stuckPrimaryIsReplacedAndRejoins(int stuck) throws Exception {
    try (RespClient client = connect(stuck)) {
      client.call("MULTI").orFail();
      assertEquals("QUEUED", client.call("SET", "key", "unacknowledged").text());
      assertEquals("QUEUED", client.call("DEBUG", "SLEEP", "5").text());
      assertDisconnected(client, "EXEC");
    }
    int successor = awaitPrimary(without(stuck));
    assertEquals("acknowledged", call(successor, "GET", "key"));
    assertEquals("13", call(successor, "APPEND", "key", "!"));
    Await.until("the old primary follows", LIMIT, () -> replicaHas(stuck, "acknowledged!"));
    Await.until("it is listed again", LIMIT, () -> !listsAFailedNode(successor));
    return successor;
  }

  private void stuckReplicaDoesNotStayLeader(int primary, int replica) throws Exception {
    // FAILOVER refuses a target that is known to be stuck, so it must come before the timeout.
    configure(replica, "stall-timeout-ms", 5000);
    long before = resignations(replica);
    try (RespClient client = send(replica, "DEBUG", "SLEEP", "600")) {
      Await.until("the replica is stuck", LIMIT, () -> !answers(replica));
      assertEquals("OK", call(primary, "FAILOVER", "TO", "127.0.0.1", "" + replica));
      Await.until("the replica resigns", LIMIT, () -> resignations(replica) > before);
      assertDisconnected(client, "PING");
    }
    int successor = awaitPrimary(without(replica));
    assertEquals("acknowledged!", call(successor, "GET", "key"));
    Await.until("the replica is listed as failed", LIMIT, () -> listsAFailedNode(successor));
  }

  private static boolean answers(int port) throws IOException {
    try (RespClient client = RespClient.connect(Endpoint.plain(port), Duration.ofMillis(500))) {
      return !client.call("PING").isError();
    } catch (SocketTimeoutException stuck) {
      return false;
    }
  }

  private void processExitsIfConfigured(int port) throws Exception {
    configure(port, "stall-exit-timeout-ms", 1000);
    try (RespClient client = connect(port)) {
      assertDisconnected(client, "DEBUG", "SLEEP", "600");
    }
    assertEquals(70, nodes.get(port).awaitExitCode(Duration.ofMinutes(1)));
  }

  private static void assertDisconnected(RespClient client, String... command) {
    IOException failure = assertThrows(IOException.class, () -> client.call(command));
    assertFalse(failure instanceof SocketTimeoutException, "the client hangs");
  }

  private static boolean listsAFailedNode(int port) throws IOException {
    return call(port, "CLUSTER", "NODES").contains("fail");
  }

  private static boolean replicaHas(int port, String value) {
    try (RespClient client = connect(port)) {
      return client.call("READONLY").isOk() && client.call("GET", "key").text().equals(value);
    } catch (IOException notYet) {
      return false;
    }
  }

  private static int awaitPrimary(List<Integer> candidates) {
    return Await.value(
        "a node accepts writes",
        LIMIT,
        () -> candidates.stream().filter(StallScenario::acceptsWrites).findFirst());
  }

  private static boolean acceptsWrites(int port) {
    try {
      return call(port, "SET", "probe", "1").equals("OK");
    } catch (IOException notYet) {
      return false;
    }
  }

  private List<Integer> without(int port) {
    return ports.stream().filter(other -> other != port).toList();
  }

  private long resignations(int port) throws IOException {
    return nodes.get(port).output().lines().filter(line -> line.contains(RESIGNED)).count();
  }

  private static void configure(int port, String directive, int value) throws IOException {
    assertEquals("OK", call(port, "CONFIG", "SET", directive, "" + value));
  }

  private static String call(int port, String... command) throws IOException {
    try (RespClient client = send(port, command)) {
      return client.receive().text();
    }
  }

  private static RespClient send(int port, String... command) throws IOException {
    RespClient client = connect(port);
    client.send(command);
    client.flush();
    return client;
  }

  private static RespClient connect(int port) throws IOException {
    return RespClient.connect(Endpoint.plain(port), LIMIT);
  }
}
