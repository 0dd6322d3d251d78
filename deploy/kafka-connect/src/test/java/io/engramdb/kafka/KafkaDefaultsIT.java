package io.engramdb.kafka;

import static io.engramdb.kafka.Copy.letters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.SharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A worker with Connect's defaults: no transactions, offsets every 60 s, requests of 1 MiB, JSON
 * with schemas, and a producer that waits forever.
 */
@Tag("long")
@Tag("kafka")
@ExtendWith(KafkaServers.Shared.class)
@SharedCluster.Wants(SharedCluster.Kind.SINGLE)
@NullMarked
class KafkaDefaultsIT {
  private static KafkaServers kafka;
  private static ConnectWorker worker;

  private Copy copy;
  private int port;

  @BeforeAll
  static void start(KafkaServers shared) throws IOException {
    kafka = shared;
    worker =
        new ConnectWorker(
            kafka,
            "defaults",
            """
            key.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            """);
  }

  @AfterAll
  static void stop() {
    worker.close();
  }

  @BeforeEach
  void connect(Cluster cluster) throws IOException {
    copy = new Copy(cluster);
    port = cluster.firstPort();
  }

  @AfterEach
  void stopConnectors() {
    for (JsonNode name : worker.call("GET", "/connectors", "")) {
      worker.call("DELETE", "/connectors/" + name.asText(), "");
    }
    copy.close();
  }

  /** The connector, its topic and the prefix of its keys have the same name. */
  private void configure(String name, String... more) {
    Map<String, String> settings = new HashMap<>();
    settings.put("connector.class", "io.engramdb.kafka.EngramSourceConnector");
    settings.putAll(Map.of("addresses", "127.0.0.1:" + port, "topic", name, "match", name + ":*"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    worker.call("PUT", "/connectors/" + name + "/config", settings);
  }

  private static JsonNode get(String connector, String what) {
    return worker.call("GET", "/connectors/" + connector + "/" + what, "");
  }

  private void consumeUntil(
      KafkaConsumer<byte[], byte[]> consumer, String connector, BooleanSupplier done)
      throws IOException {
    long deadlineNanos = System.nanoTime() + KafkaServers.LIMIT.toNanos();
    while (!done.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadlineNanos, () -> get(connector, "status").toString());
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
        copy.apply(Received.of(KafkaServers.JSON.readTree(record.value()).path("payload")));
      }
    }
  }

  /** The first keys may be part of a snapshot, which has no order. The second ones follow it. */
  private void catchUp(KafkaConsumer<byte[], byte[]> consumer, String connector)
      throws IOException {
    for (int round = 0; round < 2; round++) {
      List<String> ends = copy.writeEnds(connector + ":end" + copy.records.size() + ":");
      consumeUntil(consumer, connector, () -> copy.hasAll(ends));
    }
  }

  private static void awaitHeartbeat(String connector) {
    try (KafkaConsumer<byte[], byte[]> beats = kafka.consumer(connector + ".heartbeat", 3)) {
      Await.until(
          "a heartbeat", KafkaServers.LIMIT, () -> !beats.poll(Duration.ofMillis(100)).isEmpty());
    }
  }

  @Test
  void aWorkerThatIsKilledInItsFirstMinuteLeavesNoWrongCopy() throws Exception {
    copy.write("RPUSH", "killed:list", "x", "y");
    copy.write("SET", "killed:stale", "1");
    try (KafkaConsumer<byte[], byte[]> snapshot = kafka.consumer("killed", 3);
        KafkaConsumer<byte[], byte[]> now = kafka.consumer("now", 1)) {
      configure("killed", "topic.partitions", "3", "copy", "true");
      configure("now", "start", "now", "slot.ranges", "1");
      awaitHeartbeat("now");
      copy.write("RPUSH", "now:list", "before the kill");
      copy.write("RPUSH", "killed:list", "z");
      catchUp(snapshot, "killed");
      assertEquals(0, get("killed", "offsets").path("offsets").size());
      worker.kill();

      copy.write("DEL", "killed:stale");
      copy.write("RPUSH", "killed:list", "during the outage");
      copy.write("RPUSH", "now:list", "during the outage");
      worker.start();
      catchUp(snapshot, "killed");
      copy.assertExact("killed:*");

      // The topic begins at the start that is stored, and has no gap from there.
      Await.until(
          "an offset", KafkaServers.LIMIT, () -> !get("now", "offsets").path("offsets").isEmpty());
      copy.write("RPUSH", "now:list", "last");
      catchUp(now, "now");
      assertEquals(List.of("last"), copy.target.call("LRANGE", "now:list", "0", "-1").texts());
    }
  }

  @Test
  void valuesOfFiveMegabytesAreCopiedOrMarked() throws Exception {
    String large = letters(5_000_000);
    copy.write("SET", "large:old", large);
    copy.write("SET", "large:below-a-mebibyte", letters(1_000_000));
    try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer("large", 1)) {
      configure("large", "values", "true");
      catchUp(consumer, "large");
      copy.write("SET", "large:new", large);
      Stream<String> elements = IntStream.range(0, 500_000).mapToObj(i -> "element" + i % 1000);
      copy.write(Stream.concat(Stream.of("RPUSH", "large:list"), elements).toArray(String[]::new));
      // Around the size at which a command and its value no longer fit together.
      for (int length = 391_000; length < 394_000; length += 300) {
        copy.write("SET", "large:" + length, letters(length));
      }
      catchUp(consumer, "large");
      copy.assertExact("large:*");
      assertTrue(copy.recordsOf("large:new").stream().allMatch(Received::omitted));
      assertFalse(copy.recordsOf("large:391000").getFirst().omitted());

      copy.write("HSET", "large:hash", "field", large);
      catchUp(consumer, "large");
      Received marked = copy.recordsOf("large:hash").getFirst();
      assertEquals("reset", marked.cause());
      assertTrue(marked.omitted());
      assertEquals("RUNNING", get("large", "status").at("/tasks/0/state").asText());
    }
  }

  @Test
  void aTopicWithOnePartitionFailsTheTaskUntilTheSettingFits() throws Exception {
    kafka.createTopic("narrow", 1);
    copy.write("RPUSH", "narrow:list", "x", "y");
    configure("narrow", "topic.partitions", "3");
    Await.until(
        "the task fails",
        KafkaServers.LIMIT,
        () -> get("narrow", "status").at("/tasks/0/state").asText().equals("FAILED"));
    JsonNode connector = get("narrow", "status").path("connector");
    assertEquals("FAILED", connector.path("state").asText());
    assertTrue(
        connector
            .path("trace")
            .asText()
            .contains("\"narrow\" must have at least topic.partitions=3"),
        connector::toString);

    configure("narrow", "topic.partitions", "1");
    try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer("narrow", 1)) {
      catchUp(consumer, "narrow");
    }
    copy.assertExact("narrow:*");
  }
}
