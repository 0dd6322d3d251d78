package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.ratis.LogBootstrap;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real members with {@code log-bootstrap} that lose their disks. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class FirstStartTest {
  private final Path root;
  private final MemberArguments arguments;
  private final NodeRuntime node = new NodeRuntime(3, 384L << 20);
  private final Map<Integer, HostedMember> running = new HashMap<>();

  FirstStartTest(@TempDir Path root) throws IOException {
    this.root = root;
    arguments = new MemberArguments(root, Collections.nCopies(3, "127.0.0.1"));
  }

  @AfterEach
  void stopAll() {
    stop(running.keySet().toArray(Integer[]::new));
  }

  @Test
  void oneEmptyDiskRejoinsAndTwoNeverServe() throws Exception {
    // A crash during an earlier attempt.
    Files.createDirectories(root.resolve("n0/log.staged/raft"));
    start(0, 1, 2);
    RatisLogCluster.await("a write", () -> askAll("SET key value").contains("+OK"));
    RatisLogCluster.await("the third founder", () -> ask(2, "STRLEN key").equals(":5|"));
    String lost = name(2);
    stop(2);
    moveAway(2, "lost");
    start(2);
    RatisLogCluster.await(
        "the takeover",
        () -> ask(2, "STRLEN key").equals(":5|") && !askAll("ENGRAM CONFIG").contains(lost));
    assertNotEquals(lost, name(2));

    stopAll();
    moveAway(1, "unmounted");
    moveAway(2, "lost-again");
    start(1);
    awaitStatusOfLastSeat(
        status ->
            status.startsWith("waiting for") && !status.contains(":" + arguments.logPorts[1]));
    start(0);
    awaitStatusOfLastSeat(status -> status.startsWith("the shard exists"));
    assertFalse(Files.exists(root.resolve("n1/log")));

    stop(1);
    moveAway(1, "empty");
    Files.move(root.resolve("unmounted"), root.resolve("n1"));
    start(1);
    RatisLogCluster.await("the data", () -> ask(1, "STRLEN key").equals(":5|"));
  }

  @ParameterizedTest
  @CsvSource({
    "snapshots/1, has snapshots but no log",
    "log/identity, not created with log-bootstrap"
  })
  void refusesADirectoryThatIsNotEmpty(String leftover, String error) throws IOException {
    Files.createDirectories(root.resolve("n0").resolve(leftover));
    start(0);
    RatisLogCluster.await("the refusal", () -> running.get(0).status().error().contains(error));
    assertEquals(ProcessEnd.NOT_STARTED, running.get(0).exitCode());
  }

  private void awaitStatusOfLastSeat(Predicate<String> expected) throws Exception {
    LogBootstrap bootstrap =
        new LogBootstrap(LogSettings.of(ServerArguments.load(words(2), Map.of())).log());
    assertThrows(
        InterruptedIOException.class,
        () ->
            bootstrap.run(
                () -> expected.test(bootstrap.status()) || Thread.currentThread().isInterrupted()));
  }

  private List<String> words(int seat) throws IOException {
    return arguments.of(
        seat,
        List.of(0, 1, 2),
        "log-create no",
        "log-bootstrap yes",
        "cluster-enabled no",
        "election-timeout-min-ms 400",
        "election-timeout-max-ms 800");
  }

  private void start(int... seats) throws IOException {
    for (int seat : seats) {
      List<String> words = words(seat);
      HostedMember member = new HostedMember(Path.of(words.getFirst()), node);
      running.put(seat, member);
      member.start(words.subList(1, words.size()));
    }
  }

  private void stop(Integer... seats) {
    List<HostedMember> members = Stream.of(seats).map(running::remove).toList();
    members.forEach(HostedMember::stopped);
    members.forEach(member -> RatisLogCluster.await("the stop", member::isClosed));
  }

  private void moveAway(int seat, String target) throws IOException {
    Files.move(root.resolve("n" + seat), root.resolve(target));
  }

  private String name(int seat) throws IOException {
    return LogBootstrap.identity(root.resolve("n" + seat + "/log")).orElseThrow().self();
  }

  private String askAll(String command) {
    return ask(0, command) + ask(1, command) + ask(2, command);
  }

  private String ask(int seat, String command) {
    try (RespSocket client = new RespSocket(arguments.clientPorts[seat])) {
      return client.ask(command);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
