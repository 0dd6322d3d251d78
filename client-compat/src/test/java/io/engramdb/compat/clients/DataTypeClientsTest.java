package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;

/** The clients' APIs for time series, the sketches, vector sets and arrays, on three shards. */
@NullMarked
@Tag("long")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataTypeClientsTest {
  static final List<Route> ROUTES =
      List.of(
          new Route("cluster", RedisProtocol.RESP2),
          new Route("cluster", RedisProtocol.RESP3),
          new Route("endpoint", RedisProtocol.RESP2),
          new Route("endpoint", RedisProtocol.RESP3));

  private static final int SHARDS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final int endpoint = FreePorts.consecutive(SHARDS);
  private Cluster cluster;

  /** How a client reaches the shards. */
  record Route(String mode, RedisProtocol protocol) {
    boolean isCluster() {
      return mode.equals("cluster");
    }
  }

  @BeforeAll
  void startCluster() {
    ClusterOptions single = ClusterOptions.plain().withReplicas(0).with("--single-node");
    cluster = Cluster.start(single.withShards(SHARDS).with("--endpoint-port", "" + endpoint));
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void deleteAllKeys() {
    try (RedisClient client = RedisClient.create("127.0.0.1", endpoint)) {
      client.flushAll();
    }
  }

  @ParameterizedTest
  @FieldSource("ROUTES")
  void redisPy(Route route) {
    String python = System.getenv("REDIS_PY_PYTHON");
    assertNotNull(python, "REDIS_PY_PYTHON is not set; ./engram test --long sets it");
    run(ExternalClientsTest.clients(), route, python, "-B", "python/data_types.py");
  }

  @ParameterizedTest
  @FieldSource("ROUTES")
  void nodeRedis(Route route) throws IOException {
    run(ExternalClientsTest.nodeClients(), route, "node", "data-types.mjs");
  }

  @ParameterizedTest
  @FieldSource("ROUTES")
  void jedis(Route route) {
    HostAndPort address = new HostAndPort("127.0.0.1", port(route));
    JedisClientConfig config =
        DefaultJedisClientConfig.builder().protocol(route.protocol()).build();
    try (UnifiedJedis client =
        route.isCluster()
            ? RedisClusterClient.builder().nodes(Set.of(address)).clientConfig(config).build()
            : RedisClient.builder().hostAndPort(address).clientConfig(config).build()) {
      new JedisDataTypes(client).check();
    }
  }

  private int port(Route route) {
    return route.isCluster() ? cluster.firstPort() : endpoint;
  }

  private void run(Path directory, Route route, String... program) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(route.mode(), "" + port(route), route.protocol().version()));
    assertEquals("ok", Command.run(LIMIT, directory, Map.of(), command).orFail().out().strip());
  }
}
