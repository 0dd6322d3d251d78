package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A supervisor scales a real cluster. Any error or broken connection of a client fails a test. */
@NullMarked
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class AutoscalingScenario {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String POLICY =
      " --autoscale 1-3 --autoscale-out-seconds 5 --autoscale-in-seconds 8";
  private static final int VALUE_BYTES = 10_000;

  /** Deletions leave one key in so many. */
  private static final int KEPT = 20;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  private final List<String> output = new CopyOnWriteArrayList<>();
  private ManagedCluster cluster;

  @BeforeEach
  void create() {
    cluster = new ManagedCluster(temp);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void growingDataTakeOneShardToThreeAndDeletionsTakeItBack() throws Exception {
    Endpoint endpoint = Endpoint.plain(cluster.port() + 20);
    String options = " --autoscale-memory 25 --autoscale-load 90" + POLICY;
    cluster.up(
        "--replicas 1 --shards-per-node 3 --heap 160m --endpoint-port "
            + endpoint.port()
            + options);
    Process supervisor = supervise();
    AtomicInteger keys = new AtomicInteger();
    try (RespClient plain = RespClient.connect(endpoint, Cluster.HEAL_LIMIT);
        StrictCounters routed = new StrictCounters(cluster.port());
        Worker counting = count(routed)) {
      try (Worker growth = Worker.start("growth", 1, _ -> add(plain, keys))) {
        awaitOutput("Scaling out from 1 to 2", growth, counting);
        awaitOutput("move-slots", growth, counting);
        supervisor = killAndRestart(supervisor);
        awaitOutput("Scaling out from 2 to 3", growth, counting);
        awaitShards(3);
        growth.stop();
      }
      assertKeys(plain, keys.get(), 1);

      for (int i = 0; i < keys.get(); i++) {
        if (i % KEPT != 0) {
          assertEquals(1, plain.call("DEL", "key:" + i).number());
        }
      }
      awaitOutput("Scaling in from 3 to 2", counting);
      awaitOutput("move-slots", counting);
      killAndRestart(supervisor);
      awaitOutput("Scaling in from 2 to 1", counting);
      awaitShards(1);
      counting.stop();
      assertKeys(plain, keys.get(), KEPT);
    }
    JsonNode events = cluster.json("status").at("/autoscaling/events");
    assertEquals(
        List.of(2, 3, 2, 1),
        events
            .valueStream()
            .filter(event -> !event.get("kind").asText().equals("HOLD"))
            .map(event -> event.get("toShards").asInt())
            .toList(),
        events::toString);
  }

  @Test
  void aFullCacheAndAHotKeyAddNoShardButSpreadLoadDoes() throws Exception {
    cluster.up("--single-node --heap 160m --autoscale-memory 10 --autoscale-load 20" + POLICY);
    try (RespClient client = RespClient.connect(cluster.endpoint())) {
      client.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru").orFail();
      client.call("SET", "persistent", "x").orFail();
      for (int i = 0; i < 1500; i++) {
        client.call("SET", "key:" + i, value(i), "EX", "3600").orFail();
      }
    }
    supervise();
    AtomicInteger distinctKeys = new AtomicInteger(1);
    AtomicInteger calls = new AtomicInteger();
    String work = "for i = 1, 200000 do end return redis.call('exists', KEYS[1])";
    try (RespClient client = RespClient.connect(cluster.endpoint());
        Worker load =
            Worker.start(
                "load",
                1,
                _ -> {
                  String key = "key:" + calls.incrementAndGet() % distinctKeys.get();
                  Reply reply = client.call("EVAL", work, "1", key);
                  assertTrue(reply.text().matches("1|MOVED .*"), reply::toString);
                })) {
      awaitOutput("with keys that volatile-lru may not evict", load);
      awaitOutput("more shards would not help: slot 2592 accounts for", load);
      assertEquals(1, cluster.members().size());
      distinctKeys.set(1500);
      awaitOutput("Scaling out from 1 to 2 shards: the thread of shard-1 is", load);
      load.stop();
    }
    cluster.run("up --autoscale off");
    awaitOutput("autoscaling: off");
    awaitShards(2);
  }

  private static Worker count(StrictCounters counters) {
    return Worker.start(
        "counting",
        1,
        _ -> {
          counters.increment();
          Await.pause();
        });
  }

  private static String value(int key) {
    return key + ":" + "x".repeat(VALUE_BYTES);
  }

  private static void add(RespClient client, AtomicInteger keys) throws IOException {
    client.call("SET", "key:" + keys.get(), value(keys.get())).orFail();
    keys.incrementAndGet();
    Await.pause();
  }

  private static void assertKeys(RespClient client, int end, int step) throws IOException {
    for (int i = 0; i < end; i += step) {
      assertEquals(value(i), client.call("GET", "key:" + i).text());
    }
    assertEquals(Math.ceilDiv(end, step) + StrictCounters.KEYS, client.call("DBSIZE").number());
    System.out.println(Math.ceilDiv(end, step) + " keys are intact");
  }

  private Process supervise() throws IOException {
    Process supervisor = cluster.spawn("up --supervise");
    Thread.ofPlatform()
        .daemon()
        .start(
            () ->
                supervisor
                    .inputReader()
                    .lines()
                    .forEach(
                        line -> {
                          System.out.println(line);
                          output.add(line);
                        }));
    awaitOutput("supervising");
    return supervisor;
  }

  private Process killAndRestart(Process supervisor) throws IOException {
    supervisor.toHandle().destroyForcibly();
    supervisor.onExit().join();
    assertTrue(isChanging(), "the supervisor was killed midway");
    return supervise();
  }

  /** Discards the supervisor's lines up to the one with that text. */
  private void awaitOutput(String text, Worker... clients) {
    Await.until(
        "the supervisor prints " + text,
        LIMIT,
        () -> {
          List.of(clients).forEach(Worker::checkHealthy);
          return !output.isEmpty() && output.removeFirst().contains(text);
        });
  }

  private boolean isChanging() throws IOException {
    Path file = temp.resolve("operation.json");
    return new ObjectMapper().readTree(file.toFile()).get("scale").asBoolean();
  }

  private void awaitShards(int count) throws IOException {
    Await.until("the change has finished", LIMIT, () -> !isChanging());
    assertEquals(count, cluster.json("status").get("shards").size());
  }
}
