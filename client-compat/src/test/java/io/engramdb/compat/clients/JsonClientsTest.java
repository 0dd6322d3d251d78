package io.engramdb.compat.clients;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.SharedCluster;
import io.engramdb.it.harness.SharedCluster.Kind;
import io.engramdb.it.harness.SharedCluster.Wants;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.protocol.ProtocolVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;

/** The JSON APIs of clients, in both protocols, before and after the primary is killed. */
@NullMarked
@ExtendWith(SharedCluster.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("cluster")
class JsonClientsTest {
  private final List<Runnable> closers = new ArrayList<>();

  @AfterEach
  void closeClients() {
    closers.forEach(Runnable::run);
  }

  @Test
  void jedisWithItsDefaults(@Wants(Kind.SINGLE) Cluster cluster) {
    try (RedisClient jedis = RedisClient.create("127.0.0.1", cluster.awaitWritable())) {
      new JsonClient.OfJedis(jedis, "document").check();
    }
  }

  @Test
  @Tag("long")
  void jedisAndLettuce(@Wants(Kind.OPEN) Cluster cluster) {
    List<JsonClient> clients =
        List.of(
            jedis(cluster, RedisProtocol.RESP2),
            jedis(cluster, RedisProtocol.RESP3),
            lettuce(cluster, ProtocolVersion.RESP2),
            lettuce(cluster, ProtocolVersion.RESP3));
    clients.forEach(JsonClient::check);
    clients.forEach(JsonClient::increment);
    cluster.killPrimary();
    for (JsonClient client : clients) {
      long count =
          Await.value("" + client, Cluster.HEAL_LIMIT, () -> Optional.of(client.increment()));
      assertTrue(count > 1, "an acknowledged edit was lost");
      client.check();
    }
  }

  @Test
  @Tag("long")
  void nodeRedis(@Wants(Kind.OPEN) Cluster cluster, @TempDir Path directory) throws IOException {
    runThroughFailover(cluster, directory, ClientPrograms.node("json-documents.mjs"));
  }

  @Test
  @Tag("long")
  void redisPy(@Wants(Kind.OPEN) Cluster cluster, @TempDir Path directory) throws IOException {
    String python = System.getenv("REDIS_PY_PYTHON");
    assumeTrue(python != null, "REDIS_PY_PYTHON names no Python with redis-py 5 or newer");
    runThroughFailover(
        cluster, directory, List.of(python, "-B", "" + ClientPrograms.source("json_documents.py")));
  }

  private static void runThroughFailover(Cluster cluster, Path directory, List<String> command)
      throws IOException {
    Path gate = directory.resolve("gate");
    String ports = cluster.dataPorts().stream().map(String::valueOf).collect(joining(","));
    try (ClientPrograms programs = new ClientPrograms(directory)) {
      for (String protocol : List.of("2", "3")) {
        Map<String, String> settings =
            Map.of("PROTOCOL", protocol, "PORTS", ports, "GATE", gate.toString());
        programs.start("resp" + protocol, command, settings);
      }
      programs.names().forEach(name -> programs.await(name, "acknowledged", n -> n.size() > 3));
      cluster.killPrimary();
      cluster.awaitWritable();
      Files.createFile(gate);
      programs.names().forEach(name -> programs.await(name, "checked", n -> !n.isEmpty()));
    }
  }

  private JsonClient jedis(Cluster cluster, RedisProtocol protocol) {
    RedisClusterClient client =
        RedisClusterClient.builder()
            .nodes(
                cluster.dataPorts().stream()
                    .map(port -> new HostAndPort("127.0.0.1", port))
                    .collect(toSet()))
            .clientConfig(DefaultJedisClientConfig.builder().protocol(protocol).build())
            .build();
    closers.add(client::close);
    return new JsonClient.OfJedis(client, "{jedis" + protocol + "}");
  }

  private JsonClient lettuce(Cluster cluster, ProtocolVersion protocol) {
    var client =
        io.lettuce.core.cluster.RedisClusterClient.create(
            cluster.dataPorts().stream()
                .map(port -> RedisURI.create("redis://127.0.0.1:" + port + "?timeout=2s"))
                .toList());
    client.setOptions(
        ClusterClientOptions.builder()
            .protocolVersion(protocol)
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                    .build())
            .build());
    closers.add(() -> LettuceClusterTest.shutDown(client));
    return new JsonClient.OfLettuce(client.connect().sync(), "{lettuce" + protocol + "}");
  }
}
