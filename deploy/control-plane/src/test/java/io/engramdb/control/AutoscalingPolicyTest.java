package io.engramdb.control;

import static io.engramdb.control.PlaneClient.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The actions and the stored form of autoscaling policies. No nodes run. */
@Tag("cluster")
class AutoscalingPolicyTest {
  private static final String SHOP = "{ClusterName:'shop'}";

  @TempDir Path directory;

  @Test
  void aPolicyIsCheckedStoredAndDeleted() throws IOException {
    try (TestPlane plane = TestPlane.idle(directory)) {
      plane.createCluster("shop", "NumReplicasPerShard:2, SingleNode:false");
      Map.of(
              "MinShards:1", "MaxShards is required",
              "MinShards:0, MaxShards:2", "minimum number of shards",
              "MinShards:3, MaxShards:2", "maximum number of shards",
              "MinShards:1, MaxShards:33", "at most 32 shards",
              "MinShards:1, MaxShards:31", "at most 90 nodes",
              "MinShards:1, MaxShards:2, LoadPercent:100", "load target",
              "MinShards:1, MaxShards:2, MemoryPercent:0.7", "MemoryPercent has the wrong type")
          .forEach((members, cause) -> assertRefused(plane, "shop", members, cause));
      assertRefused(plane, "absent", "MinShards:1, MaxShards:2", "does not exist");
      for (int i = 0; i < 2; i++) {
        plane.call("PutAutoscalingPolicy", "{ClusterName:'SHOP', MinShards:1, MaxShards:3}");
      }
    }
    try (TestPlane plane = TestPlane.idle(directory)) {
      assertEquals(
          json(
              "{MinShards:1, MaxShards:3, MemoryPercent:70, LoadPercent:60, ScaleOutSeconds:60,"
                  + " ScaleInSeconds:3600}"),
          plane.call("DescribeAutoscalingPolicy", SHOP).get("Policy"));
      plane.call("DeleteAutoscalingPolicy", SHOP);
      plane.call("DeleteAutoscalingPolicy", SHOP);
      assertFalse(plane.call("DescribeAutoscalingPolicy", SHOP).has("Policy"));
      assertEquals(
          List.of("AutoscalingPolicyDeleted", "AutoscalingPolicyChanged"),
          plane.call("DescribeEvents", "{SourceName:'shop'}").findValuesAsText("Name"));

      plane.call(
          "CreateMultiRegionCluster",
          "{MultiRegionClusterNameSuffix:'g', NodeType:'db.t4g.small'}");
      plane.createCluster("eu", "MultiRegionClusterName:'engram-g', TLSEnabled:true");
      assertRefused(plane, "eu", "MinShards:1, MaxShards:2", "Multi-Region");
    }
  }

  @Test
  void anEarlierStoreHasNoPolicyAndTheStoredFormOpens() throws IOException, SQLException {
    execute(fixture("/store-v1.sql"));
    assertFalse(describeFixture().has("Policy"));

    execute(fixture("/store-v2-autoscaling.sql"));
    assertEquals(7200, describeFixture().at("/Policy/ScaleInSeconds").asInt());
    assertEquals("Staying at 4 shards.", describeFixture().at("/LastDecision/Message").asText());

    // As if an earlier release had deleted the cluster, and created another of its name.
    execute("UPDATE documents SET json = replace(json, 'd351', '0000') WHERE kind = 'Autoscaling'");
    assertFalse(describeFixture().has("Policy"));
  }

  private static void assertRefused(TestPlane plane, String name, String members, String cause) {
    String message =
        plane
            .refusal("PutAutoscalingPolicy", "{ClusterName:'%s', %s}".formatted(name, members))
            .getMessage();
    assertTrue(message.contains(cause), message);
  }

  private JsonNode describeFixture() throws IOException {
    try (TestPlane plane = TestPlane.idle(directory)) {
      return plane.call("DescribeAutoscalingPolicy", "{ClusterName:'again'}");
    }
  }

  private String fixture(String name) throws IOException {
    try (InputStream text = getClass().getResourceAsStream(name)) {
      return new String(text.readAllBytes(), UTF_8);
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("control.db"));
        Statement statement = database.createStatement()) {
      statement.executeUpdate(sql);
    }
  }
}
