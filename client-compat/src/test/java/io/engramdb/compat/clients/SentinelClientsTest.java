package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import io.engramdb.testing.FreePorts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisException;

/** Sentinel clients with default settings, which work while the primary changes. */
@NullMarked
@Tag("long")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class SentinelClientsTest {
  private static final String USER = "shop";
  private static final String PASSWORD = "secret";
  private static final Duration FOLLOW_LIMIT = Duration.ofSeconds(2);

  /** The number of acknowledged writes, by client. */
  private final Map<String, IntSupplier> writes = new TreeMap<>();

  @Test
  void clientsFollowFailover(@TempDir Path directory) throws IOException {
    int first = FreePorts.consecutive(Cluster.ZONES);
    List<Integer> ports = List.of(first, first + 1, first + 2);
    ClusterOptions options =
        ClusterOptions.plain().withUser(USER, PASSWORD).with("--sentinel-port", "" + first);
    try (Cluster cluster = Cluster.start(options);
        ClientPrograms programs = new ClientPrograms(directory);
        RedisSentinelClient jedis = jedis(ports);
        RedisClient lettuce = RedisClient.create();
        var connection = lettuce.connect(lettuceUri(ports));
        Worker _ = write("Jedis", () -> jedis.incr("jedis"));
        Worker _ = write("Lettuce", () -> connection.sync().incr("lettuce"))) {
      Map<String, String> environment =
          Map.of(
              "USER_NAME",
              USER,
              "PASSWORD",
              PASSWORD,
              "SENTINELS",
              ports.stream().map(String::valueOf).collect(Collectors.joining(",")));
      programs.start("redis-py", ClientPrograms.python("sentinel_writer.py"), environment);
      programs.start("ioredis", ClientPrograms.node("sentinel-writer.mjs"), environment);
      programs
          .names()
          .forEach(name -> writes.put(name, () -> programs.events(name, "wrote").size()));
      writes.forEach(
          (name, count) ->
              Await.until("writes of " + name, Cluster.HEAL_LIMIT, () -> count.getAsInt() > 50));

      int killed = cluster.killPrimary();
      long killedNs = System.nanoTime();
      CompletableFuture<Map<String, Duration>> resumed =
          CompletableFuture.supplyAsync(() -> awaitWrites(killedNs), Thread.ofPlatform()::start);
      cluster.awaitWritable(cluster.othersThan(killed));
      Duration election = Duration.ofNanos(System.nanoTime() - killedNs);

      System.out.printf("After the kill: new primary %s, clients %s%n", election, resumed.join());
      // The election depends on the machine's load, so the limit starts when it ends.
      resumed
          .join()
          .forEach(
              (name, time) ->
                  assertTrue(time.minus(election).compareTo(FOLLOW_LIMIT) < 0, name + ": " + time));
    }
  }

  @ParameterizedTest(name = "cluster mode {0}")
  @ValueSource(booleans = {false, true})
  void clientsFollowFivePlannedFailovers(boolean clusterMode, @TempDir Path directory)
      throws IOException {
    int first = FreePorts.consecutive(Cluster.ZONES);
    ClusterOptions options = ClusterOptions.plain().with("--sentinel-port", "" + first);
    try (Cluster cluster = Cluster.start(clusterMode ? options : options.withoutClusterMode());
        ClientPrograms programs = new ClientPrograms(directory)) {
      programs.start(
          "node-redis",
          ClientPrograms.node("node-redis-sentinel.mjs"),
          Map.of("SENTINELS", first + "," + (first + 1) + "," + (first + 2)));
      if (!clusterMode) {
        // Celery uses keys of different slots in one command.
        String url =
            IntStream.range(first, first + Cluster.ZONES)
                .mapToObj(port -> "sentinel://127.0.0.1:" + port)
                .collect(Collectors.joining(";"));
        programs.start(
            "celery",
            ClientPrograms.jobs("celery", "jobs", 1),
            Map.of("REDIS_URL", url, "QUEUE", "jobs", "PRODUCER_GATE", "/", "WORKER_GATE", "/"));
      }
      awaitProgress(programs);
      for (int i = 0; i < 5; i++) {
        int former = cluster.awaitWritable();
        cluster.cli("failover").orFail();
        cluster.awaitWritable(cluster.othersThan(former));
        awaitProgress(programs);
      }
    }
  }

  @Test
  void aLostPrimaryAndItsReturnArePublished() throws IOException {
    int first = FreePorts.consecutive(Cluster.ZONES);
    try (Cluster cluster =
        Cluster.start(ClusterOptions.plain().with("--sentinel-port", "" + first))) {
      cluster.awaitHealthy();
      int lost = cluster.awaitWritable();
      int port = first + cluster.othersThan(lost).getFirst() - cluster.firstPort();
      try (RespClient events = cluster.connect(port, Cluster.HEAL_LIMIT)) {
        events.call("PSUBSCRIBE", "*");
        cluster.process(lost).kill();
        String master = " master mymaster 127.0.0.1 " + lost;
        String replica = " slave 127.0.0.1:" + lost + " 127.0.0.1 " + lost + " @ mymaster";
        awaitEvents(events, "+sdown" + master, "+odown" + master, "+failover-end" + master);
        awaitEvents(events, "+switch-master", "+slave" + replica, "+sdown" + replica);
        cluster.startMissing();
        awaitEvents(events, "-sdown" + replica, "+convert-to-slave" + replica);
      }
    }
  }

  /** Reads events until some have begun with these texts, in this order. */
  private static void awaitEvents(RespClient subscriber, String... expected) throws IOException {
    for (int seen = 0; seen < expected.length; ) {
      List<String> message = subscriber.receive().texts();
      if ((message.get(2) + " " + message.get(3)).startsWith(expected[seen])) {
        seen++;
      }
    }
  }

  /** Waits for new writes, and until the worker has finished jobs that were queued from now on. */
  private static void awaitProgress(ClientPrograms programs) {
    int written = programs.events("node-redis", "wrote").size();
    programs.await("node-redis", "wrote", all -> all.size() > written + 10);
    if (programs.names().contains("celery")) {
      int queued = programs.events("celery", "queued").size();
      List<String> jobs = programs.await("celery", "queued", all -> all.size() > queued + 5);
      programs.await(
          "celery", "finished", all -> all.containsAll(jobs.subList(queued + 1, jobs.size())));
    }
  }

  /** Waits for two more writes of each client, since the first may be from before the kill. */
  private Map<String, Duration> awaitWrites(long startNs) {
    Map<String, Integer> before = new HashMap<>();
    writes.forEach((name, count) -> before.put(name, count.getAsInt()));
    Map<String, Duration> resumed = new TreeMap<>();
    return Await.value(
        () -> "more clients than " + resumed,
        Duration.ofSeconds(15),
        () -> {
          writes.forEach(
              (name, count) -> {
                if (count.getAsInt() >= before.get(name) + 2) {
                  resumed.putIfAbsent(name, Duration.ofNanos(System.nanoTime() - startNs));
                }
              });
          return resumed.size() == writes.size() ? Optional.of(resumed) : Optional.empty();
        });
  }

  private Worker write(String name, Runnable command) {
    AtomicInteger count = new AtomicInteger();
    writes.put(name, count::get);
    return Worker.start(
        name,
        1,
        _ -> {
          try {
            command.run();
            count.incrementAndGet();
          } catch (JedisException | RedisException duringFailover) {
            // The next write is the retry.
          }
          Await.pause(TimeUnit.MILLISECONDS.toNanos(20));
        });
  }

  private static RedisSentinelClient jedis(List<Integer> ports) {
    return RedisSentinelClient.builder()
        .masterName("mymaster")
        .sentinels(
            ports.stream()
                .map(port -> new HostAndPort("127.0.0.1", port))
                .collect(Collectors.toSet()))
        .clientConfig(DefaultJedisClientConfig.builder().user(USER).password(PASSWORD).build())
        .build();
  }

  private static RedisURI lettuceUri(List<Integer> ports) {
    String hosts = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    return RedisURI.create("redis-sentinel://" + USER + ":" + PASSWORD + "@" + hosts + "#mymaster");
  }
}
