package io.engramdb.kafka;

import static io.engramdb.kafka.KafkaServers.JSON;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A Connect worker that loads the plugin's jar, as a process and a group of its own. */
@NullMarked
final class ConnectWorker implements AutoCloseable {

  private final KafkaServers kafka;
  private final String group;
  private final Path settings;
  private final int port = FreePorts.consecutive(1);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private Process process;

  /** Starts a worker with what a single broker requires, and these lines of settings. */
  ConnectWorker(KafkaServers kafka, String group, String more) throws IOException {
    this.kafka = kafka;
    this.group = group;
    settings = kafka.directory().resolve(group + ".properties");
    Path plugin = Settings.target().resolve("plugin");
    String required =
        """
        bootstrap.servers=%2$s
        listeners=http://127.0.0.1:%3$s
        plugin.path=%4$s
        plugin.discovery=service_load
        group.id=%1$s
        config.storage.topic=%1$s-configs
        config.storage.replication.factor=1
        offset.storage.topic=%1$s-offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.topic=%1$s-statuses
        status.storage.replication.factor=1
        status.storage.partitions=1
        """
            .formatted(group, kafka.address(), port, plugin);
    Files.writeString(settings, required + more);
    start();
  }

  void start() throws IOException {
    process = kafka.spawn(group, "org.apache.kafka.connect.cli.ConnectDistributed", settings);
  }

  /** Sends SIGKILL. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Calls the worker's API, and repeats the call while the worker starts or rebalances. */
  JsonNode call(String method, String path, Object body) {
    return Await.value(
        method + " " + path + "; see the logs in " + kafka.directory(),
        KafkaServers.LIMIT,
        () -> {
          HttpRequest request =
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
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

  @Override
  public void close() {
    kill();
    http.shutdownNow();
  }
}
