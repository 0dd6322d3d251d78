package io.engramdb.node.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.shard.Shard;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A member of a {@link TestCluster}, which can be stopped and started again. */
public final class TestNode implements MemberExit {
  public final String name;
  public final int port = FreePorts.one();
  public final int endpointPort = FreePorts.one();
  final int logPort = FreePorts.one();
  final Path directory;
  String shardId = "";

  /** Null unless the node is in cluster mode without a directive of the test. */
  @Nullable String slots;

  String role = "data";
  boolean joins;

  /** The client port in its member line. */
  int listedPort = port;

  /** The nodes that its configuration names. */
  List<TestNode> known;

  volatile String failure = "";

  private final TestCluster cluster;
  private boolean failureExpected;
  private @Nullable MemberRuntime runtime;

  TestNode(TestCluster cluster, String name, Path directory) {
    this.cluster = cluster;
    this.name = name;
    this.directory = directory;
    known = cluster.nodes();
  }

  public void start(String... directives) throws Exception {
    List<String> lines = configuration();
    lines.addAll(List.of(directives));
    Path file = Files.write(Files.createDirectories(directory).resolve("engram.conf"), lines);
    Configuration configuration =
        ServerArguments.load(
            cluster.features, List.of(file.toString(), "--dir", directory.toString()), Map.of());
    failure = "";
    failureExpected = false;
    runtime =
        role.equals("log-voter")
            ? new VoterMember(configuration, this)
            : new DataMember(configuration, cluster.newRuntime(), this);
    runtime.start();
  }

  private List<String> configuration() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "bind 127.0.0.1",
                joins ? "log-join yes" : "log-create yes",
                "election-timeout-min-ms 1500",
                "election-timeout-max-ms 3000",
                "watchdog-timeout-ms 10000",
                "cluster-id " + "c".repeat(40),
                "shard-id " + shardId,
                "node-name " + name,
                "port " + port));
    if (slots != null) {
      lines.addAll(List.of("cluster-enabled yes", "cluster-slots \"" + slots + "\""));
    }
    for (TestNode each : known) {
      lines.add(
          each.shardId.equals(shardId)
              ? each.memberLine()
              : "cluster-peers 127.0.0.1:" + each.logPort);
    }
    return lines;
  }

  /** Restarts the shard if it has fetched a snapshot. */
  void maintain() {
    assertDoesNotThrow(Objects.requireNonNull(runtime)::maintain);
  }

  @Override
  public void stopped() {}

  @Override
  public void logFailed(int exitCode, Throwable cause) {
    failure = String.valueOf(cause.getMessage());
  }

  private String memberLine() {
    return String.format(
        Locale.ROOT,
        "shard-member %s zone=%s role=%s log=127.0.0.1:%d client=127.0.0.1:%d node-id=%040d",
        name,
        name,
        role,
        logPort,
        listedPort,
        port);
  }

  public void stop() {
    if (runtime != null) {
      runtime.close();
      runtime = null;
    }
  }

  /** Stops as after SIGTERM. */
  void stopAsPlanned() {
    Objects.requireNonNull(runtime).stop();
    stop();
  }

  /** Sends a pipeline over a new connection and returns all replies. */
  public String ask(String... commands) {
    try (RespSocket client = new RespSocket(port)) {
      client.send(String.join("\r\n", commands) + "\r\n");
      StringBuilder replies = new StringBuilder();
      for (int i = 0; i < commands.length; i++) {
        replies.append(client.reply());
      }
      return replies.toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void await(String command, String expected) {
    RatisLogCluster.await(expected + " on " + name, () -> ask(command).contains(expected));
  }

  /** Waits for a number of keys that includes the expired ones. */
  public void awaitStoredKeys(int count) {
    await("MEMORY STATS", "keys.count|:" + count + "|");
  }

  /** Runs commands that must succeed, over one new connection. */
  public void run(String... commands) throws IOException {
    connect(commands).close();
  }

  /** Opens a connection that the cluster closes, and runs commands on it that must succeed. */
  public RespSocket connect(String... commands) throws IOException {
    RespSocket client = cluster.connect(port);
    for (String command : commands) {
      String reply = client.ask(command);
      assertFalse(reply.startsWith("-"), () -> command + ": " + reply);
    }
    return client;
  }

  /** Waits for an expected failure of the node, which would otherwise fail the test. */
  public void awaitFailure(String part) {
    RatisLogCluster.await("the failure of " + name, () -> failure.contains(part));
    failureExpected = true;
  }

  void checkNoUnexpectedFailure() {
    assertTrue(failureExpected || failure.isEmpty(), name + " has failed: " + failure);
  }

  boolean isRunning() {
    return runtime != null;
  }

  public boolean isPrimary() {
    return isInState("leading");
  }

  boolean isInState(String raftState) {
    return isRunning() && ask("INFO raft").contains("raft_state:" + raftState);
  }

  /** Blocks the shard thread until the result is released. */
  public Semaphore stall() {
    Semaphore resume = new Semaphore(0);
    Semaphore stalled = new Semaphore(0);
    shard()
        .scheduler()
        .execute(
            () -> {
              stalled.release();
              resume.acquireUninterruptibly();
            });
    stalled.acquireUninterruptibly();
    return resume;
  }

  /** Moves leadership without the shard thread, which may be stalled. */
  public void depose(String successor) {
    var _ = shard().durable().log().transferLeadership(successor, 10_000);
  }

  /** Runs a task on the shard thread, and waits for its result. */
  <T> T onShard(Function<Shard, T> task) {
    return submit(task).join();
  }

  private <T> CompletableFuture<T> submit(Function<Shard, T> task) {
    return CompletableFuture.supplyAsync(
        () -> task.apply(shard().durable().shard()), shard().scheduler()::execute);
  }

  /** Keeps the shard's thread busy, from its next task on. */
  CompletableFuture<Void> stall(Duration duration) {
    return submit(
        _ ->
            new CompletableFuture<Void>()
                .completeOnTimeout(null, duration.toMillis(), MILLISECONDS)
                .join());
  }

  /** Returns when the shard has run the timers that are due within that time. */
  void awaitTimers(long delayMs) {
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    runOnShard(_ -> shard().scheduler().schedule(() -> ran.complete(true), delayMs));
    ran.join();
  }

  void runOnShard(Consumer<Shard> task) {
    onShard(
        shard -> {
          task.accept(shard);
          return true;
        });
  }

  boolean exportsSlots() {
    return onShard(_ -> shard().durable().exportsSlots());
  }

  private ShardRuntime shard() {
    return ((DataMember) Objects.requireNonNull(runtime)).shard();
  }
}
