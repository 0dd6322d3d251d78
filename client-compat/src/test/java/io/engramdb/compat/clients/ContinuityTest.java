package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.compat.clients.CountingLoop.Work;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.EndpointProcess;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five clients run every {@link Work} through a surviving node's endpoint and through {@code engram
 * endpoint}, while both primaries fail. No loop may get an error, see a write twice or stop.
 */
@NullMarked
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ContinuityTest {
  private static final int ROUNDS = Settings.size("rounds", 1);
  private static final int STEPS_AFTER_EVENT = 10;
  private static final int SURVIVOR = 2;

  /** A primary ends its promises with the next heartbeat. */
  private static final Duration END_OF_RECEIPTS = Duration.ofSeconds(3);

  @TempDir Path directory;

  @AutoClose private final TwoShards shards = new TwoShards();
  private final Cluster cluster = shards.cluster;
  private final List<CountingLoop> loops = new ArrayList<>();

  @Test
  void clientsNoticeOnlyADelay() throws IOException {
    try (EndpointProcess beside = shards.startEndpoint(directory);
        LoopClients clients = new LoopClients()) {
      start(clients, Map.of("node", shards.endpointPort(SURVIVOR), "beside", beside.port()));
      checkAfter("the start");
      for (int round = 0; round < ROUNDS; round++) {
        failInEveryWay(clients);
      }
      scaleOut(clients);
      checkAfter("a scale-out");
      requireFailuresWithoutReceipts();
    }
  }

  private void failInEveryWay(LoopClients clients) throws IOException {
    shards.leadFrom(0);
    shards.leadFrom(SURVIVOR);
    shards.leadFrom(1);
    checkAfter("planned failovers");

    NodeProcess stopped = busyPrimaries(1);
    stopped.terminate();
    stopped.awaitExit();
    checkAfter("SIGTERM");
    clients.suspendFor(cluster::startMissing);

    busyPrimaries(0).kill();
    checkAfter("SIGKILL");
    clients.suspendFor(cluster::startMissing);

    NodeProcess frozen = busyPrimaries(1);
    frozen.pause();
    checkAfter("SIGSTOP");
    frozen.resume();
    checkAfter("SIGCONT");
    Await.until(
        "the cluster is healthy", Cluster.HEAL_LIMIT, () -> cluster.status().state().equals("ok"));
  }

  /**
   * Beside the loops, the command gets a fraction of a CPU and needs most of its time limit to
   * start. So they pause until it creates the shard, and run while the shard joins and slots move.
   */
  private void scaleOut(LoopClients clients) {
    Path newMember = cluster.directory().resolve("shard-3-node-a");
    CompletableFuture<Command.Result> scale =
        CompletableFuture.supplyAsync(() -> cluster.cli("scale", "--shards", "3"));
    clients.suspendFor(
        () ->
            Await.until(
                "the third shard is created",
                Cluster.CLI_LIMIT,
                () -> Files.exists(newMember) || scale.isDone()));
    if (scale.isDone()) {
      fail("the command ended while the loops paused: " + scale.join());
    }
    scale.join().orFail();
  }

  /** Shows that the loops would notice. */
  private void requireFailuresWithoutReceipts() throws IOException {
    try (RespClient client = connect()) {
      client.call("CONFIG", "SET", "endpoint-receipts", "no").orFail();
    }
    NodeProcess primaries = shards.leadFrom(0);
    Await.passes(END_OF_RECEIPTS);
    primaries.kill();
    Await.until(
        "a loop fails", Cluster.HEAL_LIMIT, () -> loops.stream().anyMatch(CountingLoop::hasFailed));
  }

  private NodeProcess busyPrimaries(int zone) throws IOException {
    NodeProcess process = shards.leadFrom(zone);
    checkAfter("the choice of zone " + zone);
    return process;
  }

  private void start(LoopClients clients, Map<String, Integer> ports) throws IOException {
    String python = System.getenv("REDIS_PY_PYTHON");
    assertNotNull(python, "REDIS_PY_PYTHON is not set; ./engram test --long sets it");
    String source = ClientPrograms.source("counting_loops.py").toString();
    clients.startProgram(List.of(python, "-B", source), addLoops("redis-py", ports));
    List<String> node = ClientPrograms.node("counting-loops.mjs");
    for (String library : List.of("ioredis", "node-redis")) {
      List<String> command = Stream.concat(node.stream(), Stream.of(library)).toList();
      clients.startProgram(command, addLoops(library, ports));
    }
    addLoops("lettuce", ports).forEach(clients::startLettuce);
    addLoops("jedis", ports).forEach(clients::startJedis);
  }

  private List<CountingLoop> addLoops(String library, Map<String, Integer> ports)
      throws IOException {
    List<CountingLoop> added = new ArrayList<>();
    try (RespClient client = connect()) {
      for (Map.Entry<String, Integer> path : ports.entrySet()) {
        for (Work work : Work.values()) {
          CountingLoop loop =
              new CountingLoop(library + ":" + path.getKey(), path.getValue(), work);
          if (work == Work.STREAM) {
            client.call("XGROUP", "CREATE", loop.script.key(), "readers", "0", "MKSTREAM").orFail();
          }
          added.add(loop);
        }
      }
    }
    loops.addAll(added);
    return added;
  }

  /** Every loop must go on, including those that have waited throughout the event. */
  private void checkAfter(String event) throws IOException {
    awaitSteps(event, busyTargets());
    Map<CountingLoop, Long> targets = new HashMap<>();
    try (RespClient client = connect()) {
      for (CountingLoop loop : loops) {
        String key = loop.script.key();
        long next = loop.steps() + 1;
        if (loop.work == Work.BLOCKED) {
          assertEquals(1, client.call("RPUSH", key, "" + next).number(), loop::toString);
          targets.put(loop, next);
        } else if (loop.work == Work.SUBSCRIBED) {
          // A message that precedes the restored subscription is lost, and the reply says so.
          Await.until(
              loop + " is subscribed",
              Cluster.HEAL_LIMIT,
              () -> client.call("PUBLISH", key, "" + next).number() == 1);
          targets.put(loop, next);
        }
      }
    }
    awaitSteps(event, targets);
    long steps = loops.stream().mapToLong(CountingLoop::steps).sum();
    System.out.printf(Locale.ROOT, "%s %d steps after %s%n", Instant.now(), steps, event);
  }

  private Map<CountingLoop, Long> busyTargets() {
    Map<CountingLoop, Long> targets = new HashMap<>();
    for (CountingLoop loop : loops) {
      if (loop.work != Work.BLOCKED && loop.work != Work.SUBSCRIBED) {
        targets.put(loop, loop.steps() + STEPS_AFTER_EVENT);
      }
    }
    return targets;
  }

  private void awaitSteps(String event, Map<CountingLoop, Long> targets) {
    Await.value(
        () -> "after " + event + ", these loops go on: " + targets.keySet(),
        Cluster.HEAL_LIMIT,
        () -> {
          targets.entrySet().removeIf(target -> target.getKey().steps() >= target.getValue());
          List<CountingLoop> failed = loops.stream().filter(CountingLoop::hasFailed).toList();
          assertEquals(List.of(), failed, "failed loops after " + event);
          return Optional.of(targets).filter(Map::isEmpty);
        });
  }

  private RespClient connect() throws IOException {
    return cluster.connect(shards.endpointPort(SURVIVOR));
  }
}
