package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.api.Json;
import io.engramdb.control.model.AppliedPolicy;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.ParameterGroup;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.Snapshot;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The responses in the states that resources pass through. No nodes run, so nothing settles. */
@SharedFixture
@Tag("cluster")
class ShapesTest {
  private static TestPlane plane;
  private static Resources resources;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    plane = TestPlane.idle(directory);
    resources = plane.plane().locator().resources();
  }

  @AfterAll
  static void stop() throws IOException {
    plane.close();
  }

  @Test
  void theIdentityFollowsTheEngineVersion() {
    plane.createCluster("as-default", "NumShards:1");
    plane.createCluster("as-redis8", "EngineVersion:'8.8'");
    plane.createCluster("as-valkey", "Engine:'valkey'");
    assertEquals(
        List.of("7.1 redis-7.2", "8.8 redis-8.8", "7.3 valkey-9.1"),
        Stream.of("as-default", "as-redis8", "as-valkey")
            .map(name -> resources.clusters().get(name).options())
            .map(options -> options.engineVersion() + " " + options.identity())
            .toList());
  }

  @Test
  void aClusterWithoutNodesShowsItsPlannedShards() {
    plane.createCluster("plan", "NumShards:2, NumReplicasPerShard:1, SingleNode:false");
    assertEquals(
        List.of("0001", "plan-0001-001", "plan-0001-002", "0002", "plan-0002-001", "plan-0002-002"),
        plane.cluster("plan").get("Shards").findValuesAsText("Name"));
    assertEquals(List.of("0-8191", "8192-16383"), plane.cluster("plan").findValuesAsText("Slots"));
    for (Cluster.Phase phase : Cluster.Phase.values()) {
      resources.clusters().put(resources.clusters().get("plan").settle(phase, Instant.now()));
      JsonNode shard = plane.cluster("plan").at("/Shards/0");
      assertEquals(2, shard.get("NumberOfNodes").asInt());
      assertEquals(
          phase == Cluster.Phase.RUNNING ? "unknown" : phase.label(), shard.get("Status").asText());
    }
  }

  @Test
  void usersAndAclsArePendingUntilTheNodesHaveThem() throws IOException {
    for (String user : List.of("ann", "bob", "cat")) {
      plane.call(
          "CreateUser",
          "{UserName:'%s', AccessString:'on', AuthenticationMode:{Passwords:['%s']}}"
              .formatted(user, "x".repeat(16)));
    }
    plane.call("CreateACL", "{ACLName:'team', UserNames:['ann', 'cat']}");
    plane.call("CreateSecurityGroup", "{SecurityGroupId:'sg-old'}");
    Cluster stored = running("users", "ACLName:'team', SecurityGroupIds:['sg-old']");
    plane.plane().locator().handles().of(stored).driver().create(stored, null);

    plane.call("UpdateACL", "{ACLName:'team', UserNamesToAdd:['bob'], UserNamesToRemove:['ann']}");
    plane.call("DeleteUser", "{UserName:'cat'}");
    JsonNode acl = plane.call("DescribeACLs", "{ACLName:'team'}").at("/ACLs/0");
    assertEquals(PlaneClient.json("['ann', 'cat']"), acl.get("UserNames"));
    assertEquals(
        PlaneClient.json("{UserNamesToAdd:['bob'], UserNamesToRemove:['ann', 'cat']}"),
        acl.get("PendingChanges"));
    assertEquals("modifying", userStatus("ann"));
    assertEquals("deleting", userStatus("cat"));

    plane.call(
        "UpdateCluster", "{ClusterName:'users', ACLName:'open-access', SecurityGroupIds:[]}");
    JsonNode cluster = plane.cluster("users");
    assertEquals("team", cluster.get("ACLName").asText());
    assertEquals("open-access", cluster.at("/PendingUpdates/ACLs/ACLToApply").asText());
    assertEquals("removing", cluster.at("/SecurityGroups/0/Status").asText());
    assertEquals("InvalidACLStateFault", plane.refusal("DeleteACL", "{ACLName:'team'}").type());

    settle("users");
    assertEquals("open-access", plane.cluster("users").get("ACLName").asText());
    assertFalse(plane.cluster("users").has("PendingUpdates"));
    assertEquals("UserNotFoundFault", plane.refusal("DescribeUsers", "{UserName:'cat'}").type());
  }

  @Test
  void aSnapshotScheduleIsPendingUntilTheNodesHaveRestarted() {
    Cluster old = running("daily", "");
    resources
        .clusters()
        .put(
            old.with(old.shape().withBackups("05:00-06:00", 7), old.options())
                .begin(new Operation.Reshape(Instant.now(), old.shape(), null, false)));
    JsonNode cluster = plane.cluster("daily");
    assertEquals(0, cluster.get("SnapshotRetentionLimit").asInt());
    assertEquals(
        PlaneClient.json("{Settings:{SnapshotRetentionLimit:7, SnapshotWindow:'05:00-06:00'}}"),
        cluster.get("PendingUpdates"));
  }

  @Test
  void aSnapshotThatWaitsHasShardsAndYieldsToTheDeletionOfItsCluster() {
    running("stuck", "NumShards:2");
    plane.call("CreateSnapshot", "{ClusterName:'stuck', SnapshotName:'Waits'}");
    String request = "{SnapshotName:'Waits', ShowDetail:true}";
    JsonNode snapshot = plane.call("DescribeSnapshots", request).at("/Snapshots/0");
    assertEquals("waits", snapshot.get("Name").asText());
    assertEquals(2, snapshot.at("/ClusterConfiguration/Shards").size());
    assertTrue(snapshot.at("/ClusterConfiguration/VpcId").asText().startsWith("vpc-"));
    assertEquals(
        "SnapshotNotFoundFault",
        plane.refusal("DescribeSnapshots", "{SnapshotName:'waits', ClusterName:'other'}").type());

    String deletion = "{ClusterName:'stuck'}";
    assertEquals("InvalidClusterStateFault", plane.refusal("DeleteCluster", deletion).type());
    ObjectNode older = Json.MAPPER.valueToTree(resources.snapshots().get("waits"));
    resources.snapshots().put(Json.read(older.put("CreateTime", 0).toString(), Snapshot.class));
    plane.call("DeleteCluster", deletion);
    assertEquals("failed", plane.call("DescribeSnapshots", request).findValue("Status").asText());
  }

  @Test
  void newNamesAreInLowerCaseAndStoredOnesKeepTheirs() {
    JsonNode group =
        plane.call(
            "CreateParameterGroup", "{ParameterGroupName:'myRedis6x', Family:'memorydb_redis6'}");
    assertTrue(group.findValue("ARN").asText().endsWith("/myredis6x"));
    JsonNode subnets = plane.call("CreateSubnetGroup", "{SubnetGroupName:'Net', SubnetIds:['a']}");
    assertEquals("net", subnets.at("/SubnetGroup/Name").asText());
    assertTrue(subnets.at("/SubnetGroup/VpcId").asText().startsWith("vpc-"));
    assertEquals("acl", plane.call("CreateACL", "{ACLName:'Acl'}").at("/ACL/Name").asText());

    resources.parameterGroups().put(new ParameterGroup("Older", "memorydb_redis7", "", Map.of()));
    assertEquals(
        "Older",
        plane
            .createCluster("mixed", "ParameterGroupName:'older'")
            .get("ParameterGroupName")
            .asText());
  }

  @Test
  void aReferenceThatCanNeverExistIsATerminalError() {
    String cluster = "{ClusterName:'c', NodeType:'db.t4g.small', ACLName:";
    for (String call :
        List.of(
            "CreateACL {ACLName:'a', UserNames:['invalid username']}",
            "CreateSnapshot {ClusterName:'no cluster', SnapshotName:'s'}",
            "CopySnapshot {SourceSnapshotName:'1st', TargetSnapshotName:'s'}",
            "CreateCluster " + cluster + "'a_b'}",
            "CreateCluster " + cluster + "'open-access', ParameterGroupName:''}",
            "CreateCluster " + cluster + "'open-access', SubnetGroupName:'a/b'}")) {
      String[] parts = call.split(" ", 2);
      assertEquals(
          "InvalidParameterValueException", plane.refusal(parts[0], parts[1]).type(), call);
    }
    assertEquals(
        "UserNotFoundFault",
        plane.refusal("CreateACL", "{ACLName:'a', UserNames:['later']}").type());
  }

  @Test
  void theDefaultUserHasNoPasswordCount() {
    assertEquals(
        PlaneClient.json("{Type:'no-password'}"),
        plane.call("DescribeUsers", "{UserName:'default'}").findValue("Authentication"));
  }

  private static String userStatus(String name) {
    return plane.call("DescribeUsers", "{UserName:'" + name + "'}").findValue("Status").asText();
  }

  private static Cluster running(String name, String members) {
    plane.createCluster(name, members);
    Cluster cluster = resources.clusters().get(name).settle(Cluster.Phase.RUNNING, Instant.now());
    resources.clusters().put(cluster);
    settle(name);
    return cluster;
  }

  /** Stores what the policy writer does once the nodes have confirmed. */
  private static void settle(String name) {
    Cluster cluster = resources.clusters().get(name);
    String acl = cluster.options().acl();
    resources
        .appliedPolicies()
        .put(
            new AppliedPolicy(
                name, acl, resources.acls().get(acl).userNames(), cluster.securityGroups(), null));
    resources.policyChanges().delete(name);
  }
}
