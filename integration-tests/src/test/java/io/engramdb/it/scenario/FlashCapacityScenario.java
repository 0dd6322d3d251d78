package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five and ten times {@code maxmemory}: loading, SIGKILL of all nodes, restores, imports. */
@NullMarked
@Tag("long")
@Tag("flash")
class FlashCapacityScenario {
  private static final long MEMORY_MB = Settings.size("flashMemoryMb", 32);
  private static final long HEAP_MB = Math.max(128, 2 * MEMORY_MB);

  /** The memory that docs/sizing.md plans for this heap with a flash tier. */
  private static final long BUDGET_MB = 192 + HEAP_MB * 3 / 2;

  private static final long ROCKSDB_MB = Math.max(32, HEAP_MB / 8);

  /** The command line gets no more heap than a node, so a restore cannot hold the data either. */
  private static final ClusterOptions TIERED =
      ClusterOptions.plain()
          .withoutClusterMode()
          .withEnvironment(Map.of("ENGRAM_JAVA_OPTS", "-Xmx" + HEAP_MB + "m"))
          .with("--heap", HEAP_MB + "m", "--flash-size", 12 * MEMORY_MB + "m")
          .with("--set", "maxmemory=" + MEMORY_MB + "mb", "--election-timeout-ms", "1500");

  @TempDir Path temp;

  @Test
  void valuesOf1KiB() throws IOException {
    outgrowTheHeap(new FlashData(1024));
  }

  @Test
  void valuesOf4KiB() throws IOException {
    outgrowTheHeap(new FlashData(4096));
  }

  @Test
  void anRdbFileAndALiveSourceExceedTheHeap() throws IOException {
    FlashData data = new FlashData(4096);
    int count = data.countIn((5 * MEMORY_MB) << 20);
    Path file = temp.resolve("dump.rdb");
    data.writeRdb(file, count);
    ClusterOptions single = TIERED.withReplicas(0).with("--single-node");
    try (Cluster source = Cluster.start(single.with("--from-rdb", file.toString()));
        Cluster target = Cluster.start(single)) {
      verify(source, data, count);
      int port = source.awaitWritable();
      target.cli("import", "redis://127.0.0.1:" + port, "--into-existing", "--once").orFail();
      verify(target, data, count);

      try (RespClient client = target.connect(target.awaitWritable(), Cluster.HEAL_LIMIT)) {
        client.call("REPLICAOF", "127.0.0.1", Integer.toString(port)).orFail();
        Await.until(
            "the copy is complete",
            Cluster.HEAL_LIMIT,
            () -> FlashData.field(client, "master_link_status").equals("up"));
        client.call("REPLICAOF", "NO", "ONE").orFail();
      }
      verify(target, data, count);
      requireBudget(source);
    }
  }

  private void outgrowTheHeap(FlashData data) throws IOException {
    int half = data.countIn((5 * MEMORY_MB) << 20);
    String store = "file:" + temp.resolve("store");
    Instant atHalf;
    try (Cluster cluster = Cluster.start(TIERED.withStore(store))) {
      loadAndKill(cluster, data, 0, half);
      atHalf = Instant.now();
      loadAndKill(cluster, data, half, 2 * half);
      snapshot(cluster, "create", store);
      snapshot(cluster, "archive");
      requireBudget(cluster);
    }
    ClusterOptions restored = TIERED.withReplicas(0).with("--single-node", "--restore", store);
    try (Cluster cluster = Cluster.start(restored.with("--to-time", atHalf.toString()))) {
      verify(cluster, data, half);
    }
    try (Cluster cluster = Cluster.start(restored)) {
      verify(cluster, data, 2 * half);
    }
  }

  private static void snapshot(Cluster cluster, String... arguments) {
    List<String> command = new ArrayList<>(List.of(Settings.launcher().toString(), "snapshot"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--dir", cluster.directory().toString()));
    Command.run(Cluster.UP_LIMIT, command.toArray(String[]::new)).orFail();
  }

  private static void loadAndKill(Cluster cluster, FlashData data, int from, int to)
      throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitWritable(), Cluster.HEAL_LIMIT)) {
      data.write(client, from, to);
    }
    requireBudget(cluster);
    cluster.killAll();
    cluster.processes().forEach(NodeProcess::awaitExit);
    cluster.startMissing();
    verify(cluster, data, to);
  }

  private static void verify(Cluster cluster, FlashData data, int count) throws IOException {
    try (RespClient client = cluster.connect(cluster.awaitWritable(), Cluster.HEAL_LIMIT)) {
      data.verify(client, 0, count);
      // The harness writes one key to find the primary.
      assertEquals(count + 1, client.call("DBSIZE").number());
      assertTrue(FlashData.number(client, "used_memory") < (MEMORY_MB << 20) * 11 / 10);
      assertTrue(FlashData.number(client, "tier_flash_items") > count * 3L / 4);
      assertTrue(FlashData.number(client, "mem_budget_flash") <= ROCKSDB_MB << 20);
    }
    requireBudget(cluster);
  }

  private static void requireBudget(Cluster cluster) throws IOException {
    for (NodeProcess node : cluster.processes()) {
      Path process = Path.of("/proc", Long.toString(node.pid()));
      long peakMb =
          Files.readAllLines(process.resolve("status")).stream()
              .filter(line -> line.startsWith("VmHWM:"))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
              .findAny()
              .orElseThrow();
      System.out.printf(
          Locale.ROOT, "%s peak resident set: %d of %d MB%n", Instant.now(), peakMb, BUDGET_MB);
      assertTrue(peakMb <= BUDGET_MB, peakMb + " MB are resident");
      assertTrue(
          Files.readString(process.resolve("maps")).contains("/lib/native/librocksdbjni"),
          "RocksDB is loaded in place, not from a temporary file");
    }
  }
}
