package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.orchestration.local.CertificateMaker;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.ClusterMember;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.HeapSize;
import io.engramdb.node.orchestration.local.MemberConfig;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.MemberGroup;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands with {@code --cluster}, against members that no {@code engram up} manages. */
@NullMarked
@Timeout(180)
@Tag("long")
class RemoteClusterTest {

  private static final String HOST = "127.0.0.1";
  private static final String LOGIN = " --user ops --password secret";

  @TempDir Path temp;

  private final MemberGroup group = new MemberGroup();
  private ClusterDirectory files;
  private ClusterFile cluster;
  private String options = "";

  @AfterEach
  void stop() {
    group.close();
  }

  @Test
  void statusFailoverAndReplacementWithALogVoter() throws Exception {
    plan(ClusterPlan.create(settings(1, false)), _ -> true);
    String voterPort = "" + FreePorts.one();
    int healthPort = startUnreadyVoter(voterPort);
    group.startNode(config("node-a"), "--log-create", "yes");
    group.startNode(config("node-b"), "--log-create", "yes");
    options = seed("node-a") + LOGIN;
    JsonNode status = awaitStatus("ok", json -> json.at("/shards/0/nodes/2/pid").isNumber());
    assertEquals(1, status.get("zoneFailuresTolerated").asInt());
    RatisLogCluster.await("a ready voter", () -> readiness(healthPort).equals("200 voting"));
    assertTrue(status.get("lastVerifiedBackupAgeSeconds").isNull());
    assertDiagnosis(
        "PASS availability",
        "PASS zones",
        "WARN machines",
        "PASS authentication",
        "WARN tls",
        "FAIL backups",
        "WARN archive",
        "PASS memory",
        "SKIPPED disk",
        "WARN monitoring");

    options = " --cluster " + HOST + ":" + voterPort;
    assertRefused("status", ExitCode.DOWN, "a password is required");
    assertDiagnosis("FAIL availability", "a password is required", "UNKNOWN authentication");
    assertRefused("doctor --skip nothing", ExitCode.USAGE, "--skip");
    assertRefused("status --user ops --password wrong", ExitCode.DOWN, "invalid username-password");
    assertEquals("ok", json("status" + LOGIN).get("state").asText());

    options = seed("node-a") + LOGIN;
    assertEquals("node-b", json("failover --to node-b").get("primary").asText());
    assertEquals("node-a", json("failover").get("primary").asText());
    assertFalse(json("failover --to node-a").get("changed").asBoolean());
    assertRefused("failover --to log-c", ExitCode.FAILED, "not a data node");
    assertEquals("OK", call("node-a", "SET", "kept", "1"));

    group.stop(config("node-b"));
    assertEquals(0, awaitStatus("degraded", _ -> true).get("zoneFailuresTolerated").asInt());
    assertRefused("failover", ExitCode.FAILED, "no replica is up");
    assertRefused("replace node-b", ExitCode.FAILED, "log-join yes");
    ClusterMember lost = member("node-b");
    cluster = cluster.replacing(lost, ClusterPlan.successor(lost));
    MemberConfig.write(files, cluster, member("node-b-2"));
    group.startNode(config("node-b-2"), "--log-join", "yes");
    try (RespSocket primary = new RespSocket(member("node-a").port())) {
      primary.ask("AUTH ops secret");
      awaitMembers(primary, "joining");
      awaitMembers(primary, "silent");
    }
    for (int repeat = 0; repeat < 2; repeat++) {
      assertEquals("node-b-2", json("replace node-b").get("successor").asText());
    }
    awaitStatus("ok", _ -> true);
    assertEquals(1, json("snapshot create file:" + temp.resolve("store")).get("keys").asInt());

    group.stop(config("log-c"));
    JsonNode nodes = awaitStatus("degraded", _ -> true).at("/shards/0/nodes");
    assertEquals(
        "down", nodes.get(nodes.findValuesAsText("name").indexOf("log-c")).get("state").asText());
  }

  /** Returns the port of its health pages. */
  private int startUnreadyVoter(String adminPort) throws IOException {
    int healthPort = FreePorts.one();
    group.startVoter(
        config("log-c"),
        HeapSize.OF_LOG_VOTER,
        "--log-create",
        "yes",
        "--admin-port",
        adminPort,
        "--metrics-port",
        "" + healthPort);
    RatisLogCluster.await("an unready voter", () -> readiness(healthPort).equals("503 no leader"));
    return healthPort;
  }

  private static String readiness(int port) {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI page = URI.create("http://" + HOST + ":" + port + "/health/ready");
      HttpResponse<String> response =
          client.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body().strip();
    } catch (IOException | InterruptedException e) {
      return e.toString();
    }
  }

  @Test
  void rebalanceAndBackupOfTwoShardsOverTls() throws Exception {
    plan(
        ClusterPlan.addShard(ClusterPlan.create(settings(0, true)), _ -> true),
        ClusterMember::holdsData);
    String second = "shard-2-node-a";
    group.startNode(config("node-a"), "--log-create", "yes");
    group.startNode(config(second), "--log-create", "yes");
    options = seed(second);
    assertRefused("status", ExitCode.DOWN, "cannot connect");
    assertRefused("status --tls", ExitCode.DOWN, "cannot connect");
    options += " --tls --cacert " + CertificateMaker.authorityFile(files.tls());
    assertRefused("status", ExitCode.DOWN, "a client certificate is required");
    options +=
        " --cert "
            + CertificateMaker.certificateFile(files.tls(), second)
            + " --key "
            + CertificateMaker.keyFile(files.tls(), second);
    awaitStatus("ok", json -> json.get("shards").size() == 2);
    assertDiagnosis("FAIL zones", "FAIL authentication", "PASS tls", "PASS certificates");
    assertRefused("failover", ExitCode.FAILED, "several shards");

    assertEquals("OK", call("node-a", "SET", "foo", "moves"));
    for (int repeat = 0; repeat < 2; repeat++) {
      assertEquals(List.of("0-8191", "8192-16383"), json("rebalance").findValuesAsText("slots"));
    }
    assertEquals("moves", call(second, "GET", "foo"));

    Path store = temp.resolve("store");
    json("snapshot create file:" + store);
    assertTrue(json("status").get("lastVerifiedBackupAgeSeconds").isNumber());
    // A shard stays in the folder that has its earlier snapshots.
    Path other = Files.createDirectory(temp.resolve("other"));
    Files.move(store.resolve("shard-2"), other.resolve("shard-1"));
    assertEquals("OK", call(second, "SET", "{foo}2", "new"));
    json("snapshot create file:" + other);
    CommandRun verified = CommandRun.of("snapshot", "verify", "file:" + other.resolve("shard-1"));
    assertTrue(verified.out().contains("ok, 2 keys"), verified::toString);

    group.stop(config("node-a"));
    assertEquals(2, awaitStatus("down", _ -> true).get("shards").size());
    assertRefused("rebalance", ExitCode.FAILED, "has no primary");
    assertDiagnosis("FAIL availability", "has no primary", "UNKNOWN tls");
  }

  /** A cluster has either TLS or a password. */
  private static ClusterSettings settings(int replicas, boolean tls) {
    return ClusterSettings.builder()
        .replicas(replicas)
        .tls(tls)
        .user(tls ? null : "ops")
        .password(tls ? null : "secret")
        .electionTimeoutMs(1000)
        .heap("256m")
        .directives(Map.of("watchdog-timeout-ms", "10000"))
        .build();
  }

  private void plan(ClusterFile planned, Predicate<ClusterMember> wanted) throws Exception {
    List<ClusterMember> members = new ArrayList<>();
    for (ClusterMember each : planned.members().stream().filter(wanted).toList()) {
      members.add(each.withPorts(FreePorts.one(), FreePorts.one()));
    }
    files = new ClusterDirectory(temp);
    cluster = planned.withMembers(members);
    if (cluster.settings().tls()) {
      new CertificateMaker(files.tls(), Instant.now())
          .ensure(members.stream().map(ClusterMember::name).toList(), Set.of(HOST));
    }
    for (ClusterMember member : members) {
      MemberConfig.write(files, cluster, member);
    }
  }

  private ClusterMember member(String name) {
    return cluster.member(name).orElseThrow();
  }

  private Path config(String name) {
    return files.configFile(member(name));
  }

  private String seed(String name) {
    return " --cluster " + HOST + ":" + member(name).port();
  }

  private @Nullable String call(String name, String... command) throws IOException {
    try (RespClient client =
        RespClient.connect(files.address(member(name), cluster.settings()), 20_000)) {
      return client.call(command);
    }
  }

  private CommandRun run(String command) {
    return CommandRun.of((command + options + " -o json").split(" ", -1));
  }

  private JsonNode json(String command) throws IOException {
    CommandRun run = run(command);
    assertEquals(ExitCode.OK, run.code(), run::toString);
    return new ObjectMapper().readTree(run.out());
  }

  private void assertRefused(String command, int code, String error) {
    CommandRun run = run(command);
    assertEquals(code, run.code(), run::toString);
    assertTrue(run.err().contains(error) && run.err().lines().count() == 1, run::toString);
  }

  private void assertDiagnosis(String... expected) {
    CommandRun run = CommandRun.of(("doctor --skip disk" + options).split(" ", -1));
    assertEquals(ExitCode.DOWN, run.code(), run::toString);
    for (String text : expected) {
      assertTrue(run.out().replaceAll(" +", " ").contains(text), () -> text + " in " + run);
    }
  }

  private static void awaitMembers(RespSocket primary, String state) throws Exception {
    while (!primary.ask("ENGRAM MEMBERS").contains(state)) {
      Thread.sleep(50);
    }
  }

  private JsonNode awaitStatus(String state, Predicate<JsonNode> condition) throws Exception {
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (true) {
      CommandRun run = run("status");
      assertEquals("", run.err());
      JsonNode status = new ObjectMapper().readTree(run.out());
      if (status.path("state").asText().equals(state) && condition.test(status)) {
        assertEquals(List.of("ok", "degraded", "down").indexOf(state), run.code());
        return status;
      }
      assertTrue(System.nanoTime() - deadline < 0, run::toString);
      Thread.sleep(200);
    }
  }
}
