package io.engramdb.it.monitoring;

import static io.engramdb.it.monitoring.MonitoredClusterIT.alerts;
import static io.engramdb.it.monitoring.MonitoredClusterIT.await;
import static io.engramdb.it.monitoring.MonitoredClusterIT.withoutData;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedRegions;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus watches one region while the other stops and returns. */
@NullMarked
@Tag("long")
@Tag("install")
class MonitoredRegionsIT {
  @TempDir Path temp;

  @Test
  void queriesReturnDataAndAlertsFollowTheLink() throws Exception {
    List<String> queries = MonitoringFiles.queries("local", true);
    assertFalse(queries.isEmpty());
    try (ManagedRegions regions = new ManagedRegions(temp.resolve("regions"))) {
      int metricsPort = regions.port(1) + 50;
      regions.all().run(regions.up("--regions 2 --single-node --metrics-port " + metricsPort));
      try (Prometheus prometheus = new Prometheus(configure(metricsPort));
          RespClient client = RespClient.connect(Endpoint.plain(regions.port(1)))) {
        await(List.of(1.0), () -> prometheus.values("engram_regions_peer_up"));
        await(Set.of(), () -> alerts(prometheus, "local"));

        regions.region(2).run("down");
        await(
            List.of(),
            () -> {
              // The time until memory is full exists only while a journal grows that cannot move
              // to disk: a large one whose key is being written.
              assertFalse(client.call("RPUSH", "queue", "v".repeat(16 << 10)).isError());
              return withoutData(prometheus, queries);
            });
        await(Set.of("EngramRegionLinkDown"), () -> alerts(prometheus, "local"));

        regions.all().run("up");
        await(Set.of(), () -> alerts(prometheus, "local"));
      }
    }
  }

  private Path configure(int metricsPort) throws IOException {
    Files.copy(MonitoringFiles.DIRECTORY.resolve("alerts.yml"), temp.resolve("alerts.yml"));
    return Files.writeString(
        temp.resolve("prometheus.yml"),
        MonitoringFiles.read("prometheus.yml")
            .replace("15s", "1s")
            .replaceFirst("targets: .*", "targets: ['127.0.0.1:" + metricsPort + "']"));
  }
}
