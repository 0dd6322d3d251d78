package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;

/** A real broker and a Connect worker that loads the plugin's jar, as processes on loopback. */
@NullMarked
final class KafkaServers implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);
  static final ObjectMapper JSON = new ObjectMapper();

  private final Path directory;
  private final int port = FreePorts.consecutive(3);
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private String classPath = "";

  /** Does not start anything yet. The servers' logs stay in the directory. */
  KafkaServers(Path directory) {
    this.directory = directory;
  }

  void start() throws IOException {
    classPath = resolveClassPath();
    Path broker = directory.resolve("broker.properties");
    Files.writeString(broker, brokerSettings());
    Files.writeString(directory.resolve("worker.properties"), workerSettings());
    String clusterId = "ZW5ncmFtLXRlc3QtMDAwMQ";
    List<String> format = java("kafka.tools.StorageTool", "format", "-t", clusterId, "-c");
    format.add(broker.toString());
    Command.run(LIMIT, null, Map.of(), format).orFail();
    spawn("broker", java("kafka.Kafka", broker.toString()));
    startWorker();
  }

  private String brokerSettings() {
    return String.format(
        Locale.ROOT,
        """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
        controller.quorum.voters=1@127.0.0.1:%2$d
        controller.listener.names=CONTROLLER
        log.dirs=%3$s
        num.partitions=3
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
        group.initial.rebalance.delay.ms=0
        group.min.session.timeout.ms=1000
        log.cleaner.dedupe.buffer.size=2097152
        """,
        port,
        port + 1,
        directory.resolve("data"));
  }

  private String workerSettings() {
    return String.format(
        Locale.ROOT,
        """
        bootstrap.servers=127.0.0.1:%d
        listeners=http://127.0.0.1:%d
        plugin.path=%s
        plugin.discovery=service_load
        group.id=connect
        exactly.once.source.support=enabled
        key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter.schemas.enable=false
        config.storage.topic=configs
        config.storage.replication.factor=1
        offset.storage.topic=offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.topic=statuses
        status.storage.replication.factor=1
        status.storage.partitions=1
        session.timeout.ms=6000
        heartbeat.interval.ms=1000
        scheduled.rebalance.max.delay.ms=0
        """,
        port,
        port + 2,
        Settings.target().resolve("plugin"));
  }

  private String resolveClassPath() throws IOException {
    Path file = directory.resolve("classpath");
    Command.run(
            Duration.ofMinutes(10),
            "mvn",
            "-q",
            "-f",
            Settings.root() + "/deploy/kafka-connect/src/test/kafka/pom.xml",
            "-Dkafka.version=" + System.getProperty("kafka.version"),
            "-Dslf4j.version=" + System.getProperty("slf4j.version"),
            "-Dmdep.outputFile=" + file,
            "org.apache.maven.plugins:maven-dependency-plugin:%s:build-classpath"
                .formatted(System.getProperty("dependency.plugin.version")))
        .orFail();
    return Files.readString(file);
  }

  private List<String> java(String... mainAndArguments) {
    String home = System.getProperty("engram.test.kafkaJavaHome", System.getProperty("java.home"));
    List<String> command = new ArrayList<>(List.of(home + "/bin/java", "-cp", classPath));
    command.addAll(List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
    command.addAll(List.of(mainAndArguments));
    return command;
  }

  private void spawn(String name, List<String> command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
            .start());
  }

  void startWorker() throws IOException {
    String properties = directory.resolve("worker.properties").toString();
    spawn("worker", java("org.apache.kafka.connect.cli.ConnectDistributed", properties));
  }

  /** Sends SIGKILL. */
  void killWorker() {
    processes.removeLast().destroyForcibly().onExit().join();
  }

  /** Calls the worker's API, and repeats the call while the worker starts or rebalances. */
  JsonNode call(String method, String path, Object body) {
    return Await.value(
        method + " " + path + "; see the logs in " + directory,
        LIMIT,
        () -> {
          HttpRequest request =
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + path))
                  .header("Content-Type", "application/json")
                  .method(
                      method, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                  .build();
          try {
            HttpResponse<String> reply = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertNotEquals(400, reply.statusCode(), reply.body());
            return reply.statusCode() < 300
                ? Optional.of(JSON.readTree(reply.body()))
                : Optional.<JsonNode>empty();
          } catch (IOException starting) {
            return Optional.<JsonNode>empty();
          }
        });
  }

  /** Reads the committed records of a topic's three partitions from their start. */
  KafkaConsumer<byte[], byte[]> consumer(String topic) {
    KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", "127.0.0.1:" + port,
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    consumer.assign(IntStream.range(0, 3).mapToObj(i -> new TopicPartition(topic, i)).toList());
    return consumer;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    http.shutdownNow();
  }
}
