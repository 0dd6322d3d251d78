package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.HostFile;
import io.engramdb.node.config.HostStatus;
import io.engramdb.node.config.HostStatus.State;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members that share this JVM under one host file. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class MemberHostTest {

  private static final long SHARE_BYTES = 128L << 20;

  private final Path root;
  private final Path hostFile;
  private final Map<String, Integer> ports = new HashMap<>();
  private final MemberHost host;

  MemberHostTest(@TempDir Path root) {
    this.root = root;
    hostFile = root.resolve("host.conf");
    host = new MemberHost(hostFile, new NodeRuntime(3, 3 * SHARE_BYTES));
  }

  @AfterEach
  void removeAll() throws IOException {
    list();
    ports.keySet().forEach(name -> await("removal", () -> status(name).isEmpty()));
    // Ratis's worker closes a failed log itself. It waits 3 s for its own end and then warns, which
    // would reach the log of a later test.
    ports.keySet().forEach(name -> await("the log's threads end", () -> !hasRatisThread(name)));
  }

  private static boolean hasRatisThread(String name) {
    String prefix = name + "@group-" + name.toUpperCase(Locale.ROOT).repeat(12);
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().startsWith(prefix));
  }

  @Test
  @Tag("long")
  void membersStopAndStartAlone() throws IOException {
    create("a");
    create("b");
    list("a");
    awaitReply("a", "SET key a", "+OK");
    list("a", "b");
    awaitReply("b", "SET key b", "+OK");
    long capacity = new MemoryBudget(SHARE_BYTES).capacityBytes();
    assertTrue(ask("b", "INFO memory").contains("mem_budget_capacity:" + capacity));

    try (RespSocket neighbour = new RespSocket(ports.get("b"))) {
      ask("a", "SHUTDOWN NOSAVE");
      awaitState("a", State.STOPPED);
      HostFile.requestStart(file("a"), List.of());
      assertEquals(State.RUNNING, status("a").orElseThrow().state());
      awaitReply("a", "STRLEN key", ":1");
      list("b");
      await("removal", () -> status("a").isEmpty());

      Files.writeString(hostFile, "");
      host.poll();
      host.poll();
      assertEquals(":2|", neighbour.ask("APPEND key b"));
    }
  }

  @Test
  void aLostDirectoryFailsOnlyItsMemberAndIsNotRecreated() throws IOException {
    create("a");
    create("b");
    list("a", "missing", "b");
    assertTrue(awaitState("missing", State.FAILED).contains("can't be read"));
    awaitReply("a", "SET key a", "+OK");
    awaitReply("b", "SET key b", "+OK");

    Files.move(root.resolve("a"), root.resolve("lost"));
    String write = "SET key " + "x".repeat(60_000);
    await(
        "the next log segment fails",
        () -> {
          IntStream.range(0, 20).forEach(_ -> ask("a", write));
          return status("a").orElseThrow().state() == State.FAILED;
        });
    HostFile.requestStart(file("a"), List.of());
    assertTrue(awaitState("a", State.FAILED).contains(root.resolve("a").toString()));

    HostFile.requestStart(file("a"), List.of("--dir", root.resolve("b").toString()));
    assertTrue(awaitState("a", State.FAILED).contains("needs its own dir"));
    HostFile.requestStart(file("a"), List.of("--port", ports.get("b").toString()));
    assertTrue(awaitState("a", State.FAILED).contains(ports.get("b").toString()));
    assertEquals(":2|", ask("b", "APPEND key b"));
  }

  private void create(String name) throws IOException {
    int port = FreePorts.one();
    int logPort = FreePorts.one();
    ports.put(name, port);
    Files.write(
        file(name),
        List.of(
            "bind 127.0.0.1",
            "port " + port,
            "node-name " + name,
            "dir \"" + root.resolve(name) + "\"",
            "cluster-id " + name.repeat(40),
            "shard-id " + name.repeat(40),
            String.format(
                Locale.ROOT,
                "shard-member %s zone=a role=data log=127.0.0.1:%d client=127.0.0.1:%d node-id=%s",
                name,
                logPort,
                port,
                name.repeat(40))));
    HostFile.requestStart(file(name), List.of("--log-create", "yes"));
  }

  private Path file(String name) {
    return root.resolve("member \"" + name + "\".conf");
  }

  private void list(String... names) throws IOException {
    new HostFile(3, Stream.of(names).map(this::file).toList()).write(hostFile);
  }

  private Optional<HostStatus.Member> status(String name) {
    try {
      return HostStatus.find(hostFile, ProcessHandle.current().pid(), file(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the member's error. */
  private String awaitState(String name, State state) {
    await(name + " is " + state, () -> status(name).orElseThrow().state() == state);
    return status(name).orElseThrow().error();
  }

  private void awaitReply(String name, String command, String reply) {
    await(reply + " from " + name, () -> ask(name, command).startsWith(reply));
  }

  private void await(String what, BooleanSupplier condition) {
    RatisLogCluster.await(
        what,
        () -> {
          host.poll();
          return condition.getAsBoolean();
        });
  }

  private String ask(String name, String command) {
    try (RespSocket client = new RespSocket(ports.get(name))) {
      return client.ask(command);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
