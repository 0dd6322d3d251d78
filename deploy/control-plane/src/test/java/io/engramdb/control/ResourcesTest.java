package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import io.engramdb.control.cluster.NodeTypes;
import io.engramdb.control.model.ParameterGroup;
import io.engramdb.control.parameter.Parameters;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.memorydb.MemoryDbClient;
import software.amazon.awssdk.services.memorydb.model.ClusterNotFoundException;
import software.amazon.awssdk.services.memorydb.model.MemoryDbRequest;

/** Validation, references, paging and text, on a control plane that starts no nodes. */
@SharedFixture
@Tag("cluster")
class ResourcesTest {
  private static final String INVALID = "InvalidParameterValueException";
  private static final List<String> AWKWARD =
      List.of(
          "<script>alert(1)</script>",
          "a\"b'; DROP TABLE documents; --",
          "a\r\nuser x on nopass",
          "../../up",
          "a\0 %s ü 🙂",
          "a\n");

  @TempDir static Path directory;
  static TestPlane plane;

  @BeforeAll
  static void start() throws IOException {
    plane = TestPlane.idle(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    plane.close();
  }

  @Test
  void everyActionAndRequestMemberOfTheSdkIsKnown() throws ReflectiveOperationException {
    Set<Class<?>> requests =
        Stream.of(MemoryDbClient.class.getMethods())
            .map(Method::getParameterTypes)
            .flatMap(Stream::of)
            .filter(MemoryDbRequest.class::isAssignableFrom)
            .collect(Collectors.toSet());
    assertEquals(45, requests.size());
    for (Class<?> type : requests) {
      ObjectNode body = Json.MAPPER.createObjectNode();
      ((SdkPojo) type.getMethod("builder").invoke(null))
          .sdkFields().stream().map(SdkField::memberName).forEach(body::putNull);
      String action = type.getSimpleName().replace("Request", "").replaceAll("(?i)acl", "ACL");
      try {
        assertTrue(plane.call(action, body.toString()).elements().next().isArray(), action);
      } catch (ApiException e) {
        assertTrue(
            e.getMessage().matches("\\w+ is required.|Engram .*"), action + ": " + e.getMessage());
      }
    }
  }

  @Test
  void theSdkPagesAndGetsTypedErrors() {
    try (MemoryDbClient sdk = plane.sdk()) {
      List<String> names = IntStream.range(0, 5).mapToObj(i -> "paged-" + i).toList();
      names.forEach(name -> sdk.createACL(acl -> acl.aclName(name)));
      List<String> seen = new ArrayList<>();
      for (var acl : sdk.describeACLsPaginator(all -> all.maxResults(2)).acLs()) {
        if (names.contains(acl.name())) {
          seen.add(sdk.deleteACL(each -> each.aclName(acl.name())).acl().name());
        }
      }
      assertEquals(names, seen);
      assertEquals(
          List.of("The ACL was deleted.", "The ACL was created."),
          sdk
              .describeEventsPaginator(
                  all -> all.sourceName("paged-1").sourceType("acl").maxResults(1))
              .events()
              .stream()
              .map(event -> event.message())
              .toList());
      assertEquals(List.of(), sdk.describeEvents(all -> all.sourceName("paged-%")).events());
      assertEquals(
          List.of(),
          sdk.describeEvents(all -> all.endTime(Instant.now().minusSeconds(600))).events());
      assertThrows(
          ClusterNotFoundException.class,
          () -> sdk.describeClusters(one -> one.clusterName("none")));
    }
    assertEquals(INVALID, plane.refusal("DescribeUsers", "{NextToken:'x'}").type());
    assertEquals(INVALID, plane.refusal("DescribeUsers", "{MaxResults:0}").type());
  }

  @Test
  void freeTextIsReturnedUnchanged() {
    for (String text : AWKWARD) {
      String name = "text-" + AWKWARD.indexOf(text);
      String tags = "[{Key:%1$s, Value:%1$s}]".formatted(Json.write(text));
      JsonNode arn =
          plane
              .createCluster(name, "Description:" + Json.write(text) + ", Tags:" + tags)
              .get("ARN");
      assertEquals(text, plane.cluster(name).get("Description").asText());
      assertEquals(
          text, plane.call("DescribeAuditLog", "{}").at("/Entries/0/Request/Description").asText());
      assertEquals(
          PlaneClient.json(tags),
          plane.call("ListTags", "{ResourceArn:" + arn + "}").get("TagList"));
      assertEquals(
          0,
          plane
              .call(
                  "UntagResource",
                  "{ResourceArn:%s, TagKeys:[%s]}".formatted(arn, Json.write(text)))
              .get("TagList")
              .size());
    }
  }

  @Test
  void namesThatReachPathsOrCommandsAreRefused() {
    Map<String, String> requests =
        Map.of(
            "CreateCluster",
            "{ClusterName:?, NodeType:'db.t4g.small', ACLName:'open-access'}",
            "CreateUser",
            "{UserName:?, AccessString:'on', AuthenticationMode:{Type:'iam'}}",
            "CreateACL",
            "{ACLName:?}",
            "CreateBackupKey",
            "{KeyId:?}",
            "CreateSecurityGroup",
            "{SecurityGroupId:?}",
            "CreateParameterGroup",
            "{ParameterGroupName:?, Family:'memorydb_redis7'}",
            "CreateSubnetGroup",
            "{SubnetGroupName:'zones', SubnetIds:[?]}",
            "AdoptCluster",
            "{ClusterName:'found', Directory:?}");
    for (String text : AWKWARD) {
      requests.forEach(
          (action, json) ->
              assertTrue(
                  plane
                      .refusal(action, json.replace("?", Json.write(text)))
                      .type()
                      .startsWith("Invalid"),
                  action));
    }
  }

  @Test
  void invalidClustersAreRefusedWithTheirFault() {
    """
    NodeType:'db.none' InvalidParameterValueException
    NodeType:'db.r7g.16xlarge',NumShards:32 InsufficientClusterCapacityFault
    ACLName:'none' ACLNotFoundFault
    NumShards:0 InvalidParameterValueException
    NumShards:33 ShardsPerClusterQuotaExceededFault
    NumShards:16,NumReplicasPerShard:5,SingleNode:false NodeQuotaForClusterExceededFault
    NumReplicasPerShard:6 InvalidParameterValueException
    SnapshotRetentionLimit:36 InvalidParameterValueException
    SnapshotWindow:'25:00-26:00' InvalidParameterValueException
    MaintenanceWindow:'sun:01:00-sun:01:30' InvalidParameterValueException
    Port:2147483647 InvalidParameterValueException
    KmsKeyId:'../credentials' InvalidKMSKeyFault
    SecurityGroupIds:['sg-none'] InvalidParameterValueException
    SubnetGroupName:'none' SubnetGroupNotFoundFault
    ParameterGroupName:'none' ParameterGroupNotFoundFault
    SnapshotName:'none' SnapshotNotFoundFault
    SnapshotArns:['file:dump.rdb'] InvalidParameterValueException
    SnapshotArns:['arn:aws:s3:::bucket/../x.rdb'] InvalidParameterValueException
    SnapshotArns:['arn:engram:upload:::../control.db'] InvalidParameterValueException
    SnapshotName:'a',SnapshotArns:['b'] InvalidParameterCombinationException
    SnsTopicArn:'file:topic' InvalidParameterValueException
    EngineVersion:'5.0' InvalidParameterValueException
    DataTiering:'yes' InvalidParameterValueException
    NetworkType:'dual_stack' InvalidParameterValueException
    Tags:[{Key:''}] InvalidParameterValueException
    """
        .lines()
        .map(line -> line.split(" ", 2))
        .forEach(
            row ->
                assertEquals(
                    row[1],
                    assertThrows(
                            ApiException.class, () -> plane.createCluster("bad", row[0]), row[0])
                        .type(),
                    row[0]));
    assertEquals(
        "ClusterNotFoundFault", plane.refusal("DescribeClusters", "{ClusterName:'bad'}").type());
  }

  @Test
  void whatAClusterUsesCannotBeDeletedOrTaken() {
    plane.call("CreateACL", "{ACLName:'used'}");
    plane.call("CreateParameterGroup", "{ParameterGroupName:'used', Family:'memorydb_redis7'}");
    plane.call("CreateSubnetGroup", "{SubnetGroupName:'used', SubnetIds:['x','y']}");
    plane.call("CreateSecurityGroup", "{SecurityGroupId:'used'}");
    JsonNode key = plane.call("CreateBackupKey", "{KeyId:'used'}").findValue("ARN");
    plane.createCluster(
        "Owner",
        "ACLName:'USED', ParameterGroupName:'used', SubnetGroupName:'used',"
            + " SecurityGroupIds:['used'], KmsKeyId:"
            + key);

    assertEquals("InvalidACLStateFault", plane.refusal("DeleteACL", "{ACLName:'used'}").type());
    assertEquals(
        "InvalidParameterGroupStateFault",
        plane.refusal("DeleteParameterGroup", "{ParameterGroupName:'used'}").type());
    assertEquals(
        "SubnetGroupInUseFault",
        plane.refusal("DeleteSubnetGroup", "{SubnetGroupName:'used'}").type());
    assertEquals(
        "SubnetInUse",
        plane.refusal("UpdateSubnetGroup", "{SubnetGroupName:'used', SubnetIds:['y']}").type());
    assertEquals(
        "SecurityGroupInUseFault",
        plane.refusal("DeleteSecurityGroup", "{SecurityGroupId:'used'}").type());
    assertEquals("BackupKeyInUseFault", plane.refusal("DeleteBackupKey", "{KeyId:'used'}").type());
    assertEquals(
        "InvalidClusterStateFault",
        plane.refusal("CreateSnapshot", "{ClusterName:'owner', SnapshotName:'early'}").type());
    assertEquals(
        "ClusterAlreadyExistsFault",
        assertThrows(ApiException.class, () -> plane.createCluster("OWNER", "")).type());
    String samePort = "Port:" + plane.port("owner");
    assertEquals(
        INVALID,
        assertThrows(ApiException.class, () -> plane.createCluster("other", samePort)).type());
  }

  @Test
  void accessStringsAreValidatedAndPasswordsAreNotStored() throws IOException {
    String password = "sixteen-characters";
    plane.call(
        "CreateUser",
        "{UserName:'app', AccessString:'on ~é:* +@read -keys +config|get (+set ~b)',"
            + " AuthenticationMode:{Passwords:['"
            + password
            + "']}}");
    for (String rule :
        List.of("+nosuch", "+config|nosuch", "+@nosuch", "(+get", "NOPASS", ">" + password)) {
      assertEquals(
          INVALID,
          plane.refusal("UpdateUser", "{UserName:'app', AccessString:'on " + rule + "'}").type());
    }
    for (String file : List.of("control.db", "control.db-wal")) {
      assertFalse(
          new String(Files.readAllBytes(directory.resolve(file)), UTF_8).contains(password));
    }
    plane.call("CreateACL", "{ACLName:'apps', UserNames:['app']}");
    assertEquals(
        List.of("app"),
        plane
            .call("DescribeUsers", "{Filters:[{Name:'acl-name', Values:['apps']}]}")
            .findValuesAsText("Name"));
    plane.call("DeleteUser", "{UserName:'app'}");
    assertEquals(0, plane.call("DescribeACLs", "{ACLName:'apps'}").findValue("UserNames").size());
  }

  @Test
  void tokenUsersNeedTls() {
    plane.call(
        "CreateUser", "{UserName:'robot', AccessString:'on', AuthenticationMode:{Type:'iam'}}");
    plane.call("CreateACL", "{ACLName:'plain'}");
    plane.createCluster("plain", "ACLName:'plain'");
    assertTrue(
        plane
            .refusal("UpdateACL", "{ACLName:'plain', UserNamesToAdd:['robot']}")
            .getMessage()
            .contains("TLS"));
    assertEquals(0, plane.call("DescribeACLs", "{ACLName:'plain'}").findValue("UserNames").size());
  }

  @Test
  void zonesKeepTheirOrder() {
    plane.call("CreateSubnetGroup", "{SubnetGroupName:'order', SubnetIds:['a','b','c']}");
    assertEquals(
        List.of("a", "c", "d"),
        plane
            .call("UpdateSubnetGroup", "{SubnetGroupName:'order', SubnetIds:['d','c','a']}")
            .findValuesAsText("Identifier"));
  }

  @Test
  void searchParametersAndGroupsAreAccepted() {
    for (String name : List.of("redis7.search", "redis7.search.preview", "valkey7.search")) {
      JsonNode described =
          plane.call("DescribeParameters", "{ParameterGroupName:'default.memorydb-" + name + "'}");
      int position = described.findValuesAsText("Name").indexOf("search-enabled");
      assertEquals("yes", described.findValuesAsText("Value").get(position));
    }
    plane.call("CreateParameterGroup", "{ParameterGroupName:'vectors', Family:'memorydb_redis7'}");
    String assign =
        "{ParameterGroupName:'vectors', ParameterNameValues:[{ParameterName:'search-%s',"
            + " ParameterValue:'%s'}]}";
    plane.call("UpdateParameterGroup", String.format(assign, "enabled", "yes"));
    plane.call("UpdateParameterGroup", String.format(assign, "background-execution-enabled", "no"));
    plane.call("UpdateParameterGroup", String.format(assign, "query-timeout-ms", "250"));
    assertEquals(
        INVALID, plane.refusal("UpdateParameterGroup", String.format(assign, "enabled", 1)).type());
    Map<String, String> values = Map.of("search-enabled", "yes", "search-query-timeout-ms", "250");
    Map<String, String> directives =
        Parameters.directives(new ParameterGroup("vectors", "memorydb_redis7", "", values));
    directives.keySet().removeIf(name -> !name.startsWith("search"));
    assertEquals(Map.of("search-timeout", "250"), directives);
  }

  @Test
  void parametersAreValidatedAndReset() {
    String group = "{ParameterGroupName:'tuned'";
    String assign =
        group + ", ParameterNameValues:[{ParameterName:'NAME', ParameterValue:'allkeys-lru'}]}";
    plane.call("CreateParameterGroup", group + ", Family:'memorydb_redis6'}");
    JsonNode defaults = plane.call("DescribeParameters", group + "}");
    for (String name : List.of("dir", "timeout", "client-output-buffer-limit-normal-hard-limit")) {
      assertEquals(
          INVALID, plane.refusal("UpdateParameterGroup", assign.replace("NAME", name)).type());
    }
    plane.call("UpdateParameterGroup", assign.replace("NAME", "maxmemory-policy"));
    assertTrue(
        plane
            .call("DescribeParameters", group + "}")
            .findValuesAsText("Value")
            .contains("allkeys-lru"));
    plane.call("ResetParameterGroup", group + ", ParameterNames:['maxmemory-policy']}");
    assertEquals(defaults, plane.call("DescribeParameters", group + "}"));
  }

  @Test
  void nodeTypesAreReadAsEditorsSaveThem(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(folder.resolve("types"), "\uFEFF# mine\r\n\r\n db.mine\t2 GB # big\r\n");
    NodeTypes types = new NodeTypes(file);
    assertEquals(
        List.of(new NodeTypes.NodeType("db.mine", 2L << 30, 1709L << 20, 1L << 30, 4L << 30)),
        types.all());
    Files.writeString(file, "db.tiered 1g 10g");
    assertEquals(10L << 30, types.all().getFirst().flashBytes());
    for (String row : List.of("db.b 1g 1m", "db.b 512", "db.b 1,5g", "db.b 64m", "db.a 2g")) {
      Files.writeString(file, "db.a 1g\n" + row);
      assertTrue(assertThrows(ApiException.class, types::all).getMessage().contains("line 2"));
    }
  }
}
