package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster with a flash tier loses nodes and tiers, and fills up. */
@NullMarked
@Tag("long")
@Tag("flash")
class FlashFaultsScenario {
  private static final FlashData DATA = new FlashData(4096);
  private static final int KEYS = DATA.countIn(24 << 20);
  private static final ClusterOptions OPTIONS =
      ClusterOptions.plain()
          .withoutClusterMode()
          .with("--heap", "128m", "--flash-size", "48m", "--election-timeout-ms", "1000")
          .with("--set", "maxmemory=4mb", "--set", "enable-debug-command=yes");

  @Test
  void failoversAndBrokenTiersLoseNothing() throws IOException {
    try (Cluster cluster =
        Cluster.start(OPTIONS.with("--snapshotter", "--set", "snapshot-log-size=4mb"))) {
      int first = cluster.awaitWritable();
      try (RespClient client = cluster.connect(first)) {
        DATA.write(client, 0, KEYS);
        stopCopyingSnapshots(client);
      }
      cluster.process(first).kill();
      missACompaction(cluster, first);
      awaitEqualDigests(cluster);
      List<NodeProcess> processes = cluster.processes();

      damagePrimary(cluster);
      awaitEqualDigests(cluster);
      damageReplica(cluster);
      awaitEqualDigests(cluster);

      int replica = cluster.othersThan(cluster.awaitWritable()).getFirst();
      String run = runId(cluster, replica);
      Path tier = tier(cluster, replica);
      for (Path file : files(tier)) {
        Files.deleteIfExists(file);
      }
      Files.delete(tier);
      awaitRebuild(cluster, replica, run);
      awaitEqualDigests(cluster);

      try (RespClient client = cluster.connectPrimary()) {
        DATA.verify(client, 0, KEYS);
      }
      assertTrue(processes.stream().allMatch(NodeProcess::isAlive), "no process has exited");
    }
  }

  /** If a node dies while it copies a snapshot, the sender retains its log for ten minutes. */
  private static void stopCopyingSnapshots(RespClient client) throws IOException {
    client.call("CONFIG", "SET", "snapshot-log-size", "0").orFail();
    Await.until(
        "the running copy ends",
        Cluster.HEAL_LIMIT,
        () -> FlashData.number(client, "snapshot_fetch_in_progress") == 0);
  }

  /** The stopped node must catch up from a snapshot, which the snapshotter has made. */
  private static void missACompaction(Cluster cluster, int stopped) throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitWritable(cluster.othersThan(stopped)))) {
      DATA.verify(client, 0, KEYS);
      long missed = FlashData.number(client, "raft_commit_index");
      Await.until(
          "the log is compacted",
          Cluster.UP_LIMIT,
          () -> {
            DATA.write(client, 0, KEYS);
            return FlashData.number(client, "raft_first_index") > missed;
          });
    }
    cluster.startMissing();
  }

  private static void damagePrimary(Cluster cluster) throws IOException {
    int primary = cluster.awaitWritable();
    String run = runId(cluster, primary);
    damage(tier(cluster, primary));
    try (RespClient client = cluster.connect(primary)) {
      for (int i = 0; i < KEYS; i++) {
        Reply reply = client.call("GET", FlashData.key(i));
        assertTrue(reply.isError() || DATA.holds(reply, i), reply::toString);
      }
    } catch (IOException restarting) {
      System.out.println("the damaged primary closed the connection: " + restarting);
    }
    awaitRebuild(cluster, primary, run);
  }

  /** The replica meets the damage inside a record that it cannot refuse. */
  private static void damageReplica(Cluster cluster) throws IOException {
    int primary = cluster.awaitWritable();
    int replica = cluster.othersThan(primary).getFirst();
    String run = runId(cluster, replica);
    damage(tier(cluster, replica));
    try (RespClient client = cluster.connect(primary)) {
      FlashData.pipeline(
          client,
          0,
          KEYS,
          i -> List.of("SETRANGE", FlashData.key(i), "0", DATA.value(i).substring(0, 8)),
          (reply, _) -> assertEquals(DATA.valueBytes(), reply.number()));
    }
    awaitRebuild(cluster, replica, run);
  }

  @Test
  void aFullTierRefusesOrEvictsByPolicy() throws IOException {
    int tooMany = DATA.countIn(64 << 20);
    try (Cluster cluster = Cluster.start(OPTIONS);
        RespClient client = cluster.connectPrimary()) {
      int[] accepted = {0};
      FlashData.pipeline(
          client,
          0,
          tooMany,
          i -> List.of("SET", FlashData.key(i), DATA.value(i)),
          (reply, i) -> {
            assertTrue(reply.isOk() || reply.text().startsWith("OOM "), reply::toString);
            accepted[0] += reply.isOk() && accepted[0] == i ? 1 : 0;
          });
      assertTrue(accepted[0] >= DATA.countIn(48 << 20), accepted[0] + " keys were accepted");
      assertTrue(client.call("DBSIZE").number() <= DATA.countIn(53 << 20));
      assertEquals(1, Double.parseDouble(FlashData.field(client, "flash_fill_ratio")), 0.05);
      DATA.verify(client, 0, accepted[0]);
      FlashData.delete(client, 0, 1000);
      DATA.write(client, 0, 500);

      client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru").orFail();
      DATA.write(client, tooMany, tooMany + KEYS);
      assertTrue(FlashData.number(client, "evicted_keys") > KEYS / 2);
      assertTrue(client.call("DBSIZE").number() <= DATA.countIn(53 << 20));
      awaitEqualDigests(cluster);
    }
  }

  private static Path tier(Cluster cluster, int port) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      return Path.of(client.call("CONFIG", "GET", "dir").texts().getLast(), "flash-tier");
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  /** Overwrites a few bytes in every 64 KiB of each table. */
  private static void damage(Path tier) throws IOException {
    for (Path table : files(tier)) {
      if (table.toString().endsWith(".sst")) {
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
          for (long at = 1000; at < file.length(); at += 64 << 10) {
            file.seek(at);
            file.writeLong(-1);
          }
        }
      }
    }
  }

  private static String runId(Cluster cluster, int port) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      return FlashData.field(client, "run_id");
    }
  }

  private static void awaitRebuild(Cluster cluster, int port, String oldRun) {
    Await.until(
        "the shard restarts", Cluster.HEAL_LIMIT, () -> !runId(cluster, port).equals(oldRun));
  }

  private static void awaitEqualDigests(Cluster cluster) {
    cluster.awaitPrimary();
    new Digests(cluster, RespClient.DEFAULT_LIMIT).awaitEqual(Cluster.HEAL_LIMIT);
  }
}
