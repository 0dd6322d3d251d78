package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.ClusterStatus;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SlotClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Several shards in three processes. */
@NullMarked
@Tag("long")
@Timeout(600)
class SharedProcessScenario {

  private static final int KEYS = 100;
  private static final Duration IDLE = Duration.ofSeconds(10);

  @Test
  void primariesStayEvenAndFullShardsDoNoHarm() {
    try (Cluster cluster =
            Cluster.start(shared(6, "128m").with("--set", "primary-spreading-delay-ms=2000"));
        SlotClient client = new SlotClient(cluster, RespClient.DEFAULT_LIMIT)) {
      assertEquals(3, cluster.processes().stream().map(NodeProcess::pid).distinct().count());
      assertEquals(List.of(2, 2, 2), primariesPerProcess(cluster));
      for (int i = 0; i < KEYS; i++) {
        assertTrue(answer(client, "SET", "key" + i, "value" + i).isOk());
      }

      cluster.process(cluster.firstPort()).kill();
      awaitPrimaries(cluster, List.of(0, 3, 3));
      cluster.startMissing();
      awaitPrimaries(cluster, List.of(2, 2, 2));

      NodeProcess second = cluster.process(cluster.firstPort() + 1);
      second.terminate();
      second.awaitExit();
      awaitPrimaries(cluster, List.of(3, 0, 3));
      assertEquals(
          2, cluster.status().nodes().stream().filter(node -> handedOver(cluster, node)).count());

      IntStream.range(0, 6).parallel().forEach(shard -> fill(cluster, shard));
      for (int i = 0; i < KEYS; i++) {
        assertEquals("value" + i, answer(client, "GET", "key" + i).text());
      }
    }
  }

  @Test
  void twelveIdleShardsTakeAtMostTwiceTheMemoryOfOne() {
    long one = idleResidentBytes(1);
    long twelve = idleResidentBytes(12);
    assertTrue(twelve <= 2 * one, twelve + " bytes against " + one);
  }

  private static long idleResidentBytes(int shards) {
    // On two CPUs, 36 starting members wait longer for their turn than the default timeout.
    ClusterOptions options = shared(shards, "256m").with("--election-timeout-ms", "1000");
    try (Cluster cluster = Cluster.start(options)) {
      Await.passes(IDLE);
      long bytes =
          cluster.dataPorts().stream()
              .map(cluster::process)
              .mapToLong(NodeProcess::residentBytes)
              .sum();
      System.out.printf(
          Locale.ROOT, "%d shards in three processes: %d MB resident%n", shards, bytes >> 20);
      return bytes;
    }
  }

  private static ClusterOptions shared(int shards, String heap) {
    return ClusterOptions.plain()
        .withShards(shards)
        .with("--shards-per-node", Integer.toString(shards), "--heap", heap);
  }

  /** Also checks that the member's log file has only its own lines. */
  private static boolean handedOver(Cluster cluster, ClusterStatus.Node node) {
    try {
      String log = Files.readString(cluster.directory().resolve(node.name(), "engram.log"));
      assertTrue(log.contains("Ready to accept connections"), log);
      assertTrue(
          log.lines()
              .filter(line -> line.contains(" INFO "))
              .allMatch(line -> line.contains("[" + node.name() + "]")),
          log);
      return log.contains("MemberShutdown - handed over");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes large values until the shard refuses them; keys of other shards get MOVED. */
  private static void fill(Cluster cluster, int shard) {
    Await.until(
        "shard " + shard + " is full",
        Cluster.HEAL_LIMIT,
        () -> {
          int port =
              cluster.dataPorts(shard).stream().filter(cluster::isPrimary).findAny().orElseThrow();
          try (RespClient client = cluster.connect(port)) {
            for (int i = 0; i < 1000; i++) {
              Reply reply = client.call("SETRANGE", "large" + i, "3000000", "x");
              if (reply.isError() && reply.text().startsWith("OOM")) {
                return true;
              }
            }
            return false;
          }
        });
  }

  private static Reply answer(SlotClient client, String... words) {
    return Await.value(
        "an answer to " + words[0],
        Cluster.HEAL_LIMIT,
        () -> Optional.ofNullable(client.call(words)));
  }

  private static void awaitPrimaries(Cluster cluster, List<Integer> expected) {
    Await.until(
        "primaries " + expected,
        Cluster.HEAL_LIMIT,
        () -> primariesPerProcess(cluster).equals(expected));
  }

  private static List<Integer> primariesPerProcess(Cluster cluster) {
    Integer[] counts = {0, 0, 0};
    for (int shard = 0; shard < cluster.options().shards(); shard++) {
      for (int zone = 0; zone < counts.length; zone++) {
        counts[zone] += cluster.isPrimary(cluster.dataPorts(shard).get(zone)) ? 1 : 0;
      }
    }
    return List.of(counts);
  }
}
