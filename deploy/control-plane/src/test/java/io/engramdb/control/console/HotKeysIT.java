package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.TestPlane;
import io.engramdb.control.cluster.ClusterAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The console's actions for hot and large keys, against a real node. */
@Tag("long")
class HotKeysIT {
  private static final Map<String, String> CLUSTER = Map.of("ClusterName", "shop");

  @Test
  void ranksKeysForAdministratorsAndNamesWhatIsMissing(@TempDir Path directory) throws Exception {
    try (TestPlane plane = TestPlane.start(directory)) {
      ConsoleClient console = new ConsoleClient(plane).signedIn(plane.keyId(), plane.secret());
      ConsoleClient reader = console.signedIn(console.createReadOnlyKey());
      plane.createCluster("shop", "");
      plane.awaitCluster("shop", "available");
      ClusterAccess access = plane.plane().locator().locate("shop");
      ClusterAccess.Node node = access.nodes().getFirst();

      assertEquals(0, console.call("DescribeHotKeys", CLUSTER).path("StartMillis").asLong(-1));
      assertEquals(
          400, console.status("StartHotKeys", Map.of("ClusterName", "shop", "Seconds", 0)));
      for (String action : List.of("StartHotKeys", "StopHotKeys", "FindLargestKeys")) {
        assertEquals(403, reader.status(action, CLUSTER), action);
      }
      console.call("StartHotKeys", CLUSTER);
      console.call("StartHotKeys", CLUSTER);
      try (Jedis redis = new Jedis(node.host(), node.port(), 30_000)) {
        redis.auth(access.user(), access.password());
        redis.set("a", "x".repeat(10_000));
        redis.set("long".repeat(1000), "");
      }
      console.call("StopHotKeys", CLUSTER);

      String name = Excerpt.of("a").base64();
      JsonNode run = console.call("DescribeHotKeys", CLUSTER);
      assertFalse(run.path("Active").asBoolean(true));
      assertEquals(name, run.at("/ByNet/0/Name/Base64").asText());
      assertTrue(run.at("/ByNet/0/Openable").asBoolean());
      assertFalse(run.at("/ByNet/1/Openable").asBoolean(true));
      JsonNode withoutNames = reader.call("DescribeHotKeys", CLUSTER);
      assertEquals(0, withoutNames.path("ByCpu").size() + withoutNames.path("ByNet").size());
      assertEquals(2, withoutNames.path("Slots").size());
      JsonNode sizes = console.call("FindLargestKeys", CLUSTER);
      assertEquals(name, sizes.at("/Keys/0/Key/Name/Base64").asText());
      assertEquals(15495, sizes.at("/Slots/0/Slot").asInt());

      ClusterAccess.Node down =
          new ClusterAccess.Node("down", "0002", "", node.host(), node.port(), false, false);
      ClusterNodes nodes =
          new ClusterNodes(
              new ClusterAccess(List.of(node, down), null, access.user(), access.password()));
      assertEquals(List.of("down"), HotKeys.describe(nodes, true).unreachable());
      LargestKeys.Report partial = LargestKeys.find(nodes);
      assertEquals(2, partial.keys().size());
      assertEquals(
          List.of(new LargestKeys.Failure("0002", "shard 0002 has no primary")),
          partial.failures());
    }
  }
}
