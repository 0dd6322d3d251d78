package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** A running cluster of the first release upgrades under checked load. */
@NullMarked
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UpgradeScenario {

  @TempDir static Path releases;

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
  void twoShardsUpgradeMemberByMember() throws Exception {
    cluster.useLauncher(Builds.first(releases));
    cluster.up("--shards 2 --replicas 1 --heap 160m --tls");
    cluster.useLauncher(Settings.launcher());
    List<ProcessHandle> old = cluster.servers();
    String description = Files.readString(temp.resolve("cluster/cluster.json"));
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      assertTrue(cluster.attempt("scale --shards 3").err().contains("engram upgrade"));
      Process upgrade = cluster.spawn("upgrade");
      ScalingScenario.awaitLine(upgrade, "[3/");
      upgrade.destroyForcibly().waitFor();
      assertTrue(cluster.attempt("status").out().contains("Unfinished operation: upgrade"));
      assertEquals(4, cluster.json("upgrade --wait-seconds 60").get("featureVersion").asInt());
      assertTrue(old.stream().noneMatch(ProcessHandle::isAlive));
      assertEquals(0, cluster.json("upgrade").get("steps").size());
      assertEquals(description, Files.readString(temp.resolve("cluster/cluster.json")));
      cluster.run("scale --shards 1 --wait-seconds 60");
      load.finish(cluster);
    }
  }

  @Test
  void commandsWorkOnMembersWithoutAnAdminApi() throws Exception {
    cluster.useLauncher(Builds.first(releases));
    cluster.up("--replicas 1 --heap 160m");
    cluster.run("up --shards 2");
    cluster.useLauncher(Settings.launcher());
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      assertEquals(
          List.of("0-8191", "8192-16383"), cluster.json("rebalance").findValuesAsText("slots"));
      cluster.run("snapshot create file:" + temp.resolve("store"));
      assertTrue(cluster.json("failover --shard node-a").get("changed").asBoolean());
      assertEquals(
          "node-b-2",
          cluster.json("replace node-b --force --wait-seconds 60").get("successor").asText());
      load.finish(cluster);
    }
  }
}
