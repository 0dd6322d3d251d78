package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.LocalAutoscaling;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/** A real cluster follows its data by a policy of the control plane. */
@Tag("long")
class AutoscalingPolicyIT {
  private static final int KEYS = 6000;
  private static final int KEPT = 200;
  private static final String VALUE = "v".repeat(10_000);
  private static final String THREE_SHARDS =
      "{ClusterName:'shop', ShardConfiguration:{ShardCount:3}}";

  @Test
  void growsAcrossACrashOfTheControlPlaneAndShrinksAfterDeletions(@TempDir Path directory)
      throws IOException {
    try (ServeProcess serve = ServeProcess.start(directory)) {
      serve.createCluster("shop", "");
      serve.awaitCluster("shop", "available");
      serve.call(
          "PutAutoscalingPolicy",
          "{ClusterName:'shop', MinShards:1, MaxShards:2, MemoryPercent:10, LoadPercent:90,"
              + " ScaleOutSeconds:5, ScaleInSeconds:5}");
      String refusal = serve.refusal("UpdateCluster", THREE_SHARDS).getMessage();
      assertTrue(refusal.contains("autoscaling keeps 1 to 2 shards"), refusal);

      try (RedisClusterClient client = serve.connect("shop")) {
        IntStream.range(0, KEYS).forEach(i -> client.set("key:" + i, i + VALUE));
        String reason = serve.awaitEvent("shop", "AutoscalingOut");
        assertTrue(reason.matches("Scaling out from 1 to 2 shards: .*%.*"), reason);
        assertEquals("updating", serve.cluster("shop").get("Status").asText());
        serve.kill();
        serve.restart();
        assertEquals(2, serve.awaitCluster("shop", "available").get("Shards").size());
        assertKeys(client, KEYS);

        IntStream.range(KEPT, KEYS).forEach(i -> client.del("key:" + i));
        serve.awaitEvent("shop", "AutoscalingIn");
        assertEquals(1, serve.awaitCluster("shop", "available").get("Shards").size());
      }
      try (RedisClusterClient client = serve.connect("shop")) {
        assertKeys(client, KEPT);
      }
      assertEquals(
          List.of("AutoscalingIn", "AutoscalingOut"),
          serve.call("DescribeEvents", "{SourceName:'shop'}").findValuesAsText("Name").stream()
              .filter(name -> name.matches("Autoscaling(In|Out)"))
              .toList());

      serve.call("DeleteCluster", "{ClusterName:'shop'}");
      serve.awaitDeletion("shop");
      serve.createCluster("shop", "");
      assertFalse(serve.call("DescribeAutoscalingPolicy", "{ClusterName:'shop'}").has("Policy"));
      serve.awaitCluster("shop", "available");
    }
  }

  @Test
  void anAdoptedClusterKeepsItsOwnPolicy(@TempDir Path directory) throws IOException {
    Path cluster = directory.resolve("shop");
    try (ServeProcess serve = ServeProcess.start(directory.resolve("plane"))) {
      String port = "--port=" + FreePorts.consecutive(10);
      serve.engram("up", "--dir=" + cluster, port, "--single-node", "--heap=256m").orFail();
      LocalAutoscaling own = new LocalAutoscaling(new ClusterDirectory(cluster));
      own.turnOn(ScalingPolicy.of(1, 2));
      serve.call("AdoptCluster", "{ClusterName:'shop', Directory:'%s'}".formatted(cluster));
      serve.awaitCluster("shop", "available");

      String policy = "{ClusterName:'shop', MinShards:1, MaxShards:4}";
      String refusal = serve.refusal("PutAutoscalingPolicy", policy).getMessage();
      assertTrue(refusal.contains("engram up --autoscale"), refusal);
      refusal = serve.refusal("UpdateCluster", THREE_SHARDS).getMessage();
      assertTrue(refusal.contains("keeps 1 to 2 shards"), refusal);

      own.turnOff();
      assertEquals(4, serve.call("PutAutoscalingPolicy", policy).at("/Policy/MaxShards").asInt());
    } finally {
      PlaneClient.stopCluster(cluster);
    }
  }

  private static void assertKeys(RedisClusterClient client, int count) {
    IntStream.range(0, count).forEach(i -> assertEquals(i + VALUE, client.get("key:" + i)));
  }
}
