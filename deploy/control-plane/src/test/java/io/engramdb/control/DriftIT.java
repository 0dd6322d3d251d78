package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes a cluster outside the API, and checks what the API then reports and repairs. */
@Tag("long")
class DriftIT {
  @TempDir Path directory;
  private TestPlane plane;

  @AfterEach
  void stop() throws IOException {
    plane.close();
  }

  @Test
  void usersAndParametersAreRestoredButNotThoseLeftToApplications() throws IOException {
    create("NumShards:2");
    assertEquals(
        List.of("0001", "shop-0001-001", "0002", "shop-0002-001"),
        plane.cluster("shop").get("Shards").findValuesAsText("Name"));
    try (MemberClient node = manager()) {
      node.changeCatalog(
          Stream.of(
                  "CONFIG SET notify-keyspace-events Kx slowlog-max-len 1",
                  "CONFIG SET client-allow-list 127.0.0.0/8",
                  "ACL SETUSER default on nopass ~* +@all",
                  "ACL SETUSER extra on nopass",
                  "ACL SETUSER engram_admin >second",
                  "ACL DELUSER app")
              .map(command -> List.of(command.split(" ", -1)))
              .toList());
      assertContains(
          "parameter slowlog-max-len, the allow list, user app, user default, user engram_admin,"
              + " user extra.",
          plane.awaitEvent("shop", "DriftRepaired"));
      assertEquals(List.of("app", "default", "engram_admin"), node.userNames());
      assertEquals("77", value(node, "slowlog-max-len"));

      plane.call("ResetParameterGroup", "{ParameterGroupName:'tuned', AllParameters:true}");
      plane.awaitCluster("shop", "available");
      assertEquals("128", value(node, "slowlog-max-len"));

      plane.server().close();
      plane.plane().close();
      node.call("ACL", "SETUSER", "app", "+flushall");
      plane = TestPlane.start(directory);
      PlaneClient.poll(this::repairs, repairs -> repairs.size() == 2);
      assertContains("restored: user app.", repairs().getFirst());
      assertEquals("xK", value(node, "notify-keyspace-events"));
    }
  }

  @Test
  void theIdentityFollowsAnUpdateOfTheEngineAndIsRestored() throws IOException {
    create("EngineVersion:'8.8'");
    try (MemberClient node = manager()) {
      assertEquals("redis-8.8", value(node, "server-identity"));
      plane.call("UpdateCluster", "{ClusterName:'shop', Engine:'valkey'}");
      plane.awaitCluster("shop", "available");
      assertEquals("valkey-9.1", value(node, "server-identity"));

      node.call("CONFIG", "SET", "server-identity", "redis-7.2");
      assertContains("parameter server-identity", plane.awaitEvent("shop", "DriftRepaired"));
      assertEquals("valkey-9.1", value(node, "server-identity"));
    }
  }

  @Test
  void aRefusedLoginIsReportedAndBlocksNoDeletion() throws IOException {
    create("");
    try (MemberClient node = manager()) {
      node.call("ACL", "SETUSER", "engram_admin", "resetpass", ">another");
    }
    assertContains("WRONGPASS", plane.awaitEvent("shop", "LoginRefused"));
    plane.call("UpdateCluster", "{ClusterName:'shop', ACLName:'open-access'}");
    JsonNode cluster = plane.cluster("shop");
    assertEquals("apps", cluster.get("ACLName").asText());
    assertContains("refused the control plane's login", cluster.get("StatusReason").asText());
    plane.call("CreateSnapshot", "{ClusterName:'shop', SnapshotName:'s'}");
    assertContains("login", plane.awaitSnapshot("s", "failed").get("StatusReason").asText());
    plane.call("DeleteCluster", "{ClusterName:'shop'}");
    plane.awaitDeletion("shop");
  }

  @Test
  void aStoppedClusterSaysSoAndChangedBackupSettingsAreRestored() throws IOException {
    create("SnapshotRetentionLimit:7");
    LocalCluster local = new LocalCluster(directory.resolve("clusters/shop"), _ -> {});
    local.stop(PlaneClient.LIMIT);
    assertContains("engram up --dir", plane.awaitEvent("shop", "ClusterStopped"));
    plane.call("UpdateCluster", "{ClusterName:'shop', ACLName:'open-access'}");
    assertEquals("stopped", plane.cluster("shop").get("Status").asText());

    // The node starts with another store, which the API has no field for.
    Path file = directory.resolve("clusters/shop/cluster.json");
    Files.writeString(file, Files.readString(file).replace("/backups/", "/elsewhere/"));
    local.start(WaitLimit.fixed(PlaneClient.LIMIT));
    plane.awaitEvent("shop", "DriftDetected");
    JsonNode cluster = plane.awaitCluster("shop", "available");
    assertEquals("open-access", cluster.get("ACLName").asText());
    assertEquals(7, cluster.get("SnapshotRetentionLimit").asInt());
    try (MemberClient node = manager()) {
      assertFalse(value(node, "snapshot-store").contains("elsewhere"));
    }
    assertEquals(List.of(), repairs());
  }

  private void create(String members) throws IOException {
    plane = TestPlane.start(directory);
    plane.call(
        "CreateUser",
        "{UserName:'app', AccessString:'on ~* +@read', AuthenticationMode:{Passwords:['%s']}}"
            .formatted("x".repeat(16)));
    plane.call("CreateACL", "{ACLName:'apps', UserNames:['app']}");
    plane.call("CreateParameterGroup", "{ParameterGroupName:'tuned', Family:'memorydb_redis7'}");
    plane.call(
        "UpdateParameterGroup",
        "{ParameterGroupName:'tuned', ParameterNameValues:[{ParameterName:'slowlog-max-len',"
            + " ParameterValue:'77'}]}");
    plane.createCluster(
        "shop",
        (members.isEmpty() ? "" : members + ",") + "ACLName:'apps', ParameterGroupName:'tuned'");
    plane.awaitCluster("shop", "available");
  }

  private List<String> repairs() {
    return plane.call("DescribeEvents", "{SourceName:'shop'}").findParents("Name").stream()
        .filter(event -> event.get("Name").asText().equals("DriftRepaired"))
        .map(event -> event.get("Message").asText())
        .toList();
  }

  private MemberClient manager() {
    ClusterAccess access = plane.plane().locator().locate("shop");
    ClusterAccess.Node node = access.nodes().getLast();
    return new MemberClient(
        new ServerAddress(node.host(), node.port(), false, null, access.user(), access.password()),
        Duration.ofSeconds(30));
  }

  private static String value(MemberClient node, String directive) {
    return Replies.text(((List<?>) node.call("CONFIG", "GET", directive)).getLast());
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
