package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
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

/** What the store keeps from one run to the next. */
@Tag("cluster")
class RestartTest {
  @TempDir Path directory;

  @Test
  void anAcceptedRestoreResumesAndItsEventsAreDeliveredInOrder() throws IOException {
    try (Receiver webhook = new Receiver()) {
      webhook.failures.set(2);
      try (TestPlane plane = TestPlane.idle(directory)) {
        String upload =
            plane.plane().uploads().save(new ByteArrayInputStream("REDIS0099".getBytes(UTF_8)));
        plane.call("CreateParameterGroup", "{ParameterGroupName:'p', Family:'memorydb_redis7'}");
        plane.createCluster(
            "shop",
            "ParameterGroupName:'p', SnapshotArns:['%s'], SnsTopicArn:'%s/hook-token'"
                .formatted(upload, webhook.url()));
        plane.call("ResetParameterGroup", "{ParameterGroupName:'p', AllParameters:true}");
      }
      try (TestPlane plane = TestPlane.start(directory)) {
        plane.awaitCluster("shop", "restore-failed");
        String cause = plane.awaitEvent("shop", "ClusterRestoreFailed");
        assertTrue(cause.contains("version"), cause);
        plane.call("DeleteCluster", "{ClusterName:'shop'}");
        PlaneClient.poll(() -> webhook.bodies, bodies -> bodies.size() == 3);
        assertEquals(
            List.of("ClusterParametersChanged", "ClusterRestoreFailed", "DeleteClusterComplete"),
            PlaneClient.json(webhook.bodies.toString()).findValuesAsText("Name"));
        assertFalse(plane.call("DescribeAuditLog", "{}").toString().contains("hook-token"));
      }
    }
  }

  @Test
  void formatVersion1Opens() throws IOException, SQLException {
    try (InputStream fixture = getClass().getResourceAsStream("/store-v1.sql")) {
      execute(new String(fixture.readAllBytes(), UTF_8));
    }
    try (TestPlane plane = TestPlane.idle(directory)) {
      assertEquals("ENGRFIXTURE", plane.keyId());
      assertEquals("false", plane.cluster("again").get("DataTiering").asText());
      assertEquals("Restoring", plane.cluster("again").at("/Operation/Description").asText());
      Map.of(
              "DescribeSnapshots",
              "last",
              "DescribeUsers",
              "robot",
              "DescribeACLs",
              "apps",
              "DescribeParameterGroups",
              "tuned",
              "DescribeSubnetGroups",
              "east",
              "DescribeSecurityGroups",
              "127.0.0.3",
              "DescribeBackupKeys",
              "vault",
              "DescribeAuditLog",
              "CreateUser")
          .forEach(
              (action, text) ->
                  assertTrue(
                      plane.call(action, "{}").toString().contains('"' + text + '"'), action));
      assertEquals(
          "UserCreated",
          plane.call("DescribeEvents", "{StartTime:0, EndTime:4e9}").at("/Events/0/Name").asText());
    }
  }

  @Test
  void clustersOfAnotherProvisionerAreRefused() throws IOException, SQLException {
    try (InputStream fixture = getClass().getResourceAsStream("/store-v1.sql")) {
      execute(
          new String(fixture.readAllBytes(), UTF_8)
              .replace("\"ProxyPort\"", "\"ProxyHost\":\"again-endpoint\",\"ProxyPort\""));
    }
    assertTrue(openFailure().contains("clusters of another --provisioner"));
  }

  @Test
  void aNewerFormatIsRefused() throws SQLException {
    execute("PRAGMA user_version = 3");
    assertTrue(openFailure().contains("format version 3"));
  }

  @Test
  void aSecondControlPlaneIsRefused() throws IOException {
    try (TestPlane plane = TestPlane.idle(directory)) {
      assertTrue(openFailure().contains("another control plane"));
      assertTrue(plane.call("CreateACL", "{ACLName:'a'}").has("ACL"));
    }
  }

  private String openFailure() {
    return assertThrows(IOException.class, () -> TestPlane.idle(directory)).getMessage();
  }

  private void execute(String sql) throws SQLException {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("control.db"));
        Statement statement = database.createStatement()) {
      statement.executeUpdate(sql);
    }
  }
}
