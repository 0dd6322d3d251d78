package io.engramdb.node.server;

import static io.engramdb.txlog.ratis.RatisLogCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.cli.EngramMain;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Server processes that resolve each other through a hosts file, which the test changes. */
@NullMarked
@Timeout(180)
@Tag("cluster")
class HostNamesTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);

  @TempDir Path root;
  private final Map<Integer, Process> processes = new HashMap<>();
  private final String[] records = {"", "", ""};
  private MemberArguments members;

  @BeforeEach
  void prepare() throws IOException {
    members = new MemberArguments(root, List.of("n0.test", "n1.test", "n2.test"));
    publish(1, "127.0.0.21");
    publish(2, "127.0.0.22");
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes.values()) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("long")
  void aNameMayAppearLateAndChangeItsAddress() throws Exception {
    for (int node : SHARD) {
      start(node);
    }
    await("the wait for the name", () -> output(0).contains("host name n0.test to resolve"));
    publish(0, "127.0.0.20");
    SHARD.forEach(node -> await("the start", () -> output(node).contains("Ready to accept")));
    int primary = writeOnPrimary("old");
    SHARD.forEach(node -> await("the write", () -> ask(node, "GET key").equals("$3|old|")));

    processes.get(primary).destroyForcibly().waitFor();
    await(
        "an election without the timeout",
        () -> SHARD.stream().anyMatch(node -> output(node).contains("n" + primary + " is gone")));
    writeOnPrimary("new");

    publish(primary, "127.0.0.30");
    start(primary);
    await("the restart", () -> output(primary).contains("listens on"));
    await("the moved member", () -> ask(primary, "GET key").equals("$3|new|"));
  }

  @Test
  @Tag("long")
  void anEndpointFollowsAFailoverWithoutDns() throws Exception {
    members.clientHosts = node -> "client" + node + ".test";
    publish(0, "127.0.0.1 client0.test client1.test client2.test\n127.0.0.20");
    int[] endpoints = {FreePorts.one(), FreePorts.one(), FreePorts.one()};
    for (int node : SHARD) {
      start(node, "endpoint-port " + endpoints[node], "endpoint-timeout-ms 19000");
    }
    int primary = writeOnPrimary("old");
    SHARD.forEach(node -> await("the write", () -> ask(node, "GET key").equals("$3|old|")));

    Files.writeString(root.resolve("hosts"), "");
    processes.get(primary).destroyForcibly().waitFor();

    // One survivor is a replica now, and has never connected to the other's client port.
    for (int node : SHARD) {
      if (node != primary) {
        try (RespSocket client = new RespSocket(endpoints[node])) {
          assertEquals("$3|old|", client.ask("GET key"));
        }
      }
    }
  }

  @Test
  void aNameThatNeverResolvesEndsTheStartBeforeALogIsCreated() throws Exception {
    start(0, "host-name-wait-ms 200");
    assertEquals(ProcessEnd.NOT_STARTED, processes.get(0).waitFor());
    assertTrue(output(0).contains("n0.test did not resolve within 200 ms"), output(0));
    assertTrue(Files.notExists(root.resolve("n0/log")));
  }

  private int writeOnPrimary(String value) {
    AtomicInteger node = new AtomicInteger();
    await(
        "a primary",
        () ->
            ask(node.updateAndGet(last -> (last + 1) % SHARD.size()), "SET key " + value)
                .equals("+OK|"));
    return node.get();
  }

  private void publish(int node, String address) throws IOException {
    records[node] = address + " n" + node + ".test";
    Path next = Files.write(root.resolve("hosts.new"), List.of(records));
    Files.move(next, root.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void start(int node, String... directives) throws IOException {
    // The JVM's own cache settings would hide every change, so the server must replace them.
    Path cacheForever =
        Files.writeString(
            root.resolve(node + ".security"),
            "networkaddress.cache.ttl=-1\nnetworkaddress.cache.negative.ttl=-1\n");
    ProcessBuilder builder =
        new ChildJvm(
                EngramMain.class,
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Djdk.net.hosts.file=" + root.resolve("hosts"),
                "-Djava.security.properties=" + cacheForever)
            .arguments("node")
            .arguments(members.of(node, SHARD, directives))
            .builder()
            .redirectOutput(root.resolve(node + ".out").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("ENGRAM_"));
    processes.put(node, builder.start());
  }

  private String output(int node) {
    try {
      return Files.readString(root.resolve(node + ".out"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String ask(int node, String command) {
    try (RespSocket client = new RespSocket(members.clientPorts[node])) {
      return client.ask(command);
    } catch (IOException down) {
      return down.toString();
    }
  }
}
