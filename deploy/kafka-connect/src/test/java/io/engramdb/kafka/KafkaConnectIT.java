package io.engramdb.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SlotClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import redis.clients.jedis.util.JedisClusterCRC16;

/** The plugin's jar in a real Connect worker, against two shards with TLS and a login. */
@Tag("long")
@Tag("kafka")
@ExtendWith(KafkaServers.Shared.class)
@NullMarked
class KafkaConnectIT {
  private static final Duration LIMIT = KafkaServers.LIMIT;
  private static final int COUNTERS = 24;
  private static final String BINARY = "\377\0\300";
  private static final String CONNECTOR = "/connectors/engram";

  private static Cluster cluster;
  private static KafkaServers kafka;
  private static ConnectWorker worker;

  /** What a consumer knows: the counters that the commands lead to, and each record's id. */
  private final Map<String, Long> counters = new HashMap<>();

  private final Set<String> ids = new HashSet<>();
  private final Map<String, JsonNode> newest = new HashMap<>();
  private int flushes;

  @BeforeAll
  static void start(KafkaServers shared) throws IOException {
    kafka = shared;
    worker =
        new ConnectWorker(
            kafka,
            "exactly-once",
            """
            exactly.once.source.support=enabled
            key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter.schemas.enable=false
            session.timeout.ms=6000
            heartbeat.interval.ms=1000
            scheduled.rebalance.max.delay.ms=0
            """);
    cluster =
        Cluster.start(
            ClusterOptions.plain()
                .withShards(2)
                .withReplicas(1)
                .withTls()
                .withUser("feed", "a-long-enough-secret"));
  }

  @AfterAll
  static void stop() {
    worker.close();
    if (cluster != null) {
      cluster.close();
    }
  }

  private static Map<String, String> settings(String... overrides) {
    Map<String, String> settings = new HashMap<>();
    settings.put("connector.class", "io.engramdb.kafka.EngramSourceConnector");
    settings.put("name", "engram");
    settings.put("addresses", "127.0.0.1:" + cluster.firstPort());
    settings.put("tls", "true");
    settings.put("tls.ca.file", cluster.caFile().toString());
    settings.put("user", "feed");
    settings.put("password", "a-long-enough-secret");
    settings.put("topic", "changes");
    settings.put("topic.partitions", "3");
    settings.put("values", "true");
    settings.put("exactly.once.support", "required");
    settings.put("transaction.boundary", "poll");
    // A restarted worker waits for the end of the killed one's open transactions.
    settings.put("producer.override.transaction.timeout.ms", "15000");
    settings.put("tasks.max", "2");
    for (int i = 0; i < overrides.length; i += 2) {
      settings.put(overrides[i], overrides[i + 1]);
    }
    return settings;
  }

  @Test
  void validationReportsAWrongPassword() {
    String path = "/connector-plugins/EngramSourceConnector/config/validate";
    assertEquals(0, worker.call("PUT", path, settings()).path("error_count").asInt(-1));
    JsonNode refusal = worker.call("PUT", path, settings("password", "not-the-secret"));
    assertEquals(1, refusal.path("error_count").asInt(), refusal::toString);
    assertTrue(refusal.toString().contains("WRONGPASS"), refusal::toString);
    assertFalse(refusal.toString().contains("not-the-secret"), refusal::toString);
  }

  @Test
  void aMissingPartitionFailsATransactionalTask() {
    String path = "/connectors/wide";
    worker.call(
        "PUT",
        path + "/config",
        settings("name", "wide", "topic", "wide", "topic.partitions", "4"));
    try {
      Await.until(
          "the second task fails",
          LIMIT,
          () ->
              worker
                  .call("GET", path + "/status", "")
                  .at("/tasks/1/state")
                  .asText()
                  .equals("FAILED"));
      String status = worker.call("GET", path + "/status", "").toString();
      assertTrue(status.contains("at least topic.partitions=4"), status);
    } finally {
      worker.call("DELETE", path, "");
    }
  }

  @Test
  void killsAndNewTasksLoseAndRepeatNothing() throws Exception {
    try (SlotClient client = new SlotClient(cluster, Duration.ofSeconds(5));
        KafkaConsumer<byte[], byte[]> consumer = kafka.consumer("changes", 3)) {
      accepted(client, "SET", BINARY, BINARY);
      worker.call("PUT", CONNECTOR + "/config", settings());
      consumeUntil(consumer, "the snapshot arrives", () -> newest.containsKey(BINARY));
      assertEquals(List.of(BINARY), texts(newest.get(BINARY).at("/value/data")));

      AtomicBoolean writing = new AtomicBoolean(true);
      // Process.onExit needs the common pool, which has one thread on two cores.
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> write(writing), task -> new Thread(task).start());
      try {
        injectFaults(consumer);
      } finally {
        writing.set(false);
        writer.get();
      }
      Map<String, Long> expected = new HashMap<>();
      for (int i = 0; i < COUNTERS; i++) {
        expected.put("n" + i, accepted(client, "INCR", "n" + i).number());
        accepted(client, "SET", "{n" + i + "}end", "1");
      }
      consumeUntil(
          consumer,
          "the last writes arrive",
          () -> expected.keySet().stream().allMatch(key -> newest.containsKey("{" + key + "}end")));
      assertEquals(expected, counters);
      System.out.println("kafka: " + ids.size() + " records, each once");

      checkValues(client, consumer);
      checkRefusedOffsets();
    }
  }

  private void injectFaults(KafkaConsumer<byte[], byte[]> consumer) throws IOException {
    awaitProgress(consumer);
    worker.kill();
    worker.start();
    awaitProgress(consumer);
    cluster.process(primary(0)).kill();
    awaitProgress(consumer);
    cluster.startMissing();
    worker.call("PUT", CONNECTOR + "/config", settings("tasks.max", "3"));
    Await.until("three tasks run", LIMIT, () -> status().split("RUNNING", -1).length == 5);
    awaitProgress(consumer);
  }

  /** Waits until every counter has caught up and grown, so that faults hit running tasks. */
  private void awaitProgress(KafkaConsumer<byte[], byte[]> consumer) {
    long sinceMs = System.currentTimeMillis() + 500;
    consumeUntil(
        consumer,
        "every counter grows",
        () ->
            IntStream.range(0, COUNTERS)
                .mapToObj(i -> newest.get("n" + i))
                .allMatch(record -> record != null && record.path("time").asLong() > sinceMs));
  }

  private void checkValues(SlotClient client, KafkaConsumer<byte[], byte[]> consumer)
      throws IOException {
    accepted(client, "HSET", "hash", "f", "v");
    accepted(client, "ZADD", "zset", "1.5", "m");
    accepted(client, "XADD", "stream", "1-1", "f", "v");
    accepted(client, "JSON.SET", "json", "$", "[1]");
    Map<String, List<String>> expected =
        Map.of(
            "hash", List.of("f", "v"),
            "zset", List.of("m", "1.5"),
            "stream", List.of("1-1", "1", "f", "v"),
            "json", List.of("[1]"));
    consumeUntil(
        consumer, "the values arrive", () -> newest.keySet().containsAll(expected.keySet()));
    expected.forEach((key, data) -> assertEquals(data, texts(newest.get(key).at("/value/data"))));
    for (int shard = 0; shard < 2; shard++) {
      try (RespClient primary = cluster.connect(primary(shard))) {
        primary.call("FLUSHALL").orFail();
      }
    }
    consumeUntil(consumer, "the flushes arrive", () -> flushes == SlotRange.SLOTS);
    assertEquals(Map.of(), counters);
  }

  private void checkRefusedOffsets() {
    worker.call("PUT", CONNECTOR + "/config", settings("slot.ranges", "2"));
    Await.until("the tasks refuse", LIMIT, () -> status().contains("made with slot.ranges"));
    worker.call("PUT", CONNECTOR + "/config", settings());
    worker.call("PUT", CONNECTOR + "/stop", "");
    Await.until("it stops", LIMIT, () -> status().contains("STOPPED"));
    Map<String, Object> damaged =
        Map.of("partition", Map.of("slots", "0-4095"), "offset", Map.of("cursor", "damaged"));
    worker.call("PATCH", CONNECTOR + "/offsets", Map.of("offsets", List.of(damaged)));
    worker.call("PUT", CONNECTOR + "/resume", "");
    Await.until("a task fails", LIMIT, () -> status().contains("CURSORINVALID"));
  }

  private static int primary(int shard) {
    return Await.value(
        "a primary",
        LIMIT,
        () -> cluster.dataPorts(shard).stream().filter(cluster::isPrimary).findFirst());
  }

  private static String status() {
    return worker.call("GET", CONNECTOR + "/status", "").toString();
  }

  /** An increment without a reply may or may not count; the final values decide. */
  private static void write(AtomicBoolean writing) {
    try (SlotClient client = new SlotClient(cluster, Duration.ofSeconds(5))) {
      for (int i = 0; writing.get(); i++) {
        if (client.call("INCR", "n" + i % COUNTERS) == null) {
          Await.pause();
        }
      }
    }
  }

  private static Reply accepted(SlotClient client, String... command) {
    return Await.value(command[0], LIMIT, () -> Optional.ofNullable(client.call(command)));
  }

  private void consumeUntil(
      KafkaConsumer<byte[], byte[]> consumer, String what, BooleanSupplier condition) {
    Await.value(
        () -> what + ": " + status(),
        LIMIT,
        () -> {
          for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
            apply(record);
          }
          return condition.getAsBoolean() ? Optional.of(true) : Optional.empty();
        });
  }

  private void apply(ConsumerRecord<byte[], byte[]> record) throws IOException {
    JsonNode change = KafkaServers.JSON.readTree(record.value());
    String name = texts(change.path("command")).getFirst().toUpperCase(Locale.ROOT);
    if (record.key() == null) {
      for (SlotRange range : SlotRange.parseAll(change.path("slots").asText())) {
        counters.keySet().removeIf(key -> range.contains(JedisClusterCRC16.getSlot(key)));
        flushes +=
            change.path("cause").asText().equals("client") ? range.last() - range.first() + 1 : 0;
      }
      return;
    }
    String key = new String(record.key(), ISO_8859_1);
    newest.put(key, change);
    if (name.startsWith("INCR")) {
      assertTrue(ids.add(change.path("id").asText()), () -> "repeated: " + change);
      long count = counters.merge(key, 1L, Long::sum);
      assertTrue(
          Long.parseLong(texts(change.at("/value/data")).getFirst()) >= count, "stale value");
    } else if (name.equals("SET") && key.matches("n\\d+")) {
      counters.put(key, Long.parseLong(texts(change.path("command")).get(2)));
    }
  }

  private static List<String> texts(JsonNode array) {
    return array
        .valueStream()
        .map(word -> new String(Base64.getDecoder().decode(word.asText()), ISO_8859_1))
        .toList();
  }
}
