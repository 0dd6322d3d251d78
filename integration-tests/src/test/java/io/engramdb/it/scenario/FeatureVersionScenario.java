package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.ManagedCluster.Member;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the previous release rises to feature version 4 under checked load. */
@NullMarked
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FeatureVersionScenario {
  private static final String GATED = "needs feature version 2";
  private static final String TOO_OLD = "feature version 4, which needs a newer build of Engram";

  /** A key of each shard. */
  private static final List<String> KEYS = List.of("b", "a");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  private ManagedCluster cluster;
  private Path previous;
  private Path current;
  private int endpointPort;

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(temp.resolve("cluster"));
    endpointPort = cluster.port() + 20;
    previous = Builds.previous(temp);
    current = Builds.withExample(temp);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void anUpgradeCanBeUndoneUntilTheVersionRises() throws Exception {
    cluster.useLauncher(previous);
    cluster.up("--shards 2 --replicas 1 --heap 160m --endpoint-port " + endpointPort);
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      restartFirstShard(current);
      assertHeldBackBySecondShard();
      assertGatedCommandIsRefused();
      takeSnapshots(1);
      load.awaitWrites();

      restartFirstShard(previous);
      load.awaitWrites();

      cluster.useLauncher(current);
      assertEquals(4, cluster.json("upgrade --wait-seconds 60").get("featureVersion").asInt());
      for (String key : KEYS) {
        assertEquals(5, call(endpointPort, "TALLY.ADD", key, "0", "5").number());
      }
      takeSnapshots(2);
      assertPreviousReleaseIsRefused();
      for (Member member : dataNodes(2)) {
        assertTrue(info(member, "catalog").contains("feature_version:4\r"), member.name());
      }
      cluster.run("failover --shard " + primary(2).name());
      assertEquals(5, call(primary(2).port(), "TALLY.GET", KEYS.getLast(), "0").number());
      load.finish(cluster);
    }
  }

  private List<Member> dataNodes(int shard) throws IOException {
    return cluster.members().stream()
        .filter(member -> member.shard() == shard && member.port() != 0)
        .toList();
  }

  private Member primary(int shard) {
    return Await.value("a primary", Cluster.HEAL_LIMIT, () -> cluster.primary(shard));
  }

  private void restartFirstShard(Path launcher) throws IOException {
    cluster.useLauncher(launcher);
    for (Member member : dataNodes(1)) {
      cluster.stop(member);
      cluster.run("up");
    }
  }

  private static Reply call(int port, String... words) throws IOException {
    try (RespClient client = RespClient.connect(Endpoint.plain(port))) {
      return client.call(words);
    }
  }

  private static String info(Member member, String section) throws IOException {
    return call(member.port(), "INFO", section).text();
  }

  private void takeSnapshots(int shard) throws IOException {
    for (Member member : dataNodes(shard)) {
      call(member.port(), "BGSAVE");
      Await.until(
          "a snapshot on " + member.name(),
          Cluster.HEAL_LIMIT,
          () -> !info(member, "persistence").contains("rdb_saves:0\r"));
    }
  }

  private void assertHeldBackBySecondShard() throws IOException {
    JsonNode status = cluster.json("status");
    assertEquals(1, status.get("featureVersion").asInt());
    assertEquals(
        dataNodes(2).stream().map(Member::name).toList(),
        status.get("featureVersionHeldBy").valueStream().map(JsonNode::asText).toList());
    Await.until(
        "INFO names the other shard's primary",
        Cluster.HEAL_LIMIT,
        () -> info(primary(1), "catalog").contains("held_by:" + primary(2).name() + "\r"));
  }

  private void assertGatedCommandIsRefused() throws IOException {
    String key = KEYS.getFirst();
    for (int port : List.of(primary(1).port(), endpointPort)) {
      try (RespClient client = RespClient.connect(Endpoint.plain(port))) {
        assertContains(GATED, client.call("TALLY.ADD", key, "0", "5").text());
        String script = "return redis.call('TALLY.ADD', KEYS[1], 0, 5)";
        assertContains(GATED, client.call("EVAL", script, "1", key).text());
        client.call("MULTI").orFail();
        assertContains(GATED, client.call("TALLY.ADD", key, "0", "5").text());
        assertContains("EXECABORT", client.call("EXEC").text());
        assertEquals(0, client.call("EXISTS", key).number());
      }
    }
  }

  private void assertPreviousReleaseIsRefused() throws IOException {
    cluster.useLauncher(previous);
    assertContains("(feature version 4), which is newer", cluster.attempt("upgrade").err());
    assertContains(TOO_OLD, joinWithPreviousRelease().toString());

    Member leader = primary(2);
    cluster.stop(dataNodes(2).stream().filter(each -> !each.equals(leader)).findFirst().get());
    Command.Result up = cluster.attempt("up");
    assertEquals(1, up.exitCode());
    assertContains(TOO_OLD, up.err());

    cluster.useLauncher(current);
    cluster.run("up");
  }

  private Command.Result joinWithPreviousRelease() throws IOException {
    int port = FreePorts.consecutive(2);
    List<String> lines = new ArrayList<>(call(primary(1).port(), "ENGRAM", "CONFIG").texts());
    lines.addAll(
        List.of(
            String.format(
                Locale.ROOT,
                "shard-member late log=127.0.0.1:%d client=127.0.0.1:%d node-id=%s",
                port + 1,
                port,
                "f".repeat(40)),
            "node-name late",
            "bind 127.0.0.1",
            "port " + port,
            "cluster-enabled yes",
            "log-join yes",
            "dir " + Files.createDirectory(temp.resolve("late"))));
    Path file = Files.write(temp.resolve("late.conf"), lines);
    Command.Result result =
        Command.run(Cluster.CLI_LIMIT, previous.toString(), "node", file.toString());
    assertEquals(1, result.exitCode(), result.toString());
    return result;
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
