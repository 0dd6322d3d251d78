package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import io.engramdb.control.cli.SignedRequests;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.memorydb.MemoryDbClient;

/** Calls a control plane with the key of its credentials file. */
public interface PlaneClient {
  Duration LIMIT = Duration.ofSeconds(Settings.size("control.seconds", 240));
  Duration POLL_INTERVAL = Duration.ofMillis(200);
  String PASSWORD = "a long \"pass\" word #1";
  HttpClient HTTP = HttpClient.newHttpClient();

  String url();

  Path directory();

  default String keyId() {
    return credential(1);
  }

  default String secret() {
    return credential(2);
  }

  private String credential(int line) {
    try {
      return Files.readAllLines(directory().resolve("credentials")).get(line).split(" = ", 2)[1];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  default AwsCredentials credentials() {
    return AwsBasicCredentials.create(keyId(), secret());
  }

  static AwsCredentials key(JsonNode response) {
    return AwsBasicCredentials.create(
        response.findValue("AccessKeyId").asText(), response.findValue("SecretAccessKey").asText());
  }

  default MemoryDbClient sdk() {
    return MemoryDbClient.builder()
        .endpointOverride(URI.create(url()))
        .region(Region.EU_WEST_1)
        .credentialsProvider(StaticCredentialsProvider.create(credentials()))
        .httpClientBuilder(Apache5HttpClient.builder())
        .build();
  }

  /** Signs a request. The JSON may have single quotes and unquoted names. */
  default HttpRequest.Builder request(AwsCredentials key, String action, String json) {
    return new SignedRequests(URI.create(url()), key, Clock.systemUTC())
        .request(action, json(json).toString().getBytes(UTF_8));
  }

  default JsonNode call(String action, String json) {
    return send(request(credentials(), action, json));
  }

  default JsonNode callIn(String region, String action, String json) {
    return send(
        new SignedRequests(URI.create(url()), credentials(), Clock.systemUTC(), region)
            .request(action, json(json).toString().getBytes(UTF_8)));
  }

  /** Returns the error that the call must end with. */
  default ApiException refusal(String action, String json) {
    return assertThrows(ApiException.class, () -> call(action, json), json);
  }

  static JsonNode json(String lenient) {
    try {
      return Json.MAPPER
          .reader()
          .withFeatures(
              JsonParser.Feature.ALLOW_SINGLE_QUOTES, JsonParser.Feature.ALLOW_UNQUOTED_FIELD_NAMES)
          .readTree(lenient);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static JsonNode send(HttpRequest.Builder request) {
    HttpResponse<String> response =
        HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    JsonNode body = json(response.body());
    if (response.statusCode() != 200) {
      throw new ApiException(
          response.statusCode(), body.path("__type").asText(), body.path("message").asText());
    }
    return body;
  }

  /** Creates an open cluster of the smallest kind, unless the members say otherwise. */
  default JsonNode createCluster(String name, String members) {
    ObjectNode request =
        (ObjectNode)
            json(
                "{NodeType:'db.t4g.small', ACLName:'open-access', TLSEnabled:false,"
                    + " NumReplicasPerShard:0, SingleNode:true}");
    request.put("ClusterName", name).setAll((ObjectNode) json("{" + members + "}"));
    return call("CreateCluster", request.toString()).get("Cluster");
  }

  default JsonNode cluster(String name) {
    return call("DescribeClusters", "{ShowShardDetails:true, ClusterName:'" + name + "'}")
        .at("/Clusters/0");
  }

  default JsonNode health(String name) {
    return call("DescribeClusterHealth", "{ClusterName:'" + name + "'}");
  }

  default JsonNode member(String cluster, String role) {
    return health(cluster).findParents("Role").stream()
        .filter(member -> member.get("Role").asText().equals(role))
        .findFirst()
        .orElseThrow();
  }

  /** Waits for the end of the cluster's operation, which must give this status. */
  default JsonNode awaitCluster(String name, String status) {
    return awaitStatus(() -> cluster(name), status);
  }

  default JsonNode awaitSnapshot(String name, String status) {
    return awaitStatus(
        () ->
            call("DescribeSnapshots", "{ShowDetail:true, SnapshotName:'" + name + "'}")
                .at("/Snapshots/0"),
        status);
  }

  default void awaitDeletion(String name) {
    poll(() -> call("DescribeClusters", "{}"), all -> !all.findValuesAsText("Name").contains(name));
  }

  /** Returns the message of the newest event of that kind. */
  default String awaitEvent(String cluster, String kind) {
    JsonNode events =
        poll(
            () -> call("DescribeEvents", "{SourceName:'" + cluster + "'}"),
            all -> all.findValuesAsText("Name").contains(kind));
    return events.findValuesAsText("Message").get(events.findValuesAsText("Name").indexOf(kind));
  }

  private static JsonNode awaitStatus(Supplier<JsonNode> resource, String status) {
    JsonNode settled = poll(resource, each -> !each.get("Status").asText().endsWith("ing"));
    assertEquals(status, settled.get("Status").asText(), settled::toString);
    return settled;
  }

  static <T> T poll(Supplier<T> source, Predicate<T> done) {
    return Await.value(
        () -> "a change of " + source.get(),
        LIMIT,
        () -> {
          Await.passes(POLL_INTERVAL);
          return Optional.of(source.get()).filter(done);
        });
  }

  default Endpoint endpoint(String name, @Nullable String user, @Nullable String password) {
    JsonNode authority = health(name).get("CaFile");
    return new Endpoint(
        "127.0.0.1",
        port(name),
        authority == null ? null : Endpoint.trusting(Path.of(authority.asText())),
        user,
        password);
  }

  default int port(String name) {
    return cluster(name).at("/ClusterEndpoint/Port").asInt();
  }

  /** Connects to an open cluster without TLS. */
  default RedisClusterClient connect(String name) {
    return RedisClusterClient.builder()
        .nodes(Set.of(new HostAndPort("127.0.0.1", port(name))))
        .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(10_000).build())
        .build();
  }

  /** Stops the clusters that a test has left running. */
  default void stopClusters() throws IOException {
    Path clusters = directory().resolve("clusters");
    if (Files.exists(clusters)) {
      try (Stream<Path> all = Files.list(clusters)) {
        all.forEach(PlaneClient::stopCluster);
      }
    }
  }

  static void stopCluster(Path cluster) {
    if (Files.exists(cluster.resolve("cluster.json"))) {
      Command.run(
              LIMIT,
              null,
              Map.of("ENGRAM_BUILD", "no"),
              List.of(Settings.launcher().toString(), "down", "--dir", cluster.toString()))
          .orFail();
    }
  }
}
