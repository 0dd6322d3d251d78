package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.RespClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All processes stand still while the clocks go on, as in a frozen container. */
@Tag("long")
class PausedMachineScenario {
  /** Longer than the default wait of {@code up}, and than Ratis' default limit for a pause. */
  private static final Duration PAUSE = Duration.ofSeconds(70);

  @Test
  void aClusterServesAgainAndAStartContinues(@TempDir Path temp) throws Exception {
    try (Cluster serving = Cluster.start(ClusterOptions.plain().withReplicas(1));
        ManagedCluster starting = new ManagedCluster(temp.resolve("starting"))) {
      try (RespClient client = serving.connectPrimary()) {
        assertTrue(client.call("SET", "greeting", "hello").isOk());
      }
      Process up = starting.spawn("up --wait-seconds 60 --port " + starting.port());
      Await.until(
          "up has started its members", Cluster.UP_LIMIT, () -> starting.servers().size() == 3);
      List<NodeProcess> all = new ArrayList<>(List.of(NodeProcess.of(up)));
      starting.servers().forEach(server -> all.add(NodeProcess.of(server.pid())));
      all.addAll(serving.processes());

      all.forEach(NodeProcess::pause);
      Await.passes(PAUSE);
      all.forEach(NodeProcess::resume);

      assertTrue(up.waitFor(Cluster.UP_LIMIT.toSeconds(), TimeUnit.SECONDS));
      assertEquals(0, up.exitValue(), up.inputReader().readAllAsString());
      serving.awaitHealthy();
      serving.assertAllAlive();
      try (RespClient client = serving.connectPrimary()) {
        assertEquals("hello", client.call("GET", "greeting").text());
      }
    }
  }
}
