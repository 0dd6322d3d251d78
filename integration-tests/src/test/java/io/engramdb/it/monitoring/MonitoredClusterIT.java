package io.engramdb.it.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.SlotClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus and {@code engram doctor} watch two shards with shared processes and log voters. */
@NullMarked
@Tag("long")
@Tag("install")
class MonitoredClusterIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int KEYS = 600;
  private static final String VALUE = "v".repeat(32 << 10);

  /** These alerts depend on the machine that runs the test. */
  private static final String ENVIRONMENT = ".*Slow|EngramLogDiskFilling|EngramFrequentFailovers";

  @TempDir Path temp;

  @Test
  void queriesReturnDataAndAlertsFollowTheCluster() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(temp.resolve("cluster"))) {
      start(cluster);
      try (Prometheus prometheus = new Prometheus(configure(cluster))) {
        await(List.of(6.0), () -> prometheus.values("sum(up)"));
        call(cluster, "FT.CREATE", "docs", "PREFIX", "1", "doc:", "SCHEMA", "title", "TEXT");
        load(cluster);
        List<String> queries = MonitoringFiles.queries("local", false);
        await(
            List.of(),
            () -> {
              // The times of commands and searches need calls on both sides of a scrape.
              cluster.info(cluster.members().getFirst());
              call(cluster, "FT.SEARCH", "docs", "*");
              return withoutData(prometheus, queries);
            });
        checkValues(prometheus);
        await(Set.of(), () -> alerts(prometheus, "local"));
        await(Set.of("EngramShardMissing"), () -> alerts(prometheus, "partial"));
        assertEquals(Set.of("ok"), prometheus.ruleHealth());
        doctor(cluster, "disk,clocks,machines", 0);

        cluster.run("scale --shards 1");
        await(List.of(2.0), () -> prometheus.values("count(up == 0)"));
        await(Set.of(), () -> alerts(prometheus, ".*"));

        cluster.kill(
            cluster.members().stream()
                .filter(member -> member.port() == 0)
                .findFirst()
                .orElseThrow());
        await(Set.of("EngramMemberDown", "EngramQuorumAtRisk"), () -> alerts(prometheus, "local"));
        assertEquals(
            Set.of("shard-1"),
            prometheus.labels("ALERTS{alertname='EngramMemberDown'}", "shard_name"));
        assertEquals("unknown", doctor(cluster, "disk,availability", 1).path("status").asText());

        cluster.servers().forEach(ProcessHandle::destroyForcibly);
        await(
            Set.of("EngramClusterDown", "EngramMemberDown", "EngramQuorumAtRisk"),
            () -> alerts(prometheus, "local"));
        assertFalse(doctor(cluster, "availability", 2).findValuesAsText("status").contains("pass"));
      }
    }
  }

  private void start(ManagedCluster cluster) {
    LocalTime now = LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MINUTES);
    cluster.up(
        "--shards 2 --shards-per-node 2 --replicas 1 --heap 256m --tls"
            + " --flash-size 128m --set maxmemory=4mb"
            + " --metrics-port "
            + metricsPort(cluster.port())
            + " --snapshot-store file:"
            + temp.resolve("store")
            + " --set snapshot-window=%s-%s".formatted(now.minusMinutes(15), now.plusMinutes(15)));
  }

  /** Uses the upper half of the cluster's reserved ports. */
  private static int metricsPort(int clientPort) {
    return clientPort + 20;
  }

  /** Adapts the sample, and adds the first shard again as a cluster whose other shard is gone. */
  private Path configure(ManagedCluster cluster) throws IOException {
    Files.copy(MonitoringFiles.DIRECTORY.resolve("alerts.yml"), temp.resolve("alerts.yml"));
    String sample =
        MonitoringFiles.read("prometheus.yml")
            .replace("15s", "1s")
            .replaceFirst("targets: .*", targets(cluster, 2));
    return Files.writeString(
        temp.resolve("prometheus.yml"),
        sample + "      - {" + targets(cluster, 1) + ", labels: {engram_cluster: partial}}\n");
  }

  private static String targets(ManagedCluster cluster, int shards) throws IOException {
    return "targets: "
        + cluster.members().stream()
            .filter(member -> member.port() != 0 && member.shard() <= shards)
            .map(member -> "'127.0.0.1:" + metricsPort(member.port()) + "'")
            .toList();
  }

  /** Writes keys and reads them back. The redirects count as error replies. */
  private static void load(ManagedCluster cluster) {
    try (SlotClient client = new SlotClient(cluster.endpoint(), List.of(cluster.port()), LIMIT)) {
      List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> "key" + i).toList();
      keys.forEach(
          key -> Await.until("SET " + key, LIMIT, () -> client.call("SET", key, VALUE) != null));
      keys.forEach(key -> Await.until("GET " + key, LIMIT, () -> client.call("GET", key) != null));
    }
  }

  private static void call(ManagedCluster cluster, String... command) throws IOException {
    List<Integer> ports =
        cluster.members().stream().map(member -> member.port()).filter(port -> port != 0).toList();
    try (SlotClient client = new SlotClient(cluster.endpoint(), ports, LIMIT)) {
      Await.until(command[0], LIMIT, () -> client.call(command) != null);
    }
  }

  private static void checkValues(Prometheus prometheus) {
    String ofPrimaries = "{engram_cluster='local'} and on (instance) engram_leading == 1";
    Map.of(
            "engram_shard_slots",
            16384,
            "engram_shard_members_online",
            6,
            "engram_shard_spare_voters",
            2,
            "redis_db_keys",
            KEYS)
        .forEach(
            (metric, sum) ->
                await(
                    List.of(sum.doubleValue()),
                    () -> prometheus.values("sum(" + metric + ofPrimaries + ")")));
    await(Set.of("shard-1", "shard-2"), () -> prometheus.labels("engram_shard_info", "shard_name"));
    // The alert for lagging replicas relies on equal indexes in an idle shard.
    await(
        List.of(0.0, 0.0),
        () ->
            prometheus.values(
                "stddev by (shard_id) (engram_applied_index * on (engram_cluster, instance)"
                    + " group_left (shard_id) engram_member_info)"));
  }

  static List<String> withoutData(Prometheus prometheus, List<String> queries) throws IOException {
    List<String> empty = new ArrayList<>();
    for (String query : queries) {
      if (prometheus.values(query).isEmpty()) {
        empty.add(query);
      }
    }
    return empty;
  }

  /** Includes pending alerts, so that the test need not wait for minutes. */
  static Set<String> alerts(Prometheus prometheus, String clusters) throws IOException {
    return prometheus.labels(
        "ALERTS{engram_cluster=~'%s', alertname!~'%s'}".formatted(clusters, ENVIRONMENT),
        "alertname");
  }

  private static JsonNode doctor(ManagedCluster cluster, String skipped, int exitCode)
      throws IOException {
    Command.Result result = cluster.attempt("doctor --json --skip " + skipped);
    assertEquals(exitCode, result.exitCode(), result::toString);
    return new ObjectMapper().readTree(result.out());
  }

  static <T> void await(T expected, Callable<T> actual) {
    AtomicReference<T> last = new AtomicReference<>();
    Await.value(
        () -> "expected " + expected + ", got " + last,
        LIMIT,
        () -> {
          Await.pause(Duration.ofMillis(200).toNanos());
          last.set(actual.call());
          return Optional.of(last.get()).filter(expected::equals);
        });
  }
}
