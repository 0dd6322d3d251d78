package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.OidcParameters;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neither an application nor a parameter takes a cluster away from the control plane. */
@Tag("long")
class ApplicationsIT {
  private static final String PASSWORD = "sixteen-characters";
  private static final String EVENTS = "notify-keyspace-events";
  private static final String BUFFER_LIMIT = "client-output-buffer-limit";

  @TempDir Path directory;
  private TestPlane plane;

  /** An OpenID Connect issuer that never answers. */
  private ServerSocket silentIssuer;

  @BeforeEach
  void start() throws IOException {
    silentIssuer = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    plane = TestPlane.start(directory);
    plane.call("CreateParameterGroup", "{ParameterGroupName:'tuned', Family:'memorydb_redis7'}");
    plane.call("CreateSecurityGroup", "{SecurityGroupId:'sg-1', Cidrs:['127.0.0.0/8']}");
    plane.createCluster(
        "shop",
        "NumShards:2, ParameterGroupName:'tuned', SecurityGroupIds:['sg-1'],"
            + " SnapshotRetentionLimit:1");
    plane.awaitCluster("shop", "available");
  }

  @AfterEach
  void stop() throws IOException {
    plane.close();
    silentIssuer.close();
  }

  @Test
  void everyCommandLeavesTheClusterAsTheApiReportsIt() throws IOException {
    update(
        Map.of(
            "maxmemory-policy", "volatile-ttl",
            "slowlog-max-len", "77",
            "busy-reply-threshold", "4000",
            "lazyfree-lazy-expire", "yes",
            "search-query-timeout-ms", "9000"));
    walk(Endpoint.plain(plane.port("shop")));

    plane.call(
        "CreateUser",
        "{UserName:'app', AccessString:'on ~* &* +@all', AuthenticationMode:{Passwords:['%s']}}"
            .formatted(PASSWORD));
    plane.call("CreateACL", "{ACLName:'apps', UserNames:['app']}");
    plane.call("UpdateCluster", "{ClusterName:'shop', ACLName:'apps'}");
    plane.awaitCluster("shop", "available");
    assertTrue(ask(Endpoint.plain(plane.port("shop")), "PING").text().startsWith("NOAUTH"));
    Endpoint application = plane.endpoint("shop", "app", PASSWORD);
    assertEquals("gxE", value(application, EVENTS));
    walk(application);

    update(Map.of(EVENTS, "Kx"));
    assertEquals("xK", value(application, EVENTS));
    assertTrue(ask(application, "CONFIG", "SET", EVENTS, "Egx").text().contains("ParameterGroup"));
    reset();
    assertEquals("", value(application, EVENTS));
    ask(application, "CONFIG", "SET", EVENTS, "Egx").orFail();

    for (int port : nodePorts()) {
      ask(application.withPort(port), "CLIENT", "PAUSE", "3600000").orFail();
    }
    assertManaged();
  }

  private void walk(Endpoint application) throws IOException {
    List<String> before = settings();
    JsonNode cluster = plane.cluster("shop");
    CommandWalk walk = new CommandWalk(application.withPort(nodePorts().getFirst()));
    for (int port : nodePorts()) {
      walk.run(application.withPort(port), true);
    }
    walk.run(application.withPort(cluster.at("/ProxyEndpoint/Port").asInt()), true);
    walk.run(application.withPort(cluster.at("/SentinelEndpoint/Port").asInt()), false);
    assertEquals(before, settings());
    assertEquals(cluster, plane.cluster("shop"));
    assertFalse(plane.call("DescribeEvents", "{}").toString().contains("Drift"));
  }

  /** Returns what each node has of users, members and the directives that the API reports. */
  private List<String> settings() throws IOException {
    List<String> settings = new ArrayList<>();
    for (Endpoint node : managers()) {
      settings.add(ask(node, "ACL", "LIST").toString());
      settings.add(ask(node, "ENGRAM", "CONFIG").toString());
      settings.add(ask(node, "CLUSTER", "SLOTS").toString());
      for (Parameter row : ConfigTable.standard().rows()) {
        if (!List.of(EVENTS, "search-default-dialect").contains(row.name())) {
          settings.add(row.name() + " " + value(node, row.name()));
        }
      }
    }
    return settings;
  }

  @Test
  void everyParameterCanBeSetAtBothEndsAndTakenBack() throws IOException {
    List<String> defaults = settings();
    for (boolean highest : List.of(false, true)) {
      Map<String, String> values = new TreeMap<>();
      for (JsonNode each :
          plane.call("DescribeParameters", "{ParameterGroupName:'tuned'}").get("Parameters")) {
        values.put(each.get("Name").asText(), end(each, highest));
      }
      update(values);
      assertInForce(values);
      // For a limit, 0 means none, so the tightest is 1.
      values.replaceAll((_, value) -> value.equals("0") ? "1" : value);
      update(values);
      assertInForce(values);
      assertServes();
      plane.call("CreateSnapshot", "{ClusterName:'shop', SnapshotName:'%s'}".formatted(highest));
      plane.awaitSnapshot(Boolean.toString(highest), "available");
      reset();
      assertEquals(defaults, settings());
    }
    update(Map.of("timeout", "1", BUFFER_LIMIT + "-normal-hard-limit", "1"));
    assertManaged();
  }

  private String end(JsonNode parameter, boolean highest) {
    String name = parameter.get("Name").asText();
    String allowed = parameter.get("AllowedValues").asText();
    if (name.equals(EVENTS)) {
      return highest ? "AKEmn" : "";
    }
    if (OidcParameters.CLUSTER_WIDE.contains(name)) {
      return highest ? oidcValue(name) : parameter.get("DefaultValue").asText();
    }
    if (allowed.contains("duration")) {
      return highest ? allowed.replaceFirst(".* up to ", "") : "1ms";
    }
    String[] ends = allowed.split(allowed.matches("-?\\d+-\\d*") ? "(?<=\\d)-" : ",", -1);
    String end = ends[highest ? ends.length - 1 : 0];
    return end.isEmpty() ? Long.toString(Long.MAX_VALUE) : end;
  }

  private String oidcValue(String name) {
    return switch (name) {
      case OidcParameters.ISSUER, OidcParameters.JWKS_URL ->
          "https://127.0.0.1:" + silentIssuer.getLocalPort();
      case OidcParameters.CA_CERT -> {
        String pem = CertificateAuthority.create(Instant.now()).pem().certificate();
        yield Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII));
      }
      case OidcParameters.USERS -> "default=* app=" + "v".repeat(32_000);
      default -> "w".repeat(2048);
    };
  }

  private void assertInForce(Map<String, String> values) throws IOException {
    for (Endpoint node : managers()) {
      for (Map.Entry<String, String> each : values.entrySet()) {
        Parameter row = ConfigTable.standard().find(each.getKey());
        if (row != null && row.use() == Parameter.Use.LIVE && !row.name().equals(EVENTS)) {
          assertEquals(each.getValue(), value(node, row.name()), row.name());
        }
      }
      String hard = values.get(BUFFER_LIMIT + "-normal-hard-limit");
      assertTrue(value(node, BUFFER_LIMIT).startsWith("normal " + hard + " "));
      assertEquals(values.get("search-query-timeout-ms"), value(node, "search-timeout"));
    }
  }

  private void assertServes() throws IOException {
    Endpoint proxy = Endpoint.plain(plane.cluster("shop").at("/ProxyEndpoint/Port").asInt());
    for (String command :
        List.of("PING", "INFO server", "HSET h f v", "LPUSH l v", "XADD s * f v", "ZADD z 1 v")) {
      Reply reply = ask(proxy, command.split(" ", -1));
      assertFalse(reply.isError(), command + ": " + reply);
    }
  }

  /** Takes a snapshot and removes a shard, which needs the admin API and a slot move. */
  private void assertManaged() {
    plane.call("CreateSnapshot", "{ClusterName:'shop', SnapshotName:'last'}");
    plane.awaitSnapshot("last", "available");
    plane.awaitCluster("shop", "available");
    plane.call("UpdateCluster", "{ClusterName:'shop', ShardConfiguration:{ShardCount:1}}");
    assertEquals(1, plane.awaitCluster("shop", "available").get("Shards").size());
  }

  private void update(Map<String, String> values) {
    plane.call(
        "UpdateParameterGroup",
        values.entrySet().stream()
            .map(
                each ->
                    "{ParameterName:'%s', ParameterValue:'%s'}"
                        .formatted(each.getKey(), each.getValue()))
            .collect(
                Collectors.joining(
                    ",", "{ParameterGroupName:'tuned', ParameterNameValues:[", "]}")));
    plane.awaitCluster("shop", "available");
  }

  private void reset() {
    plane.call("ResetParameterGroup", "{ParameterGroupName:'tuned', AllParameters:true}");
    plane.awaitCluster("shop", "available");
  }

  private List<Integer> nodePorts() {
    return plane.cluster("shop").get("Shards").findValues("Port").stream()
        .map(JsonNode::asInt)
        .toList();
  }

  private List<Endpoint> managers() {
    var login = new LocalCluster(directory.resolve("clusters/shop"), _ -> {}).settings();
    return nodePorts().stream()
        .map(port -> new Endpoint("127.0.0.1", port, null, login.user(), login.password()))
        .toList();
  }

  private static String value(Endpoint node, String directive) throws IOException {
    return ask(node, "CONFIG", "GET", directive).texts().getLast();
  }

  private static Reply ask(Endpoint node, String... command) throws IOException {
    try (RespClient client = RespClient.connect(node)) {
      return client.call(command);
    }
  }
}
