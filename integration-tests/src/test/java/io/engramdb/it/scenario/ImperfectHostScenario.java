package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One cluster with few file descriptors and a foreign locale, in the roots of volumes. */
@Tag("long")
@SharedFixture
class ImperfectHostScenario {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String PAGE = "x".repeat(256 << 10);
  private static final String FULL = "ERR max number of clients reached";

  @TempDir static Path temp;
  private static Cluster cluster;
  private static String store;
  private static int endpointPort;
  private static int sentinelPort;

  @BeforeAll
  static void start() throws IOException {
    Path root = Files.createTempDirectory(temp, "host");
    Files.createDirectories(root.resolve("data/lost+found"));
    Files.createDirectories(root.resolve("store/lost+found"));
    store = "file:" + root.resolve("store");
    endpointPort = FreePorts.consecutive(Cluster.ZONES);
    sentinelPort = FreePorts.consecutive(Cluster.ZONES);
    Map<String, String> habits =
        Map.of(
            "BASH_ENV",
            Files.writeString(root.resolve("limits"), "ulimit -n 1024").toString(),
            "TZ",
            "Asia/Kathmandu",
            "ENGRAM_JAVA_OPTS",
            "-XX:TieredStopAtLevel=1 -Duser.language=fa -Duser.country=IR"
                + " -Dfile.encoding=ISO-8859-6");
    cluster =
        Cluster.startIn(
            root.resolve("data"),
            ClusterOptions.plain()
                .withEnvironment(habits)
                .with("--endpoint-port=" + endpointPort, "--sentinel-port=" + sentinelPort));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aBackupDoesNotDependOnTheLocale() {
    String engram = Settings.launcher().toString();
    Command.run(
            LIMIT,
            null,
            cluster.options().environment(),
            List.of(engram, "snapshot", "create", store, "--dir=" + cluster.directory()))
        .orFail();
    assertEquals(0, Command.run(LIMIT, engram, "snapshot", "verify", store).exitCode());
  }

  @Test
  void leakedConnectionsOnEveryPortSpareTheLog() throws IOException {
    int primary = cluster.awaitWritable();
    int offset = primary - cluster.firstPort();
    List<RespClient> leaked = new ArrayList<>();
    try (RespClient writer = cluster.connect(primary, LIMIT)) {
      assertEquals("608", writer.call("CONFIG", "GET", "maxclients").texts().getLast());
      assertEquals("OK", writer.call("CONFIG", "SET", "maxclients", "10000").text());
      // Each port has its own accept queue. A reply to its last connection shows it is empty.
      assertEquals("PONG", leak(primary, leaked).call("PING").text());
      assertEquals(FULL, leak(endpointPort + offset, leaked).receive().text());
      assertEquals(FULL, leak(sentinelPort + offset, leaked).receive().text());
      leak(primary + 10_000, leaked);
      try (RespClient surplus = cluster.connect(primary)) {
        assertEquals(FULL, surplus.receive().text());
      }
      for (int i = 0; i < 80; i++) {
        assertEquals("OK", writer.call("SET", "page", PAGE).text());
      }
    } finally {
      leaked.forEach(RespClient::close);
    }
    cluster.awaitHealthy();
  }

  /** Adds 400 connections to the list, and returns the last one. */
  private static RespClient leak(int port, List<RespClient> leaked) throws IOException {
    for (int i = 0; i < 400; i++) {
      leaked.add(cluster.connect(port));
    }
    return leaked.getLast();
  }

  @Test
  void stalledClientsHoldLittleInTheKernel() throws IOException {
    int primary = cluster.awaitWritable();
    List<RespClient> stalled = new ArrayList<>();
    try (RespClient writer = cluster.connect(primary, LIMIT)) {
      writer.call("SET", "large", PAGE.repeat(16)).orFail();
      for (int i = 0; i < 200; i++) {
        RespClient reader = cluster.connect(primary, LIMIT);
        stalled.add(reader);
        // The kernel enlarges the buffer of a client that has read quickly.
        assertFalse(reader.call("GET", "large").isError());
        reader.sendRaw("GET large\r\n".repeat(10).getBytes(StandardCharsets.US_ASCII));
        reader.flush();
      }
      assertEquals("PONG", writer.call("PING").text());
      String sockets = Command.run(LIMIT, "ss", "-tmn", "sport = :" + primary).orFail().out();
      long[] queued =
          Pattern.compile(",w([1-9]\\d*),")
              .matcher(sockets)
              .results()
              .mapToLong(each -> Long.parseLong(each.group(1)))
              .toArray();
      long bytes = Arrays.stream(queued).sum();
      System.out.println(queued.length + " stalled sockets hold " + bytes + " bytes");
      assertTrue(
          queued.length >= 190 && bytes <= 64_000_000, queued.length + " sockets hold " + bytes);
    } finally {
      stalled.forEach(RespClient::close);
    }
  }

  @Test
  void theFirstEndpointAndSentinelPortsSurviveTheirNode() {
    NodeProcess first = cluster.process(cluster.firstPort());
    first.kill();
    first.awaitExit();
    awaitBothPorts();

    cluster.startMissing();
    cluster.awaitHealthy();
    String owner = "pid=" + cluster.process(cluster.firstPort()).pid() + ",";
    Await.until(
        "the node has its port to itself again",
        LIMIT,
        () -> {
          List<String> listeners =
              Command.run(LIMIT, "ss", "-Htlnp", "sport = :" + endpointPort).out().lines().toList();
          return listeners.size() == 1 && listeners.getFirst().contains(owner);
        });
    awaitBothPorts();
  }

  private static void awaitBothPorts() {
    Await.until(
        "the endpoint and Sentinel answer",
        LIMIT,
        () -> {
          try (RespClient endpoint = cluster.connect(endpointPort);
              RespClient sentinel = cluster.connect(sentinelPort)) {
            return endpoint.call("MSET", "a", "1", "b", "2").text().equals("OK")
                && sentinel.call("ROLE").items().getFirst().text().equals("sentinel");
          }
        });
  }
}
