package io.engramdb.kafka;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** A real broker on loopback, and the processes of its {@link ConnectWorker}s. */
@NullMarked
final class KafkaServers implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);
  static final ObjectMapper JSON = new ObjectMapper();

  private final Path directory;
  private final int port = FreePorts.consecutive(2);
  private final List<Process> processes = new ArrayList<>();
  private String classPath = "";

  /** Gives the test classes of a run the same broker. */
  static final class Shared implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == KafkaServers.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(Shared.class))
          .computeIfAbsent("broker", _ -> started(), KafkaServers.class);
    }
  }

  private KafkaServers(Path directory) {
    this.directory = directory;
  }

  private static KafkaServers started() {
    try {
      KafkaServers kafka = new KafkaServers(Files.createTempDirectory(Settings.target(), "kafka-"));
      kafka.start();
      return kafka;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start() throws IOException {
    classPath = resolveClassPath();
    Path broker = directory.resolve("broker.properties");
    Files.writeString(broker, brokerSettings());
    String clusterId = "ZW5ncmFtLXRlc3QtMDAwMQ";
    List<String> format = java("kafka.tools.StorageTool", "format", "-t", clusterId, "-c");
    format.add(broker.toString());
    Command.run(LIMIT, null, Map.of(), format).orFail();
    spawn("broker", "kafka.Kafka", broker);
  }

  /** Has the servers' settings and logs, which stay after the run. */
  Path directory() {
    return directory;
  }

  String address() {
    return "127.0.0.1:" + port;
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

  Process spawn(String name, String mainClass, Path settings) throws IOException {
    Process process =
        new ProcessBuilder(java(mainClass, settings.toString()))
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
            .start();
    processes.add(process);
    return process;
  }

  void createTopic(String topic, int partitions) throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address()))) {
      admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    }
  }

  /** Reads the committed records of a topic's first partitions from their start. */
  KafkaConsumer<byte[], byte[]> consumer(String topic, int partitions) {
    KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", address(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    consumer.assign(
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList());
    return consumer;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
