package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.MultiRegionCluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.Resources;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The responses and refusals of the Multi-Region actions. No nodes run. */
@SharedFixture
@Tag("cluster")
class MultiRegionTest {
  private static final String INVALID = "InvalidParameterValueException";
  private static final String COMBINATION = "InvalidParameterCombinationException";
  private static final String STATE = "InvalidMultiRegionClusterStateFault";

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
  void anEmptyGroupIsCreatedTaggedUpdatedAndDeleted() {
    String arn = "arn:aws:memorydb::000000000000:multiregioncluster/engram-empty";
    assertEquals(
        PlaneClient.json(
            """
            {MultiRegionClusterName:'engram-empty', Status:'available',
             NodeType:'db.t4g.small', Engine:'valkey', EngineVersion:'7.3', NumberOfShards:1,
             Clusters:[], MultiRegionParameterGroupName:'default.memorydb-valkey7.multiregion',
             TLSEnabled:true, ARN:'%s'}
            """
                .formatted(arn)),
        create("empty", "Tags:[{Key:'team', Value:'a'}]"));
    String resource = "{ResourceArn:'" + arn + "'}";
    assertEquals(List.of("team"), plane.call("ListTags", resource).findValuesAsText("Key"));

    plane.call(
        "UpdateMultiRegionCluster",
        named("empty", "Description:'new', ShardConfiguration:{ShardCount:3}"));
    assertEquals("new", describe("empty").get("Description").asText());
    assertEquals(3, describe("empty").get("NumberOfShards").asInt());
    assertTrue(
        plane
            .call("ListAllowedMultiRegionClusterUpdates", named("empty", ""))
            .get("ScaleUpNodeTypes")
            .toString()
            .contains("db.t4g.medium"));

    JsonNode deleted = plane.call("DeleteMultiRegionCluster", named("empty", ""));
    assertEquals("deleting", deleted.findValue("Status").asText());
    refused("MultiRegionClusterNotFoundFault", "DescribeMultiRegionClusters", named("empty", ""));
    refused("MultiRegionClusterNotFoundFault", "ListTags", resource);
  }

  @Test
  void aSnapshotNamesTheGroupOfItsCluster() {
    create("saved", "");
    join("saved", "saved-eu", "eu-west-1", "");
    settle("saved-eu");
    JsonNode configuration =
        plane
            .call("CreateSnapshot", "{ClusterName:'saved-eu', SnapshotName:'saved'}")
            .at("/Snapshot/ClusterConfiguration");
    assertEquals("engram-saved", configuration.get("MultiRegionClusterName").asText());
    assertEquals(
        describe("saved").get("MultiRegionParameterGroupName"),
        configuration.get("MultiRegionParameterGroupName"));
  }

  @Test
  void invalidSettingsAreRefused() {
    create("taken", "");
    refusedCreation("MultiRegionClusterAlreadyExistsFault", "TAKEN", "");
    refusedCreation(INVALID, "../x", "");
    refusedCreation(INVALID, "bad", "NumShards:0");
    refusedCreation(INVALID, "bad", "EngineVersion:'1.0'");
    refusedCreation(
        "MultiRegionParameterGroupNotFoundFault", "bad", "MultiRegionParameterGroupName:'none'");
    refused(INVALID, "UpdateMultiRegionCluster", named("taken", "NodeType:'db.none'"));
    refused(INVALID, "UpdateMultiRegionCluster", named("taken", "UpdateStrategy:'fast'"));
    refused(COMBINATION, "UpdateMultiRegionCluster", named("taken", "EngineVersion:'7.2'"));
    assertEquals("MultiRegionClusterNotFoundFault", refusedJoin("none", "eu-west-1", ""));
    for (String other : List.of("NumShards:2", "TLSEnabled:false", "Engine:'redis'")) {
      assertEquals(COMBINATION, refusedJoin("taken", "eu-west-1", "," + other), other);
    }
    assertEquals(INVALID, refusedJoin("taken", "eu_west.1!", ""));
    assertEquals(0, describe("taken").get("Clusters").size());
  }

  @Test
  void aClusterJoinsInItsSigningRegionAndInheritsTheSettings() {
    create("shop", "NumShards:2, TLSEnabled:false");
    JsonNode cluster = join("shop", "shop-eu", "eu-west-1", "");
    String arn = "arn:aws:memorydb:eu-west-1:000000000000:cluster/shop-eu";
    assertEquals(arn, cluster.get("ARN").asText());
    assertEquals("engram-shop", plane.cluster("shop-eu").get("MultiRegionClusterName").asText());
    assertEquals(2, cluster.get("NumberOfShards").asInt());
    assertEquals("valkey", cluster.get("Engine").asText());
    assertFalse(cluster.get("TLSEnabled").asBoolean());
    assertEquals("updating", describe("shop").get("Status").asText());
    assertEquals(
        PlaneClient.json(
            "[{ClusterName:'shop-eu', Region:'eu-west-1', Status:'creating', ARN:'" + arn + "'}]"),
        describe("shop").get("Clusters"));

    assertEquals(STATE, refusedJoin("shop", "eu-west-1", ""));
    refused(STATE, "DeleteMultiRegionCluster", named("shop", ""));
    refused(STATE, "UpdateMultiRegionCluster", named("shop", "ShardConfiguration:{ShardCount:3}"));
    refused(INVALID, "DeleteCluster", named("other", "ClusterName:'shop-eu'"));
    refused("InvalidClusterStateFault", "AbandonRegionalCluster", "{ClusterName:'shop-eu'}");
  }

  @Test
  void theRequestCanNameTheRegionInPlaceOfTheSignature() {
    create("named", "");
    join("named", "named-ap", "eu-west-1", ", Region:'ap-south-1'");
    assertEquals(List.of("ap-south-1"), describe("named").findValuesAsText("Region"));
    assertEquals(INVALID, refusedJoin("named", "eu-west-1", ", Region:'a b'"));
    refused(
        COMBINATION,
        "CreateCluster",
        "{ClusterName:'lone', NodeType:'db.t4g.small', ACLName:'open-access', Region:'eu'}");
  }

  @Test
  void otherClustersKeepTheRegionOfTheControlPlane() {
    JsonNode response =
        plane.callIn(
            "eu-west-1",
            "CreateCluster",
            "{ClusterName:'alone', NodeType:'db.t4g.small', ACLName:'open-access'}");
    assertEquals(
        "arn:aws:memorydb:us-east-1:000000000000:cluster/alone",
        response.findValue("ARN").asText());
    assertFalse(response.get("Cluster").has("MultiRegionClusterName"));
  }

  @Test
  void aGroupHasAtMostFiveRegions() {
    create("wide", "");
    for (int i = 1; i <= 5; i++) {
      join("wide", "wide-" + i, "region-" + i, "");
    }
    assertEquals(STATE, refusedJoin("wide", "region-6", ""));
  }

  @Test
  void theOnlyCopyIsKeptWhileAnotherRegionWaitsForIt() {
    create("copy", "");
    join("copy", "copy-1", "region-1", "");
    settle("copy-1");
    join("copy", "copy-2", "region-2", "");
    refused("InvalidClusterStateFault", "DeleteCluster", "{ClusterName:'copy-1'}");
    plane.call("DeleteCluster", named("copy", "ClusterName:'copy-2'"));
    plane.call("DeleteCluster", "{ClusterName:'copy-1'}");
  }

  @Test
  void aSizeIsShownOnceEveryRegionHasIt() {
    create("size", "");
    join("size", "size-1", "region-1", "");
    Cluster old = settle("size-1");
    refused(
        COMBINATION, "UpdateCluster", "{ClusterName:'size-1', ShardConfiguration:{ShardCount:2}}");

    String stored = Json.write(resources.multiRegionClusters().get("engram-size"));
    resources.multiRegionClusters().put(Json.read(twoShards(stored), MultiRegionCluster.class));
    Cluster.Shape larger = Json.read(twoShards(Json.write(old.shape())), Cluster.Shape.class);
    resources
        .clusters()
        .put(
            old.with(larger, old.options())
                .begin(new Operation.Reshape(Instant.now(), old.shape(), null, false)));
    assertEquals(1, describe("size").get("NumberOfShards").asInt());
    settle("size-1");
    assertEquals(2, describe("size").get("NumberOfShards").asInt());
  }

  @Test
  void parameterGroupsShowTheDefaults() {
    assertEquals(
        List.of("memorydb_redis6", "memorydb_redis7", "memorydb_valkey7"),
        plane.call("DescribeMultiRegionParameterGroups", "{}").findValuesAsText("Family"));
    String action = "DescribeMultiRegionParameters";
    String group = "{MultiRegionParameterGroupName:'default.memorydb-valkey7.multiregion'";
    assertTrue(plane.call(action, group + "}").findValuesAsText("Name").contains("timeout"));
    assertEquals(List.of(), plane.call(action, group + ", Source:'user'}").findValues("Name"));
    refused(INVALID, action, group + ", Source:'other'}");
    refused(
        "MultiRegionParameterGroupNotFoundFault", action, "{MultiRegionParameterGroupName:'x'}");
  }

  @Test
  void storedRecordsKeepTheirFormat() {
    assertEquals(
        new RegionalCluster("a", "engram-g", "eu-west-1", RegionalCluster.State.MEMBER),
        Json.read(
            """
            {"Name":"a","MultiRegionCluster":"engram-g","Region":"eu-west-1","State":"member"}
            """,
            RegionalCluster.class));
    assertEquals(
        new MultiRegionCluster("engram-g", "d", "db.t4g.small", 2, "valkey", "7.3", "p", true),
        Json.read(
            """
            {"Name":"engram-g","Description":"d","NodeType":"db.t4g.small","Shards":2,
             "Engine":"valkey","EngineVersion":"7.3","ParameterGroup":"p","TLS":true}
            """,
            MultiRegionCluster.class));
  }

  private static String twoShards(String json) {
    return json.replace("\"Shards\":1", "\"Shards\":2");
  }

  private static Cluster settle(String name) {
    Cluster cluster = resources.clusters().get(name).settle(Cluster.Phase.RUNNING, Instant.now());
    resources.clusters().put(cluster);
    return cluster;
  }

  private static JsonNode create(String suffix, String members) {
    return plane
        .call(
            "CreateMultiRegionCluster",
            "{MultiRegionClusterNameSuffix:'%s', NodeType:'db.t4g.small'%s}"
                .formatted(suffix, members.isEmpty() ? "" : ", " + members))
        .get("MultiRegionCluster");
  }

  private static JsonNode join(String suffix, String name, String region, String more) {
    String members = "NodeType:'db.t4g.small', ACLName:'open-access', NumReplicasPerShard:0";
    return plane
        .callIn(
            region, "CreateCluster", named(suffix, "ClusterName:'" + name + "', " + members + more))
        .get("Cluster");
  }

  private static JsonNode describe(String suffix) {
    return plane
        .call("DescribeMultiRegionClusters", named(suffix, "ShowClusterDetails:true"))
        .at("/MultiRegionClusters/0");
  }

  private static String named(String suffix, String members) {
    return "{MultiRegionClusterName:'engram-%s'%s}"
        .formatted(suffix, members.isEmpty() ? "" : ", " + members);
  }

  private static void refused(String type, String action, String json) {
    assertEquals(type, plane.refusal(action, json).type(), json);
  }

  private static void refusedCreation(String type, String suffix, String members) {
    assertEquals(type, assertThrows(ApiException.class, () -> create(suffix, members)).type());
  }

  private static String refusedJoin(String suffix, String region, String more) {
    return assertThrows(ApiException.class, () -> join(suffix, "refused", region, more)).type();
  }
}
