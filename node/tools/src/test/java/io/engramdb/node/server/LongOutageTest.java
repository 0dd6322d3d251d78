package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.cli.EngramMain;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions, each a process with a heap of 256 MB, cannot reach each other while one takes ten
 * million updates of ten thousand keys, and the other two million of the same keys.
 */
@NullMarked
@Tag("long")
class LongOutageTest {
  private static final int KEYS = 10_000;
  private static final int ROUNDS = Integer.getInteger("rounds", 1000);
  private static final long MAX_JOURNAL_BYTES = 64 << 20;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final long startMs = System.currentTimeMillis();

  @Test
  void noWriteIsRefusedAndTheRegionsConverge(@TempDir Path root) throws Exception {
    try (Node busy = new Node(root, 1);
        Node other = new Node(root, 2)) {
      List<Node> nodes = List.of(busy, other);
      for (Node node : nodes) {
        node.join(nodes);
      }
      for (Node node : nodes) {
        until("the link is up", () -> node.number("links_down"), count -> count == 0);
      }
      for (Node node : nodes) {
        node.relay.refusing = true;
        node.relay.cut();
      }
      OutageLoad load = new OutageLoad(KEYS);
      load.run(other.port, ROUNDS / 5);
      report("the first region has written", nodes);
      other.restart();
      load.run(busy.port, ROUNDS);
      report("the second region has written", nodes);
      assertEquals(KEYS, busy.number("history_spilled_keys"));

      nodes.forEach(node -> node.relay.refusing = false);
      awaitNoJournals(nodes);
      report("the regions have converged", nodes);
      load.check(busy.port, other.port);
      assertNotEquals(0, busy.number("history_passes"));
    }
  }

  private void awaitNoJournals(List<Node> nodes) throws Exception {
    long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
    for (long journals = 1, turn = 0; journals > 0; turn++) {
      assertTrue(System.nanoTime() < deadlineNs, journals + " journals remain");
      Thread.sleep(200);
      journals = 0;
      for (Node node : nodes) {
        journals += node.number("journals");
        long bytes = node.number("journal_bytes");
        node.peakBytes = Math.max(node.peakBytes, bytes);
        assertTrue(bytes < MAX_JOURNAL_BYTES, bytes + " bytes of journals");
      }
      if (turn % 40 == 0) {
        report("catching up", nodes);
      }
    }
  }

  private void report(String event, List<Node> nodes) throws IOException {
    System.out.printf(
        Locale.ROOT, "%d s: %s%n", (System.currentTimeMillis() - startMs) / 1000, event);
    for (Node node : nodes) {
      System.out.printf(
          Locale.ROOT,
          "  region %d: journals %d bytes (peak since the return %d), stable %d s ago,"
              + " %d keys wait, %d passes merged %d operations%n",
          node.id,
          node.number("journal_bytes"),
          node.peakBytes,
          node.number("stable_age_seconds"),
          node.number("history_waiting_keys"),
          node.number("history_passes"),
          node.number("history_operations"));
    }
  }

  private final class Node implements AutoCloseable {
    private final int id;
    private final int port;
    private final CutRelay relay;
    private final ProcessBuilder builder;
    private Process process;
    private long peakBytes;

    Node(Path root, int id) throws IOException {
      this.id = id;
      MemberArguments arguments =
          new MemberArguments(root.resolve("region-" + id), List.of("127.0.0.1"));
      port = arguments.clientPorts[0];
      relay = new CutRelay(port, Long.MAX_VALUE);
      List<String> directives =
          arguments.of(
              0,
              List.of(0),
              "cluster-id " + Integer.toString(id).repeat(40),
              "maxmemory 128mb",
              "maxmemory-policy noeviction");
      builder =
          new ChildJvm(
                  EngramMain.class,
                  "-Xmx256m",
                  "-XX:+UseG1GC",
                  "-XX:G1HeapRegionSize=2m",
                  "-XX:+ExitOnOutOfMemoryError",
                  "-XX:TieredStopAtLevel=4")
              .arguments("node")
              .arguments(directives)
              .builder();
      process = builder.start();
      relayOutput();
    }

    private void relayOutput() {
      Process source = process;
      Thread.ofPlatform()
          .daemon()
          .start(() -> source.inputReader().lines().forEach(System.out::println));
    }

    void join(List<Node> all) throws Exception {
      awaitReady();
      List<Region> regions = all.stream().map(each -> each.asSeenBy(id)).toList();
      String command = "REGIONS SET " + new RegionGroup("outage", id, all.size(), regions).encode();
      assertEquals("+OK|", until(command, () -> ask(command), r -> !r.startsWith("-TRYAGAIN")));
    }

    private Region asSeenBy(int viewer) {
      RegionAccess access =
          new RegionAccess(List.of(new Endpoint("127.0.0.1", relay.port())), false, "");
      String password = viewer == id ? "" : "secret".repeat(6);
      return new Region(id, "region-" + id, RegionState.ACTIVE, startMs, access, password);
    }

    void restart() throws Exception {
      process.destroyForcibly().waitFor();
      process = builder.start();
      relayOutput();
      awaitReady();
    }

    private void awaitReady() throws Exception {
      until("the node leads", () -> tryAsk("INFO raft"), r -> r.contains("raft_state:leading"));
      until("the catalog", () -> ask("INFO catalog"), r -> r.contains("state:active"));
    }

    private String tryAsk(String command) {
      try {
        return ask(command);
      } catch (IOException notListening) {
        return notListening.toString();
      }
    }

    private String ask(String command) throws IOException {
      try (RespSocket client = new RespSocket(port)) {
        return client.ask(command);
      }
    }

    long number(String field) throws IOException {
      Map<String, String> fields = RespClient.infoFields(ask("INFO regions").replace("|", "\n"));
      return (long) Double.parseDouble(fields.getOrDefault("regions_" + field, "missing"));
    }

    @Override
    public void close() throws IOException {
      process.destroyForcibly().onExit().join();
      relay.close();
    }
  }
}
