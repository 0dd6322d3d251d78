package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Scaling together with supervision, backups and shared processes. */
@NullMarked
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class ScalingScenario {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  private ManagedCluster cluster;

  @BeforeEach
  void create() {
    cluster = new ManagedCluster(temp.resolve("cluster"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aSupervisedSingleNodeGrowsIntoThreeZonesAndHeals() throws Exception {
    cluster.up("--single-node --heap 160m");
    Process supervisor = supervise();
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      assertEquals(4, cluster.json("scale --replicas 1 --dry-run").get("steps").size());
      assertEquals(1, cluster.servers().size());
      assertEquals(
          1,
          cluster
              .json("scale --replicas 1 --wait-seconds 60")
              .at("/status/zoneFailuresTolerated")
              .asInt());
      ManagedCluster.Member first = cluster.members().getFirst();
      cluster.kill(first);
      cluster.loseDisk(first);
      awaitLine(supervisor, "replace node-a with node-a-2");
      awaitOk();
      load.finish(cluster);
    }
    cluster.run("down");
    assertEquals(0, supervisor.waitFor());
    assertEquals(List.of(), cluster.servers());
  }

  @Test
  void sharedProcessesScaleAndHealOverTls() throws Exception {
    cluster.up("--shards-per-node 3 --replicas 1 --heap 160m --tls");
    Process supervisor = supervise();
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      Process scale = cluster.spawn("scale --shards 3");
      awaitLine(scale, "activate-shard");
      scale.destroyForcibly();
      awaitLine(supervisor, "to shard-2");
      awaitOk();
      assertEquals(3, cluster.servers().size());
      cluster.run("scale --shards 2 --replicas 2 --heap 200m --wait-seconds 60");
      cluster.loseDisk(cluster.primary(2).orElseThrow());
      awaitLine(supervisor, "replace-member");
      awaitOk();
      cluster.kill(cluster.members().getFirst());
      awaitLine(supervisor, "start-members");
      awaitOk();
      assertEquals(3, cluster.servers().size());
      load.finish(cluster);
    }
  }

  @Test
  void backupsRestoreAfterShardsCameAndWent() throws Exception {
    String store = "file:" + temp.resolve("store");
    String other = "file:" + temp.resolve("other");
    cluster.up("--single-node --heap 160m --set snapshot-window= --snapshot-store " + store);
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      load.finish(cluster);
      cluster.run("snapshot create " + store);
      cluster.run("scale --shards 2 --wait-seconds 60");
      Instant twoShards = Instant.now();
      cluster.run("snapshot create " + other);
      cluster.run("scale --shards 1 --wait-seconds 60");
      cluster.run("scale --shards 2 --wait-seconds 60");
      assertEquals(3, cluster.members().getLast().shard());
      cluster.run("failover --shard shard-3 --to shard-3-node-a");
      cluster.run("snapshot create " + other);
      Instant end = Instant.now();
      assertTrue(
          Command.run(
                  Cluster.CLI_LIMIT,
                  Settings.launcher().toString(),
                  "status",
                  "--cluster",
                  "127.0.0.1:" + cluster.port(),
                  "-o",
                  "json")
              .orFail()
              .out()
              .contains("\"operation\":null"));
      cluster.run("down");
      assertTrue(cluster.attempt("status").out().contains("slots 8192-16383"));
      for (String source :
          List.of(store, other, store + " --to-time " + twoShards, store + " --to-time " + end)) {
        try (ManagedCluster restored =
            new ManagedCluster(Files.createTempDirectory(temp, "restored"))) {
          restored.up("--single-node --restore " + source);
          load.verify(restored);
        }
      }
      cluster.run("up");
      load.verify(cluster);
    }
  }

  @Test
  void aHeapShrinksOnlyIfTheDataFits() throws Exception {
    cluster.up("--single-node --heap 400m");
    try (RespClient client = RespClient.connect(cluster.endpoint())) {
      for (int i = 0; i < 700; i++) {
        // Slots 3300 and 7365: together in one of two shards, apart in three.
        assertEquals(
            100_000,
            client.call("SETRANGE", (i % 2 == 0 ? "{b}" : "{c}") + i, "99999", "x").number());
      }
    }
    for (String options : List.of("--heap 128m", "--heap 128m --shards 2")) {
      Command.Result refused = cluster.attempt("scale " + options);
      assertTrue(
          refused.exitCode() == 1 && refused.err().contains("would not fit"), refused::toString);
    }
    Process scale = cluster.spawn("scale --heap 128m --shards 3 --wait-seconds 60");
    awaitLine(scale, "to shard-2");
    ManagedCluster.Member target = cluster.members().get(1);
    Await.until(
        "the copy has begun",
        Cluster.HEAL_LIMIT,
        () -> cluster.info(target).matches("(?s).*raft_slots(_arriving)?:\\d.*"));
    // The source still has all the data, so it must restart with its old heap.
    cluster.kill(cluster.members().getFirst());
    awaitLine(scale, "resize-shard");
    awaitLine(scale, "OK: ");
    long keys = 0;
    for (ManagedCluster.Member member : cluster.members()) {
      try (RespClient client = RespClient.connect(Endpoint.plain(member.port()))) {
        keys += client.call("DBSIZE").number();
      }
    }
    assertEquals(700, keys);
  }

  @Test
  void portsAreAddedToARunningClusterWithoutReplicas() throws Exception {
    cluster.up("--replicas 0 --heap 160m");
    int endpoint = cluster.port() + 20;
    int sentinel = cluster.port() + 30;
    String output = cluster.run("up --endpoint-port " + endpoint + " --sentinel-port " + sentinel);
    assertTrue(
        output.contains("make node-b the primary")
            && output.contains("endpoint: 127.0.0.1:" + endpoint),
        output);
    assertEquals("127.0.0.1:" + sentinel, cluster.json("status").at("/sentinels/0").asText());
    for (int port : List.of(endpoint, sentinel)) {
      try (RespClient client = RespClient.connect(Endpoint.plain(port))) {
        assertEquals("PONG", client.call("PING").text());
      }
    }
    assertEquals(3, cluster.servers().size());
  }

  private Process supervise() throws IOException {
    Process supervisor = cluster.spawn("up --supervise");
    awaitLine(supervisor, "supervising");
    return supervisor;
  }

  static void awaitLine(Process command, String text) {
    BufferedReader output = command.inputReader();
    Await.until(
        "the command prints " + text,
        Cluster.HEAL_LIMIT,
        () -> {
          if (!output.ready()) {
            return false;
          }
          String line = output.readLine();
          System.out.println(line);
          return line.contains(text);
        });
  }

  private void awaitOk() {
    Await.until(
        "the cluster is healthy and idle",
        Cluster.HEAL_LIMIT,
        () -> {
          Command.Result status = cluster.attempt("status");
          return status.exitCode() == 0 && !status.out().contains("Unfinished");
        });
  }
}
