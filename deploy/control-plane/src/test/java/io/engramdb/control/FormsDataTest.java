package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Json;
import io.engramdb.control.api.Role;
import io.engramdb.control.audit.AuditLog;
import io.engramdb.control.store.Store;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the API gives the console's forms and filters. */
@Tag("long")
@SharedFixture
class FormsDataTest {
  private static final int OLD_ENTRIES = 5200;
  private static final long OLD_TIME = 1_700_000_000;
  private static final String ODD_NAME = "5%_\"off\"\\ü";

  private static TestPlane plane;

  /** The audit log is longer than one search window. Every thousandth entry is a refusal. */
  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    try (Store store = Store.open(directory.resolve("control.db"))) {
      AuditLog log =
          new AuditLog(store, Clock.fixed(Instant.ofEpochSecond(OLD_TIME), ZoneOffset.UTC));
      Caller caller = new Caller("OLDKEY", Role.ADMINISTRATOR, "127.0.0.1", "api");
      store.atomically(
          () -> {
            log.add(caller, "CreateUser", ODD_NAME, "ok");
            for (int i = 2; i <= OLD_ENTRIES; i++) {
              log.add(caller, "CreateUser", "user-" + i, i % 1000 == 200 ? "Denied" : "ok");
            }
            log.add(caller, "RunCommand", "shop", "started");
            log.commit(caller, "RunCommand", PlaneClient.json("{DataKeys:'secret-key'}"), Map::of);
          });
    }
    plane = TestPlane.idle(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    plane.close();
  }

  @Test
  void auditFiltersCoverAllEntries() {
    String old = "EndTime:" + OLD_TIME;
    assertEquals(
        List.of("user-5200", "user-4200", "user-3200", "user-2200", "user-1200", "user-200"),
        audited(old + ", Succeeded:false, MaxResults:4"));
    assertEquals(List.of("user-200"), audited("Search:'USER-200', Succeeded:false"));
    assertEquals(10, audited("Search:'user-200', Succeeded:true").size());
    assertEquals(List.of(ODD_NAME), audited("Search:" + Json.write(ODD_NAME)));
    assertEquals(List.of(ODD_NAME), audited(old + ", Search:'%'"));
    assertEquals(List.of(), audited(old + ", Search:'Outcome'"), "a member's name");
    assertEquals(List.of(), audited("Search:'secret-key'"), "stored data");
    assertEquals(List.of(), audited("Search:'OLDKEY', StartTime:" + (OLD_TIME + 1)));
    assertEquals(
        "StartTime is after EndTime.",
        plane.refusal("DescribeAuditLog", "{StartTime:2, EndTime:1}").getMessage());
  }

  private static List<String> audited(String filter) {
    List<String> resources = new ArrayList<>();
    String token = "";
    do {
      JsonNode page =
          plane.call("DescribeAuditLog", "{%s, NextToken:'%s'}".formatted(filter, token));
      resources.addAll(page.findValuesAsText("Resource"));
      token = page.path("NextToken").asText();
    } while (!token.isEmpty());
    return resources;
  }

  @Test
  void parameterEventsNameTheChangesAndCanBeSearched() {
    createGroup("p7", "memorydb_redis7");
    assign("p7", "[{ParameterName:'timeout', ParameterValue:'30'}]");
    assign("p7", "[{ParameterName:'timeout', ParameterValue:'30'}]");
    assign("p7", "[{ParameterName:'slowlog-max-len', ParameterValue:'9'}]");
    plane.call("ResetParameterGroup", "{ParameterGroupName:'p7', ParameterNames:['timeout']}");
    assertEquals(
        List.of(
            "The parameters of p7 were changed: timeout reset from '30' to '0'.",
            "The parameters of p7 were changed: timeout set from '0' to '30'."),
        plane
            .call("DescribeEvents", "{SourceName:'p7', Search:'TIMEOUT', MaxResults:2}")
            .findValuesAsText("Message"));
  }

  @Test
  void theEventOfTheLargestChangeNamesEveryParameter() {
    String group = "g".repeat(255);
    createGroup(group, "memorydb_redis7");
    List<JsonNode> all = parameters(group);
    assign(
        group,
        Json.write(
            all.stream()
                .map(
                    each ->
                        Map.of(
                            "ParameterName", each.get("Name"), "ParameterValue", each.get("Value")))
                .toList()));
    String message = plane.awaitEvent(group, "ParametersChanged");
    all.forEach(each -> assertTrue(message.contains(each.get("Name").asText()), message));
  }

  @Test
  void parametersHaveDescriptionsDefaultsAndMarks() {
    createGroup("p6", "memorydb_redis6");
    assign("p6", "[{ParameterName:'timeout', ParameterValue:'30'}]");
    for (String group : List.of("p6", "default.memorydb-valkey7")) {
      List<JsonNode> all = parameters(group);
      assertEquals(
          all.size(), all.stream().map(each -> each.get("Description")).distinct().count());
      for (JsonNode each : all) {
        String name = each.get("Name").asText();
        boolean modified = group.equals("p6") && name.equals("timeout");
        assertEquals(modified, each.get("Modified").asBoolean(), name);
        assertEquals(modified, !each.get("Value").equals(each.get("DefaultValue")), name);
        assertEquals(
            each.get("HasEffect").asBoolean(),
            !each.get("Description").asText().contains("No effect"),
            name);
        if (name.equals("changes-retention")) {
          assertEquals("string", each.get("DataType").asText());
          assertTrue(each.get("AllowedValues").asText().contains("90s, 15m or 1h"));
        }
      }
    }
  }

  @Test
  void theCatalogPredictsWhichSizesAreRefused() throws IOException {
    long limit = plane.call("DescribeNodeTypes", "{}").get("ClusterMemoryLimitBytes").asLong();
    Files.writeString(
        plane.directory().resolve("node-types.conf"), "db.all " + (limit >> 20) + "m");
    JsonNode type = plane.call("DescribeNodeTypes", "{}").at("/NodeTypes/0");
    assertFalse(type.get("HeapBytes").asLong() > limit);
    assertTrue(type.get("TieredMemoryBytes").asLong() > limit);
    String tiered =
        "{ClusterName:'big', NodeType:'db.all', ACLName:'open-access',"
            + " NumReplicasPerShard:0, DataTiering:true}";
    assertEquals("InsufficientClusterCapacityFault", plane.refusal("CreateCluster", tiered).type());
    assertEquals(
        "creating", plane.createCluster("big", "NodeType:'db.all'").get("Status").asText());
  }

  private static void createGroup(String name, String family) {
    plane.call(
        "CreateParameterGroup", "{ParameterGroupName:'%s', Family:'%s'}".formatted(name, family));
  }

  private static void assign(String group, String values) {
    plane.call(
        "UpdateParameterGroup",
        "{ParameterGroupName:'%s', ParameterNameValues:%s}".formatted(group, values));
  }

  private static List<JsonNode> parameters(String group) {
    return plane
        .call("DescribeParameters", "{ParameterGroupName:'" + group + "'}")
        .findParents("DefaultValue");
  }
}
